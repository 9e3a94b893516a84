import Base
import FaultTesting
import Placement
import SystemIO

/// A cluster's ports and its directory with configuration, secrets, data and logs.
struct ClusterFiles {
    struct Node {
        let id: NodeID
        var peers: SocketAddress
        let clients: SocketAddress
        let admins: SocketAddress
        let coordination: SocketAddress
        let data: Folder
        /// The path of the file with the node's log, which is its standard error.
        let observations: String

        var index: Int { Int(id.rawValue) - 1 }
    }

    /// What one configuration file has in addition to the `ClusterDraft`.
    struct Configuration {
        /// The node that reads the file; nil for the file of `clusterctl`.
        let reader: NodeID?
        var members: [NodeID]
        /// The ports at which the reader finds other nodes, if it must reach them through relays.
        var peerPorts = SortedMap<NodeID, UInt16>()
        /// Further keys of the top level, such as `hooks: [...]`.
        var sections: [String] = []
        /// Sections that replace the draft's settings.
        var settings: String?
        /// Settings of this node alone, which override the plan's.
        var ownSettings: [FaultPlan.Setting] = []
        /// A wrong number of message groups, for the nemesis `otherShards`.
        var shardsCount: Int?
        /// The nodes through which the reader joins.
        var seeds: [NodeID] = []
        /// The subfolder with the data directory of a second process of the reader.
        var otherState: String?
    }

    let folder: Folder
    private(set) var nodes: [Node]
    /// Maps chats to message groups. A split changes it.
    var partitions: PartitionMap
    /// Maps accounts to membership groups. A split changes it.
    var accounts = PartitionMap(
        epoch: 1, shares: [GroupShare(GroupNumbers.membership, partitions: .allPartitions)])
    /// Replicas of each group. An operator may change it.
    var replicasCount: Int
    var adminToken: String
    private let draft: ClusterDraft
    private var ports: [UInt16]

    /// The path of the configuration file that `clusterctl` reads.
    var configuration: String { folder.path(of: "cluster.json5") }
    var secrets: Folder { Folder(folder.path(of: "secrets")) }
    /// The membership groups and the message groups.
    var groups: [ReplicaGroupID] { accounts.shares.map(\.group) + partitions.messageGroups }

    /// Creates the files in `folder`, or in a temporary directory.
    init(_ draft: ClusterDraft, in folder: Folder? = nil) throws(ChaosFailure) {
        self.draft = draft
        replicasCount = draft.replicas
        partitions = PartitionMap.balanced(shardsCount: draft.shardsCount)
        do throws(SystemCallFailure) {
            if let folder {
                self.folder = folder
            } else {
                self.folder = try Folder.temporary(prefix: "rookery-chaos")
            }
            ports = try FreePorts.find(
                draft.zones.count * 4, in: draft.ports, except: draft.avoidedPorts)
            nodes = Self.nodes(on: ports, hosts: draft.hosts, in: self.folder)
            adminToken = try Self.createSecrets(in: Folder(self.folder.path(of: "secrets")))
        } catch {
            throw ChaosFailure(error)
        }
        try configure(nodes.map(\.id))
    }

    /// The node, its host, and its zone if it has one.
    func domains(of node: NodeID) -> [FailureDomain] {
        FailureDomain.around(node, host: self[node].peers.host, zone: draft.zones[self[node].index])
            .filter { !$0.name.isEmpty }
    }

    subscript(node: NodeID) -> Node { nodes[Int(node.rawValue) - 1] }

    /// Further free ports on loopback.
    mutating func takeAddresses(_ count: Int) throws(ChaosFailure) -> [SocketAddress] {
        let found = try system { [draft, ports] () throws(SystemCallFailure) in
            try FreePorts.find(count, in: draft.ports, except: ports + draft.avoidedPorts)
        }
        ports += found
        return found.map { Self.address($0) }
    }

    /// The files that are written from now on have this peer port for the node.
    mutating func setPeerPort(_ port: UInt16, of node: NodeID) {
        let index = self[node].index
        nodes[index].peers = nodes[index].peers.with(port: port)
    }

    /// Writes the configuration of a cluster with these nodes. Processes read it when they start.
    func configure(_ members: [NodeID]) throws(ChaosFailure) {
        _ = try write(Configuration(reader: nil, members: members))
    }

    /// - Returns: the path of the file.
    func write(_ configuration: Configuration) throws(ChaosFailure) -> String {
        let name =
            (configuration.otherState ?? configuration.reader?.description ?? "cluster") + ".json5"
        try system { () throws(SystemCallFailure) in
            try folder.replace(name, by: Bytes(text(configuration)))
        }
        return folder.path(of: name)
    }

    private static func address(_ port: UInt16, host: Int = 1) -> SocketAddress {
        guard let address = SocketAddress(host: "127.0.0.\(host)", port: port) else {
            unreachable("127.0.0.\(host) is not an address")
        }
        return address
    }

    private static func nodes(on ports: [UInt16], hosts: [Int], in folder: Folder) -> [Node] {
        stride(from: 0, to: ports.count, by: 4).map { (first: Int) -> Node in
            let id = NodeID(UInt16(first / 4 + 1))
            let (own, host) = (Array(ports[first...]), hosts.dropFirst(first / 4).first ?? 1)
            return Node(
                id: id, peers: address(own[0], host: host), clients: address(own[1], host: host),
                admins: address(own[2]), coordination: address(own[3], host: host),
                data: Folder(folder.path(of: "\(id)")),
                observations: folder.path(of: "\(id).stderr"))
        }
    }

    /// - Returns: the admin token.
    private static func createSecrets(in folder: Folder) throws(SystemCallFailure) -> String {
        try folder.create()
        var secret = ""
        for name in ["cluster", "tokens", "admin"] {
            secret = HexDigits.encode(Bytes(SystemRandom.bytes(32)))
            try folder.replace(name, by: Bytes(secret + "\n"))
        }
        return secret
    }

    private func text(of node: Node, in configuration: Configuration) -> String {
        let zone = draft.zones[node.index]
        let roles: [NodeRole]? = draft.roles.dropFirst(node.index).first
        let keys: [String?] = [
            "id: \(node.id.digits)", "host: \"\(node.peers.host)\"",
            zone.isEmpty ? nil : "zone: \(JSONValue.text(zone).json)",
            roles.map { "roles: \($0.map(\.rawValue))" },
            "peerPort: \(configuration.peerPorts[node.id] ?? node.peers.port)",
            "clientPort: \(node.clients.port)", "adminPort: \(node.admins.port)",
            draft.servesCoordination ? "coordinationPort: \(node.coordination.port)" : nil,
        ]
        return "    { \(keys.compactMap(\.self).joined(separator: ", ")) },\n"
    }

    private func text(_ configuration: Configuration) -> String {
        let members = nodes.filter { configuration.members.contains($0.id) }
        let seeds = configuration.seeds.map {
            "\(self[$0].peers.host):\(configuration.peerPorts[$0] ?? self[$0].peers.port)"
        }
        let shards = "shards: \(configuration.shardsCount ?? draft.shardsCount)"
        let sections = configuration.sections + [seeds.isEmpty ? shards : "seeds: \(seeds)"]
        let settings: String = configuration.settings ?? draft.settings
        return """
            // Written by chaos.
            {
              cluster: "chaos",
              stateDirectory: "\(configuration.otherState ?? ".")",
              secretDirectory: "secrets",
              replicas: \(draft.replicas),
              nodes: [
            \(members.map { text(of: $0, in: configuration) }.joined())  ],
            \(settings)\(sections.map { "  \($0),\n" }.joined())}

            """
    }
}

extension SocketAddress {
    /// Another port of the same host.
    func with(port: UInt16) -> SocketAddress {
        guard let address = SocketAddress(host: host, port: port) else {
            unreachable("\(host) is not an address")
        }
        return address
    }
}
