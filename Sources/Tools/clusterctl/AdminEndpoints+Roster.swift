import AdminWire
import Base
import Configuration
import Settings

/// The configuration file only names the nodes to ask first. Which nodes and groups the cluster has
/// comes from its node list (the roster).
extension AdminEndpoints {
    /// The timeout is short because a node answers from memory, and a node that hangs must not hold
    /// up every command.
    static let rosterTimeout = Duration.seconds(1)

    /// Returns the node list and the cluster id of the first node that answers and is not fenced,
    /// or else of a fenced node. Nil if no node answers, or if the nodes run a release without a
    /// node list.
    func readRoster(
        _ call: AdminCall<RosterStatus> = AdminRoutes.roster(),
        within limit: Duration = AdminEndpoints.rosterTimeout
    ) throws(ControlFailure) -> (roster: RosterStatus, clusterID: ClusterID?)? {
        var fenced: (RosterStatus, ClusterID?)?
        for node in nodes {
            guard let answer = try limited(to: limit).ask(node, call) else { continue }
            do throws(AdminCallFailure) {
                let found = (
                    roster: try answer.shape(RosterStatus.self), answer.answerer?.clusterID
                )
                guard found.roster.isFenced else { return found }
                fenced = fenced ?? found
            } catch {
                // After a refusal, ask no further node, and report nothing. The command's own
                // request will fail in the same way, and report that.
                if case .refused = error { break }
            }
        }
        return fenced
    }

    /// The hosts, zones and roles of `allNodes`. The node list takes precedence over the
    /// configuration file, which may name an operator's tunnel to a node instead of the node's real
    /// host.
    var places: [NodeDescription] {
        allNodes.map { node in
            let row = roster?[node.id]
            return NodeDescription(
                id: node.id, clientURL: node.clientURL, host: row?.host ?? node.host,
                zone: row?.zone ?? node.zone, roles: row?.roles ?? node.roles)
        }
    }

    /// The nodes that were not removed. A node's entry in the configuration file takes precedence,
    /// because `clusterctl` may reach the node only at that address, such as through a tunnel.
    static func nodes(of roster: RosterStatus?, file: [NodeConfiguration]) -> [NodeConfiguration] {
        guard let roster, roster.format.has(.roster) else { return file }
        let present = roster.nodes.filter { $0.state != .gone }.map { row in
            file.first { $0.id == row.node } ?? NodeConfiguration(row, like: file[0])
        }
        // A configured node that has never started is not in the node list yet.
        return (present + file.filter { roster[$0.id] == nil }).sorted { $0.id < $1.id }
    }

    /// The replica groups that should have a leader and have a voter among the queried nodes.
    var plannedGroups: [PlannedGroup] {
        guard let roster else {
            return configuration.groups.filter { isQueried(oneOf: $0.voters) }
                .map { PlannedGroup($0, replicasCount: configuration.replicas) }
        }
        let replicasCount = roster.replicas.map { Int($0) } ?? configuration.replicas
        // Leave out the groups of a running split: the parent may be retired by now, and a
        // successor may not have started.
        return roster.groups.filter {
            $0.successors.isEmpty && ($0.parent == nil || !$0.voters.isEmpty)
                && isQueried(oneOf: $0.assigned)
        }.compactMap { row in
            GroupPlan.Kind(rawValue: row.kind.rawValue).map { kind in
                let plan = GroupPlan(id: row.group, kind: kind, shard: nil, voters: row.assigned)
                return PlannedGroup(plan, replicasCount: replicasCount)
            }
        }
    }

    /// The nodes that vote in a group, whether they answer or not. If the node list shows no voters
    /// for the group yet, these are the voters of its assignment.
    func voters(of group: ReplicaGroupID) -> [NodeID] {
        guard let roster else { return configuration.groups.first { $0.id == group }?.voters ?? [] }
        return roster[group].map { $0.voters.isEmpty ? $0.assigned : $0.voters } ?? []
    }

    private func isQueried(oneOf voters: [NodeID]) -> Bool {
        nodes.contains { voters.contains($0.id) }
    }
}

extension NodeConfiguration {
    /// A node that listens on all addresses is reached at its `host`.
    var reachableAdminHost: String { ["", "0.0.0.0", "::"].contains(adminHost) ? host : adminHost }

    /// Describes a node that is in the node list but not in the configuration file. The settings
    /// that all nodes share are copied from `model`.
    init(_ row: RosterNode, like model: NodeConfiguration) {
        self = model
        (id, zone, roles, dataDirectory, bindHost) = (row.node, row.zone, row.roles, "", nil)
        (host, peerPort) = Self.parts(of: row.peerAddress)
        (adminHost, adminPort) = Self.parts(of: row.adminAddress)
        adminHost = reachableAdminHost
        let coordination = Self.parts(of: row.coordinationAddress).port
        coordinationPort = coordination == 0 ? nil : coordination
        // The node list has only the client URL, which may be that of a proxy.
        let authority = row.clientURL.split(separator: "/").dropFirst().first ?? ""
        let client = Self.parts(of: String(authority))
        clientPort = client.host == host && client.port != 0 ? client.port : model.clientPort
        publicURL = row.clientURL.isEmpty ? nil : row.clientURL
    }

    /// Splits `HOST:PORT`. The port is 0 if the address has none.
    private static func parts(of address: String) -> (host: String, port: UInt16) {
        guard let colon = address.lastIndex(of: ":"),
            let port = UInt16(address[colon...].dropFirst())
        else { return (address, 0) }
        return (address[..<colon].filter { !"[]".contains($0) }, port)
    }
}
