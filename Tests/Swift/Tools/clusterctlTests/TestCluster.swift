import Base
import clusterctl
import Configuration
import Glibc
import SystemIO
import Testing

/// A cluster as `clusterctl` sees it: a configuration, secrets, and scripted admin ports. A node
/// without a script is down: its admin port refuses connections.
final class TestCluster {
    let folder: Folder
    let token: String
    private(set) var responders: [AdminResponder?] = []
    /// The admin port of each node.
    private(set) var adminPorts: [UInt16] = []
    private var closedPorts: [ClosedPort] = []

    /// - Parameter other: a cluster whose admin token this one shares.
    init(_ scripts: [[String: [AdminResponder.Reply]]?], beside other: TestCluster? = nil) throws {
        var template = Array("/tmp/clusterctl-XXXXXX".utf8CString)
        let made = try #require(mkdtemp(&template))
        folder = Folder(String(cString: made))
        let secrets = folder.path(of: "secrets")
        _ = try Secrets.create(secrets)
        if let other {
            let path = Folder(secrets).path(of: "admin")
            unlink(path)
            try #require(
                link(Folder(other.folder.path(of: "secrets")).path(of: "admin"), path) == 0)
        }
        token = try Secrets.adminToken(secrets)
        let key = try TLSKey(.admin, secret: Bytes(token), OpenSSL())
        for script in scripts {
            let responder = try script.map { try AdminResponder($0, key: key) }
            // The thread is not joined: it ends after `stop()`.
            if let responder {
                _ = try WorkerThread.start(name: "responder", responder)
                adminPorts.append(responder.port)
            } else {
                let closed = try ClosedPort()
                closedPorts.append(closed)
                adminPorts.append(closed.number)
            }
            responders.append(responder)
        }
        try write("cluster.json5", configuration)
    }

    deinit {
        for responder in responders { responder?.stop() }
        do {
            for name in try Folder(folder.path(of: "secrets")).names() {
                _ = try Folder(folder.path(of: "secrets")).remove(name)
            }
            for name in try folder.names() where name != "secrets" {
                _ = try folder.remove(name)
            }
        } catch {
            Issue.record("\(folder.path) could not be emptied: \(error)")
        }
        rmdir(folder.path(of: "secrets"))
        rmdir(folder.path)
    }

    var config: String { folder.path(of: "cluster.json5") }

    func folder(named name: String) -> Folder { Folder(folder.path(of: name)) }

    func write(_ name: String, _ text: String) throws {
        try folder.replace(name, by: Bytes(text))
    }

    /// Runs `clusterctl --config … words`.
    func run(
        _ words: String...
    ) -> (status: ControlStatus, output: String, errors: String) {
        run(words)
    }

    func run(
        _ words: [String]
    ) -> (status: ControlStatus, output: String, errors: String) {
        var console = RecordingConsole()
        let status = ClusterControl.run(words + ["--config", config], &console)
        expectHelp(forColumnsIn: console.output, of: words)
        return (status, console.output, console.errors)
    }

    /// Every table that a test sees must have its headings explained in the command's help.
    private func expectHelp(forColumnsIn output: String, of words: [String]) {
        let headings = output.split(separator: "\n").filter { line in
            line.first?.isUppercase == true && line.contains("  ") && line == line.uppercased()
        }
        guard !headings.isEmpty else { return }
        var help = RecordingConsole()
        _ = ClusterControl.run(words + ["--help"], &help)
        for heading in headings.flatMap({ $0.split(separator: "  ") }) {
            let title = heading.drop { $0 == " " }
            #expect(help.output.contains("\n  \(title)  "), "the help of \(words) lacks \(title)")
        }
    }

    private var configuration: String {
        let nodes = adminPorts.enumerated().map { index, port in
            """
            { id: \(index + 1), host: "127.0.0.1", zone: "a", peerPort: \(101 + index),
              clientPort: \(201 + index), adminPort: \(port), dataDirectory: "n\(index + 1)",
              roles: ["gateway", "storage"] }
            """
        }
        return """
            { cluster: "test", stateDirectory: ".", shards: 1, replicas: 3,
              nodes: [\(nodes.joined(separator: ","))] }
            """
    }
}
