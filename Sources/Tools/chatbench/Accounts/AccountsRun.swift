import AdminWire
import Base
import ChatWire
import ClientCore
import Configuration
import HTTPWire
import SystemIO

/// Creates many accounts, each with a password hash and a device, and measures their memory.
enum AccountsRun {
    /// The members of each group chat that `--memberships` creates.
    private static let groupSize = 10

    static func measure(
        _ settings: LoadSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> FigureLine {
        var builder = try PopulationBuilder(cluster, settings, seed: SystemRandom.seed())
        let servers = ServerProcesses(try builder.nodeStatuses())
        let before = servers.usage()
        let (prefix, hash) = (builder.prefix, try BenchPassword().hash)
        var figures = try forEachAccount(settings, cluster) {
            AdminRoutes.importUser(
                UserImport(name: "\(prefix)\($0)", displayName: "User \($0)", hash: hash))
        }
        var people: [IssuedToken] = []
        _ = try forEachAccount(settings, cluster) {
            AdminRoutes.issueToken(TokenRequest(name: "\(prefix)\($0)", device: "chatbench"))
        } answered: { (response) throws(BenchFailure) in
            guard settings.memberships > 0 else { return }
            people.append(try BenchCluster.decode(response, of: "token", IssuedToken.decode))
        }
        var last = before
        // Records how much each node's memory has grown since the last call, for each of `count`
        // items.
        func record(_ figure: String, count: Int) {
            guard let earlier = last, let after = servers.usage() else { return }
            figures[figure] =
                Double(after.residentBytes - earlier.residentBytes)
                / Double(count * servers.processes.count)
            figures["srv_peak_rss_mb"] = BenchReport.megabytes(after.residentBytesPeak)
            last = after
        }
        record("account_bytes", count: settings.accounts)
        if people.count >= groupSize {
            try createGroups(of: people, settings, cluster)
            record("membership_bytes", count: settings.accounts * settings.memberships)
        }
        figures["longest_turn_us"] = Double(try builder.longestTurnMicroseconds())
        return FigureLine(
            peer: Comparison.ourName,
            caseName: "accounts\(settings.accounts)"
                + (people.isEmpty ? "" : "x\(settings.memberships)"), values: figures)
    }

    /// Puts each of `people` into `settings.memberships` group chats.
    private static func createGroups(
        of people: [IssuedToken], _ settings: LoadSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) {
        let nodes = cluster.configuration.nodes
        var firsts = stride(from: 0, to: people.count * settings.memberships, by: groupSize)
            .makeIterator()
        var loop = try ClosedLoop(clientsCount: settings.connections)
        _ = try loop.run { (client, response) throws(BenchFailure) in
            if response != nil { _ = try BenchCluster.body(of: response, "group") }
            guard let first = firsts.next() else { return nil }
            let members = (first + 1..<first + groupSize).map { people[$0 % people.count].user }
            let call = HTTPCall.createChat(
                .group(GroupRequest(members: members)),
                token: Bytes(people[first % people.count].token))
            return try cluster.call(call, to: nodes[client % nodes.count].id)
        }
    }

    /// Makes one admin call for each account's number. Returns the rate and the latencies of the
    /// calls.
    private static func forEachAccount<Answer>(
        _ settings: LoadSettings, _ cluster: BenchCluster, _ request: (Int) -> AdminCall<Answer>,
        answered: (HTTPResponse?) throws(BenchFailure) -> Void = { _ in }
    ) throws(BenchFailure) -> [String: Double] {
        let nodes = cluster.configuration.nodes
        var numbers = (0..<settings.accounts).makeIterator()
        var loop = try ClosedLoop(clientsCount: settings.connections)
        return try loop.run { (client, response) throws(BenchFailure) in
            // The names are unique to this run. So 409, a taken name, only means that a retried
            // call had already succeeded.
            if let response, response.status != 409 {
                _ = try BenchCluster.body(of: response, "account")
                try answered(response)
            }
            guard let number = numbers.next() else { return nil }
            return try cluster.call(request(number), to: nodes[client % nodes.count])
        }
    }
}
