import AdminWire
import Base
import Configuration
import HTTPWire
import SystemIO

/// Creates many accounts, each with a password hash and a device, and measures their memory.
enum AccountsRun {
    static func measure(
        _ settings: LoadSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> FigureLine {
        var builder = try PopulationBuilder(cluster, settings, seed: SystemRandom.seed())
        let servers = ServerProcesses(try builder.nodeStatuses())
        let before = servers.usage()
        let (prefix, hash) = (builder.prefix, try BenchPassword().hash)
        var figures = try forEachAccount(settings, cluster) {
            .importUser(UserImport(name: "\(prefix)\($0)", displayName: "User \($0)", hash: hash))
        }
        _ = try forEachAccount(settings, cluster) {
            .issueToken(TokenRequest(name: "\(prefix)\($0)", device: "chatbench"))
        }
        if let before, let after = servers.usage() {
            figures["account_bytes"] =
                Double(after.residentBytes - before.residentBytes)
                / Double(settings.accounts * servers.processes.count)
            figures["srv_peak_rss_mb"] = BenchReport.megabytes(after.residentBytesPeak)
        }
        figures["longest_turn_us"] = Double(try builder.longestTurnMicroseconds())
        return FigureLine(
            peer: Comparison.ourName, caseName: "accounts\(settings.accounts)", values: figures)
    }

    private static func forEachAccount(
        _ settings: LoadSettings, _ cluster: BenchCluster, _ request: (Int) -> AdminRequest
    ) throws(BenchFailure) -> [String: Double] {
        let nodes = cluster.configuration.nodes
        var numbers = (0..<settings.accounts).makeIterator()
        var loop = try ClosedLoop(clientsCount: settings.connections)
        return try loop.run { (client, response) throws(BenchFailure) in
            if response != nil { _ = try BenchCluster.body(of: response, "account") }
            guard let number = numbers.next() else { return nil }
            return try cluster.call(request(number), to: nodes[client % nodes.count])
        }
    }
}
