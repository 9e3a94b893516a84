import ChatClient
import Foundation
import Synchronization
import Testing

/// An app with a folder, which keeps its log-in in a file. Another process can continue it.
final class TestDevice: Sendable {
    let urls: [String]
    let folder: String
    let transport = TestTransport()
    let problems = Mutex<[String]>([])

    init(urls: [String], folder: String) {
        self.urls = urls
        self.folder = folder
    }

    var options: ClientOptions {
        var options = ClientOptions(urls: urls)
        (options.folder, options.transport) = (folder, transport)
        options.reportFolderProblem = { problem in self.problems.withLock { $0.append(problem) } }
        options.saveLogin = { [loginFile] login in
            #expect(throws: Never.self) { try JSONEncoder().encode(login).write(to: loginFile) }
        }
        return options
    }

    var isOffline: Bool {
        get { transport.state.withLock(\.isOffline) }
        set { transport.state.withLock { $0.isOffline = newValue } }
    }

    private var loginFile: URL { URL(filePath: folder + "/login.json") }

    func register(_ name: String) async throws -> RookeryClient {
        try await RookeryClient.register(name, password: ProxiedCluster.password, options)
    }

    func resume() async throws -> RookeryClient {
        let login = try JSONDecoder().decode(Login.self, from: Data(contentsOf: loginFile))
        return try await RookeryClient.resume(login, options)
    }

    func file(_ name: String, of user: UserID) -> URL {
        URL(filePath: "\(folder)/rookery-\(user.digits)/\(name)")
    }

    /// Whether any file has this text.
    func stores(_ text: String) throws -> Bool {
        try FileManager.default.subpathsOfDirectory(atPath: folder).contains {
            FileManager.default.contents(atPath: "\(folder)/\($0)")?.range(of: Data(text.utf8))
                != nil
        }
    }

    /// Writes a file without the library, so that a change of the format fails a test.
    func write(
        _ name: String, of user: UserID, version: UInt8 = 1, _ content: (inout ByteWriter) -> Void
    ) throws {
        var writer = ByteWriter()
        writer.writeChecked {
            $0.write(version)
            $0.write(user.rawValue)
            content(&$0)
        }
        try Data(writer.take().array).write(to: file(name, of: user))
    }

    /// Until it connects, the next client believes that the cluster's clock is so far ahead.
    func shiftClock(of user: UserID, days: Int64) throws {
        try write("cluster.clock", of: user) { $0.write(days * 86_400_000) }
    }
}

/// Anna has a folder, and is in a group that Ben owns.
struct FolderScene {
    let cluster: ProxiedCluster
    let device: TestDevice
    private(set) var anna: RookeryClient
    let ben: RookeryClient
    let chat: ChatID

    static func run(_ body: (inout FolderScene) async throws -> Void) async throws {
        try await ProxiedCluster.run { cluster in
            let device = TestDevice(urls: cluster.options.urls, folder: cluster.folder + "/app")
            let anna = cluster.keep(try await device.register("anna"))
            let ben = try await cluster.user("ben")
            let chat = try await ben.createGroup("Walk", members: [anna.user])
            var scene = Self(cluster: cluster, device: device, anna: anna, ben: ben, chat: chat)
            try await body(&scene)
        }
    }

    mutating func restart(isOffline: Bool) async throws {
        await anna.close()
        device.isOffline = isOffline
        anna = cluster.keep(try await device.resume())
    }

    /// The texts that Ben sees once all messages of Anna are sent or refused.
    func arrivedTexts() async throws -> [String] {
        try await anna.wait { await $0.unsent().allSatisfy { $0.refusal != nil } }
        return try await ben.history(of: chat, limit: 200).map(\.text)
    }

    func storedTexts() async -> [String] { await anna.storedHistory(of: chat).map(\.text) }
}

extension RookeryClient {
    /// Checks the condition now, and after each notice.
    nonisolated func wait(until condition: (RookeryClient) async -> Bool) async throws {
        var notices = await notices().makeAsyncIterator()
        while await !condition(self) { _ = try #require(try await notices.next()) }
    }
}
