import Base
import ChatWire
import ClientCore
import Configuration
import SystemIO

/// Users log in with their passwords again and again, as fast as the cluster answers.
///
/// The accounts are registered and not imported, so their hashes have the cost that the cluster is
/// configured with. Configure a cheap hash to measure the rest of a log-in.
enum LogInsRun {
    static func measure(
        _ settings: LoadSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> FigureLine {
        var builder = try PopulationBuilder(cluster, settings, seed: SystemRandom.seed())
        var requests = try register(&builder)
        let nodes = cluster.configuration.nodes
        var loop = try ClosedLoop(clientsCount: requests.count)
        var figures: [String: Double] = [:]
        // The first round is the warm-up, whose figures the second round replaces.
        for seconds in [settings.warmUpSeconds, settings.seconds] {
            let end = SystemClock.instant() + .seconds(seconds)
            figures = try loop.run { (client, response) throws(BenchFailure) in
                if response != nil {
                    let answer: SessionAnswer = try PopulationBuilder.decode(response, of: "log-in")
                    requests[client].device = answer.device
                }
                guard SystemClock.instant() < end else { return nil }
                let node = nodes[client % nodes.count].id
                return try cluster.call(.openSession(requests[client]), to: node)
            }
        }
        figures["longest_turn_us"] = Double(try builder.longestTurnMicroseconds())
        return FigureLine(
            peer: Comparison.ourName, caseName: "logins\(requests.count)", values: figures)
    }

    /// Creates one account for each connection, and returns a log-in request for each.
    private static func register(
        _ builder: inout PopulationBuilder
    ) throws(BenchFailure) -> [SessionRequest] {
        let (prefix, nodes) = (builder.prefix, builder.cluster.configuration.nodes)
        let password = Bytes("\(SystemRandom.seed())-\(SystemRandom.seed())")
        let names = (0..<builder.settings.connections).map { "\(prefix)\($0)" }
        var calls: [PooledCall] = []
        for (index, name) in names.enumerated() {
            let call = HTTPCall.createUser(UserRequest(name: name, password: password))
            calls.append(try builder.cluster.call(call, to: nodes[index % nodes.count].id))
        }
        for answer in try builder.pool.perform(calls, timeout: PopulationBuilder.timeout) {
            _ = try BenchCluster.body(of: answer, "account")
        }
        return names.map { SessionRequest(name: $0, password: password) }
    }
}
