import ChatClient
import Foundation
import Testing

/// Real nodes, each behind a `Proxy`. The programs are in `ROOKERY_PROGRAMS`, or else beside the
/// test program.
final class ProxiedCluster {
    static let password = "correct horse"
    fileprivate static let programs =
        ProcessInfo.processInfo.environment["ROOKERY_PROGRAMS"] ?? Bundle.main.bundlePath

    private(set) var proxies: [Proxy] = []
    private(set) var options = ClientOptions(urls: [])
    let folder: String
    private var nodes: [Int: Process] = [:]
    private var clients: [RookeryClient] = []
    private var configuration: [String] { ["--config", folder + "/cluster.json5"] }

    static func run(nodes count: Int = 1, _ body: (ProxiedCluster) async throws -> Void)
        async throws
    {
        let cluster = try ProxiedCluster(count)
        var failure: (any Error)?
        do {
            try await cluster.control("secrets", "create")
            try await cluster.start()
            try await body(cluster)
        } catch {
            failure = error
        }
        for client in cluster.clients { await client.close(timeout: .zero) }
        for proxy in cluster.proxies { proxy.stop() }
        for number in cluster.nodes.keys { cluster.kill(number) }
        try FileManager.default.removeItem(atPath: cluster.folder)
        if let failure { throw failure }
    }

    private init(_ count: Int) throws {
        folder =
            NSTemporaryDirectory() + "chat-client-" + ProcessInfo.processInfo.globallyUniqueString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
        #if PORTABLE
            options.transport = TestTransport()
        #endif
        var entries: [String] = []
        for number in 1...count {
            let ports = (0..<5).map { _ in Proxy.freePort() }
            proxies.append(try Proxy(on: ports[0], to: ports[1]))
            options.urls.append("http://127.0.0.1:\(ports[0])")
            entries.append(
                """
                { id: \(number), host: "127.0.0.1", clientURL: "\(options.urls[number - 1])",
                  clientPort: \(ports[1]), peerPort: \(ports[2]), adminPort: \(ports[3]),
                  coordinationPort: \(ports[4]) }
                """)
        }
        let text = """
            { cluster: "library", stateDirectory: ".", secretDirectory: "secrets", shards: 1,
              accounts: { passwordHashCost: 1, directory: true, appKeys: ["app"],
                openRegistration: true, reach: "everybody" },
              hooks: [{ name: "app", url: "\(options.urls[0])/hook",
                        events: ["email_confirmation"] }],
              gateway: { messagesPerSecond: 0 }, nodes: [\(entries.joined(separator: ","))] }
            """
        try Data(text.utf8).write(to: URL(filePath: folder + "/cluster.json5"))
    }

    /// Starts the nodes that do not run.
    func start() async throws {
        for number in 1...proxies.count where nodes[number] == nil {
            let (node, log) = (Process(), URL(filePath: "\(folder)/n\(number).log"))
            try Data().write(to: log)
            node.executableURL = URL(filePath: Self.programs + "/chatnode")
            node.arguments = configuration + ["--node", "\(number)"]
            node.standardOutput = FileHandle.nullDevice
            node.standardError = try FileHandle(forWritingTo: log)
            try node.run()
            nodes[number] = node
        }
        // It changes nothing after the first start.
        try await control("cluster", "init", "--wait", "60")
        try await control("status", "--wait", "60")
    }

    func kill(_ number: Int) {
        guard let node = nodes.removeValue(forKey: number) else { return }
        if node.isRunning { Glibc.kill(node.processIdentifier, SIGKILL) }
        node.waitUntilExit()
    }

    /// Runs `clusterctl`, and returns its output.
    @discardableResult
    func control(_ words: String...) async throws -> String {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: Self.programs + "/clusterctl")
        process.arguments = configuration + words
        process.standardOutput = output
        let (ends, end) = AsyncStream<Int32>.makeStream()
        process.terminationHandler = { end.yield($0.terminationStatus) }
        try process.run()
        let status = await ends.first { _ in true }
        try #require(status == 0, "clusterctl \(words)")
        return String(decoding: output.fileHandleForReading.availableData, as: UTF8.self)
            .trimmingCharacters(in: .newlines)
    }

    /// The client is closed at the end of the test.
    func keep(_ client: RookeryClient) -> RookeryClient {
        clients.append(client)
        return client
    }

    func user(_ name: String) async throws -> RookeryClient {
        keep(try await RookeryClient.register(name, password: Self.password, options))
    }

    /// The same bot each time, with a new key.
    func bot(may rights: String = "read,write,members,users,import") async throws -> RookeryClient {
        let key = try await control("key", "create", "shop", "--may", rights)
        return keep(try await RookeryClient.logIn(key: key, options))
    }

    func assertion(for subject: String) throws -> String {
        func encoded(_ bytes: Bytes) -> String {
            Data(bytes.array).base64EncodedString().replacing("+", with: "-")
                .replacing("/", with: "_").replacing("=", with: "")
        }
        let expires = Int64(time(nil)) + 600
        let claims: JSONValue = ["sub": .text(subject), "name": "Eva", "exp": .integer(expires)]
        let signed = encoded(#"{"alg":"HS256"}"#) + "." + encoded(claims.encoded())
        let secret = Bytes(
            Array(try Data(contentsOf: URL(filePath: folder + "/secrets/app-app")).prefix(64)))
        return signed + "." + encoded(HMAC(key: secret).code(for: Bytes(signed)))
    }
}

extension Trait where Self == ConditionTrait {
    static var needsPrograms: Self {
        .enabled(
            if: ["chatnode", "clusterctl"].allSatisfy {
                access("\(ProxiedCluster.programs)/\($0)", X_OK) == 0
            }, "needs chatnode and clusterctl beside the test program, as scripts/test builds them")
    }
}

/// Nil if the call succeeds.
func failure(of call: () async throws -> some Any) async throws -> ChatClientFailure? {
    do {
        _ = try await call()
        return nil
    } catch let failure as ChatClientFailure {
        return failure
    }
}

extension AsyncSequence {
    func take(_ count: Int) async throws -> [Element] {
        try await prefix(count).reduce(into: []) { $0.append($1) }
    }
}
