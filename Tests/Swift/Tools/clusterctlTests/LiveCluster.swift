import Base
import clusterctl
import Glibc
import SystemIO
import Testing

/// Nodes in processes of their own, on free ports, with a temporary folder.
final class LiveCluster {
    /// Owns the process, and kills it when it is released.
    private final class Node {
        let child: ChildProcess
        init(_ child: consuming ChildProcess) { self.child = child }
    }

    let folder: Folder
    /// The address for ZooKeeper clients.
    let coordinationAddress: String
    /// Where the first node serves apps.
    let clientAddress: SocketAddress
    /// A port that was only found free could go to another test before the node listens.
    private let reservedPorts: [ClosedPort]
    private var nodes: [Node] = []

    /// The `chatnode` beside the test program; nil if it is not built.
    static var program: String? {
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink("/proc/self/exe", &buffer, buffer.count)
        guard count > 0 else { return nil }
        let own = String(
            decoding: buffer.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self)
        guard let slash = own.lastIndex(of: "/") else { return nil }
        let program = own[..<slash] + "/chatnode"
        return access(String(program), X_OK) == 0 ? String(program) : nil
    }

    init(nodes count: Int) throws {
        folder = try Folder.temporary(prefix: "clusterctl-live")
        reservedPorts = try (0..<count * 4).map { _ in try ClosedPort() }
        for port in reservedPorts { try port.allowListener() }
        let ports = reservedPorts.map(\.number)
        coordinationAddress = "127.0.0.1:\(ports[3])"
        clientAddress = try #require(SocketAddress(host: "127.0.0.1", port: ports[1]))
        try folder.replace("cluster.json5", by: Bytes(Self.text(count, ports)))
        try #require(run("secrets", "create").status == .good)
        let program = try #require(Self.program)
        for number in 1...count {
            nodes.append(
                Node(
                    try ChildProcess.start(
                        program,
                        ["--config", folder.path(of: "cluster.json5"), "--node", "\(number)"],
                        standardError: folder.path(of: "n\(number).log"))))
        }
        try #require(run("cluster", "init", "--wait", "60").status == .good)
    }

    deinit {
        nodes = []
        do {
            try folder.removeTree()
        } catch {
            Issue.record("\(folder.path) could not be removed: \(error)")
        }
    }

    /// Sends a signal to a node, by its number from 1 on.
    func signal(_ number: Int, _ signal: Int32) throws {
        try #require(kill(nodes[number - 1].child.id, signal) == 0)
    }

    /// What a node has logged.
    func log(of number: Int) throws -> String {
        try folder.read("n\(number).log").text ?? ""
    }

    /// Runs `clusterctl --config … words`.
    func run(_ words: String...) -> (status: ControlStatus, output: String, errors: String) {
        var console = RecordingConsole()
        let status = ClusterControl.run(
            words + ["--config", folder.path(of: "cluster.json5")], &console)
        return (status, console.output, console.errors)
    }

    func waitUntilReady() throws {
        let (status, output, errors) = run("status", "--wait", "60")
        let logs = try (1...nodes.count).map(log).joined()
        try #require(status == .good, "\(logs)\(output)\(errors)")
    }

    /// Waits until `condition` holds, for half a minute at most.
    func wait(until condition: () -> Bool) throws {
        let deadline = SystemClock.instant() + .seconds(30)
        var poll = try EventPoll(eventsMaximum: 1)
        var ready: [EventPoll.Ready] = []
        while !condition() {
            try #require(SystemClock.instant() < deadline)
            try poll.wait(timeout: .milliseconds(50), into: &ready)
        }
    }

    private static func text(_ count: Int, _ ports: [UInt16]) -> String {
        let nodes = (0..<count).map { index in
            let own = ports[index * 4..<index * 4 + 4].map { "\($0)" }
            return """
                { id: \(index + 1), host: "127.0.0.1", peerPort: \(own[0]), clientPort: \(own[1]),
                  adminPort: \(own[2]), coordinationPort: \(own[3]) }
                """
        }
        return """
            { cluster: "live", stateDirectory: ".", nodes: [\(nodes.joined(separator: ",\n"))] }
            """
    }
}
