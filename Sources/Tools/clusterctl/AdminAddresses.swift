import AdminWire
import Base
import Configuration
import SystemIO

/// The admin ports of `--address`, through which a command finds the cluster's nodes.
struct AdminAddresses {
    /// A node that has answered at one of the addresses, with its node list (`roster`).
    private struct Found {
        let address: NodeConfiguration
        let roster: RosterStatus
        let clusterID: ClusterID
    }

    let endpoints: [PeerEndpoint]

    /// Reads a list such as `10.0.0.1,n2.chat.example:9082`. A scheme before an address is ignored.
    ///
    /// - Parameter source: the option or the variable, for messages.
    init(_ text: String, from source: String) throws(ControlFailure) {
        // Check this first, because the other error messages quote the address, and would show a
        // password in it.
        guard !text.contains("@") else {
            throw .usage("\(source): an address has no user or password; use --token-file")
        }
        let parts = text.split { $0 == "," || $0.isWhitespace }
        guard (1...ClusterConfiguration.nodesMaximum).contains(parts.count) else {
            throw .usage("\(source) must have 1 to \(ClusterConfiguration.nodesMaximum) addresses")
        }
        var endpoints: [PeerEndpoint] = []
        for part in parts {
            let scheme = ["http://", "https://"].first { part.lowercased().hasPrefix($0) }
            let rest = part.dropFirst(scheme?.count ?? 0).dropLast(part.hasSuffix("/") ? 1 : 0)
            let port = ClusterConfiguration.withoutFile.nodes[0].adminPort
            guard let endpoint = PeerEndpoint(String(rest)) ?? PeerEndpoint("\(rest):\(port)")
            else {
                throw .usage(
                    "\(source): \"\(part)\" is no address of an admin port,"
                        + " such as 10.0.0.1:9081, n1.chat.example or [::1]:9081")
            }
            endpoints.append(endpoint)
        }
        self.endpoints = endpoints
    }

    /// Asks all addresses for the node list. For a node that answers, the result has the address at
    /// which it answered in place of the one in the node list. So a node can be reached through a
    /// tunnel.
    ///
    /// - Parameter model: a node from which to copy the settings that all nodes share.
    /// - Returns: the nodes that were not removed, and the node list, preferably from a node that
    ///   is not fenced.
    func findNodes(
        like model: NodeConfiguration, with client: AdminClient
    ) throws(ControlFailure) -> (nodes: [NodeConfiguration], roster: RosterStatus, id: ClusterID) {
        let found = try ask(like: model, with: client)
        for one in found {
            guard let other = found.first(where: { !$0.clusterID.fits(one.clusterID) })
            else { continue }
            throw .bad(
                "nothing was done, because the addresses lead to two clusters:"
                    + " \(one.address.adminAddress) has the cluster id \(one.clusterID), and"
                    + " \(other.address.adminAddress) has \(other.clusterID)")
        }
        // A node that has just started may not know its cluster yet.
        let informed = found.filter { $0.roster.nodes.contains { $0.state != .gone } }
        guard let best = informed.first(where: { !$0.roster.isFenced }) ?? informed.first else {
            let address = found[0].address.adminAddress
            throw .refused("\(address) knows no node of its cluster yet", code: "not_ready")
        }
        let nodes = best.roster.nodes.filter { $0.state != .gone }.map { row in
            var node = NodeConfiguration(row, like: model)
            if let address = found.first(where: { $0.roster.node == row.node })?.address {
                (node.adminHost, node.adminPort) = (address.adminHost, address.adminPort)
            }
            return node
        }
        return (nodes, best.roster, best.clusterID)
    }

    /// Returns the nodes that answer. Throws if none does.
    private func ask(
        like model: NodeConfiguration, with client: AdminClient
    ) throws(ControlFailure) -> [Found] {
        let (addresses, unresolved) = resolved(like: model)
        var failed: [(node: NodeConfiguration, failure: AdminCallFailure)] = []
        // Try a short timeout first, so that an address that hangs costs the whole timeout only if
        // no other address answers quickly.
        for timeout in Set([min(client.timeout, AdminEndpoints.rosterTimeout), client.timeout])
            .sorted()
        {
            let limited = AdminClient(token: client.token, key: client.key, timeout: timeout)
            let answers = try limited.ask(addresses, AdminRoutes.roster().request)
            let responses = NodeResponses(answers) { answer throws(AdminCallFailure) in
                Found(
                    address: answer.node, roster: try answer.shape(),
                    clusterID: answer.answerer?.clusterID ?? .unknown)
            }
            guard responses.answered.isEmpty else { return responses.answered.map(\.value) }
            failed = responses.failed
        }
        if let (node, refusal) = failed.first(where: { !$0.failure.isUnreachable }) {
            throw refusal.asControlFailure("\(node.adminAddress): ")
        }
        let reasons = failed.map { "\($0.node.adminAddress): \($0.failure)" } + unresolved
        throw .unreachable("no node answers:\n" + reasons.joined(separator: "\n"))
    }

    /// Resolves the host names. A name may stand for many nodes, so the result has an element for
    /// each of its IP addresses.
    private func resolved(
        like model: NodeConfiguration
    ) -> (addresses: [NodeConfiguration], failures: [String]) {
        var (addresses, failures): ([NodeConfiguration], [String]) = ([], [])
        for endpoint in endpoints {
            do {
                let all = try SocketAddress.all(of: endpoint.host, port: endpoint.port)
                for address in all {
                    var node = model
                    (node.host, node.adminPort) = (endpoint.host, endpoint.port)
                    node.adminHost = all.count == 1 ? endpoint.host : address.host
                    addresses.append(node)
                }
            } catch { failures.append("\(error)") }
        }
        return (addresses, failures)
    }
}
