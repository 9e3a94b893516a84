public import Base
public import Placement
public import Settings
public import SystemIO

/// The configuration of a cluster, completely validated.
public struct ClusterConfiguration: Sendable {
    public static let nodesMaximum = NodeListReader.nodesMaximum

    /// The name of the cluster. Nodes reject peers of other clusters.
    public var cluster: String
    /// Absolute path of the directory for data, process logs and, by default, secrets.
    public var stateDirectory: String
    /// Absolute path of the directory with the cluster's secrets.
    public var secretDirectory: String
    /// Ascending by id.
    public var nodes: [NodeConfiguration]
    /// For a node that joins a running cluster, some of that cluster's nodes. `nodes` then has only
    /// the joining node. Empty in a file that describes a whole cluster.
    public var seeds: [PeerEndpoint] = []
    /// The number of message groups of a new cluster.
    public var shardsCount: Int
    /// The number of replicas of each group of a new cluster.
    public var replicas: Int
    public var settings: ClusterSettings
    public var tls: TLSConfiguration?
    public var trustedNetworks: TrustedNetworks = TrustedNetworks()
    /// The outgoing proxy, without its password, which `loadProxy` adds.
    var proxy: HTTPProxy?

    /// The least number of nodes that the cluster can have, as far as the file tells.
    public var nodesCountMinimum: Int { nodes.count + min(1, seeds.count) }

    /// The outgoing proxy with its password; nil if the file names none.
    public func loadProxy() throws(SecretsFailure) -> HTTPProxy? {
        guard var proxy, proxy.user != nil else { return proxy }
        try SecretFile.expectPrivate(secretDirectory)
        proxy.password = try SecretsReading.password(
            SecretFile(Secrets.proxyFile, in: secretDirectory))
        return proxy
    }

    /// Whether `tls.required` names the port. That counts only until the upgrade is finished.
    public func requiresTLS(on port: NodePort) -> Bool { tls?.required.contains(port) == true }

    /// Whether the file does not say which networks to trust, although other machines can reach the
    /// node's ports, or a hook there may get plain text.
    public func lacksTrustedNetworks(for id: NodeID) -> Bool {
        guard !trustedNetworks.isGiven, let node = node(id) else { return false }
        let hooks: [String] = settings.node.hooks.filter { !$0.address.usesTLS }.map(\.address.host)
        let hosts: [String] = [node.bindHost ?? node.host, node.adminHost] + hooks
        return !hosts.allSatisfy(HostName.isLoopback)
    }

    /// The scheme with which a browser reaches the node's admin port.
    public func adminScheme(of node: NodeConfiguration) -> String {
        let isRemote: Bool = !HostName.isLoopback(node.adminHost)
        return requiresTLS(on: .admin) || tls != nil && isRemote ? "https" : "http"
    }

    /// How long to wait for a node after SIGTERM, if it has the maximum number of clients. A
    /// stopping node sends them away at a limited rate (`goawayPerSecondMaximum`), and transfers
    /// its leaderships.
    public var stopSeconds: Int {
        let (node, gateway) = (settings.node, settings.node.gateway)
        let rate = gateway.goawayPerSecondMaximum
        let drain: Duration = rate > 0 ? .seconds(gateway.connectionsMaximum) / rate : .zero
        let transfer = node.replica.raft.electionTimeoutMinimum * 2
        // The extra 30 s are for the last snapshots and the last sync.
        return Int(max(drain, node.drainTimeout, transfer).components.seconds) + 30
    }

    public func node(_ id: NodeID) -> NodeConfiguration? { nodes.first { $0.id == id } }

    /// The nodes with this role. The file of a joining node (`seeds`) names only that node, which
    /// then counts for every role. So it has a provisional ring and placement until it has read the
    /// cluster's tables.
    private func nodes(with role: NodeRole) -> [NodeConfiguration] {
        nodes.filter { $0.has(role) || !seeds.isEmpty }
    }

    /// The initial ring, which maps users to home nodes.
    public var ring: Ring {
        .balanced(over: nodes(with: .gateway).map(\.id), epoch: RingEpoch(1))
    }

    /// What each node knows about all nodes.
    public var descriptions: [NodeDescription] {
        nodes.map { node in
            var description = NodeDescription(
                id: node.id, clientURL: node.announcedURL, peerAddress: node.peerAddress,
                coordinationAddress: node.coordinationAddress, host: node.host, zone: node.zone,
                roles: node.roles)
            description.adminAddress = node.adminAddress
            return description
        }
    }

    /// The initial map from chats to message groups.
    public var partitions: PartitionMap { .balanced(shardsCount: shardsCount) }

    /// The initial voters and preferred leaders of all groups that store data.
    public var placement: ReplicaPlacement {
        ReplicaPlacement(
            groups: [GroupNumbers.membership] + partitions.messageGroups,
            nodes: nodes(with: .storage).map {
                PlacementNode(id: $0.id, host: $0.host, zone: $0.zone)
            },
            replicas: replicas)
    }

    /// The voters of the coordination group: five if there are five nodes or more, otherwise three.
    /// All other nodes are learners.
    private var coordinationPlacement: ReplicaPlacement {
        let nodes = nodes(with: .coordination)
        return ReplicaPlacement(
            groups: [GroupNumbers.coordination],
            nodes: nodes.map { PlacementNode(id: $0.id, host: $0.host, zone: $0.zone) },
            replicas: nodes.count >= 5 ? 5 : min(3, nodes.count))
    }

    /// The replica groups, ascending.
    public var groups: [GroupPlan] { coordinationGroups + storedGroups }

    private var coordinationGroups: [GroupPlan] {
        // Without nodes for coordination there is no tree, and nodes reject clients.
        guard !nodes(with: .coordination).isEmpty else { return [] }
        return coordinationPlacement.groups.map { id, group in
            GroupPlan(
                id: id, kind: .coordination, shard: nil, voters: group.voters,
                preferredLeader: group.preferredLeader)
        }
    }

    /// The membership group and the message groups.
    private var storedGroups: [GroupPlan] {
        placement.groups.map { id, group in
            let shard = GroupNumbers.shard(of: id)
            return GroupPlan(
                id: id, kind: shard == nil ? .membership : .messages, shard: shard,
                voters: group.voters, preferredLeader: group.preferredLeader)
        }
    }
}
