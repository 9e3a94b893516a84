import AdminWire
import Base
import clusterctl
import Testing

/// The command under a problem fits the way in which the node was started.
struct AdviceTests {
    struct Start: Sendable {
        var host = "10.0.0.2"
        var file: String? = "/etc/rookery/cluster.json5"
        var state = "/var/lib/rookery"
        var nodes: [UInt16] = [1, 2, 3]
        var files: [String] = []
        let revival: String?
        var log: String?

        var launcher: Launcher? {
            let evidence = Launcher.Evidence(
                file: file, stateDirectory: state, nodes: nodes.map { NodeID($0) })
            return Launcher(of: NodeID(2), on: host, evidence, exists: files.contains)
        }
    }

    static let starts: [Start] = [
        Start(revival: "systemctl status rookery@2", log: "journalctl -u rookery@2"),
        Start(
            file: "copy.json5", revival: "systemctl status rookery@2",
            log: "journalctl -u rookery@2"),
        Start(
            file: nil, files: ["/etc/rookery", "/.dockerenv", "/run/systemd/system"],
            revival: "systemctl status rookery@2", log: "journalctl -u rookery@2"),
        Start(files: ["/.dockerenv"], revival: "docker start rookery", log: "docker logs rookery"),
        Start(
            host: "n2", files: ["/.dockerenv"], revival: "docker compose start n2",
            log: "docker compose logs n2"),
        Start(
            host: "chat-7.chat-nodes.prod.svc.cluster.local", file: nil,
            revival: "kubectl --namespace prod describe pod chat-7",
            log: "kubectl --namespace prod logs chat-7 --container node"),
        Start(
            file: "anna's.json5", state: "/s", files: ["/s/n2.log", "/.dockerenv"],
            revival: #"scripts/cluster start-node 2 'anna'\''s.json5'"#,
            log: "tail --lines 40 /s/n2.log"),
        Start(
            file: "a.json5", state: "/s", nodes: [1], files: ["/s/n2.log", "/s/n2.added"],
            revival: "scripts/cluster start-node 2 a.json5", log: "tail --lines 40 /s/n2.log"),
        Start(
            file: "a.json5", state: "/s", nodes: [1], files: ["/s/n2.log"],
            revival: "scripts/cluster start-node 2 CONFIG", log: "tail --lines 40 /s/n2.log"),
        Start(file: "a.json5", state: "/s", revival: "chatnode --config a.json5 --node 2"),
        Start(file: "a.json5", state: "/s", nodes: [1], revival: "chatnode --config FILE --node 2"),
        Start(file: nil, revival: nil),
    ]

    @Test("each launcher has its way to a silent node and to a log", arguments: starts)
    func fitsLauncher(_ start: Start) {
        #expect(start.launcher?.command(for: .nodeSilent, on: NodeID(2)) == start.revival)
        #expect(start.launcher?.command(for: .replicaDamaged, on: NodeID(2)) == start.log)
    }

    @Test("a container's files and disk are checked inside it")
    func entersContainer() {
        #expect(
            Launcher.compose.command(for: .restartBlocked, on: NodeID(2))
                == "docker compose exec n2 clusterctl config check /etc/rookery/cluster.json5")
        let disk = Launcher.docker.command(for: .diskFull, on: NodeID(2))
        #expect(disk?.hasPrefix("docker exec rookery df ") == true)
        #expect(Launcher.systemd.command(for: .diskFull, on: NodeID(2)) == nil)
    }

    @Test("status advises scripts/cluster for a node that it has started, and names the cluster")
    func advisesScript() throws {
        let cluster = try TestCluster([nil, Scripts.answering(2), Scripts.answering(3)])
        try cluster.write("n1.log", "")
        let output = cluster.run("status").output
        #expect(output.contains("\n  $ scripts/cluster start-node 1 \(cluster.config)\n"))
        #expect(output.contains("\n  $ clusterctl groups --config \(cluster.config)\n"))
    }
}
