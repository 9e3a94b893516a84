import Base
import Placement
import SystemIO

/// A cluster's ports and its temporary directory with configuration, secrets, data and logs.
struct ClusterFiles {
    struct Node {
        let id: NodeID
        let clients: SocketAddress
        let admins: SocketAddress
        /// The file with its standard error.
        let observations: String
    }

    let folder: Folder
    let nodes: [Node]
    /// Maps chats to message groups.
    let partitions: PartitionMap
    let adminToken: String
    /// Replicas of each group.
    let replicasCount: Int
    private let draft: ClusterDraft
    private let ports: [UInt16]

    var configuration: String { folder.path(of: "cluster.json5") }
    /// All replica groups.
    var groups: [ReplicaGroupID] { [GroupNumbers.membership] + partitions.messageGroups }

    private static let host = "127.0.0.1"

    /// Creates the directory with its files.
    init(_ draft: ClusterDraft) throws(ChaosFailure) {
        do throws(SystemCallFailure) {
            folder = try Folder.temporary(prefix: "rookery-chaos")
            replicasCount = draft.replicas
            partitions = PartitionMap.balanced(shardsCount: draft.shardsCount)
            self.draft = draft
            ports = try FreePorts.find(draft.zones.count * 3)
            nodes = try Self.nodes(draft.zones.count, ports, in: folder)
            adminToken = try Self.createSecrets(in: Folder(folder.path(of: "secrets")))
        } catch {
            throw ChaosFailure(error)
        }
        try configure(nodes.map(\.id))
    }

    /// Writes the configuration of a cluster with these nodes. Processes read it when they start.
    func configure(_ members: [NodeID]) throws(ChaosFailure) {
        let text = Self.text(draft, ports, members)
        do throws(SystemCallFailure) {
            try folder.replace("cluster.json5", by: Bytes(text))
        } catch {
            throw ChaosFailure(error)
        }
    }

    private static func nodes(
        _ count: Int, _ ports: [UInt16], in folder: Folder
    ) throws(SystemCallFailure) -> [Node] {
        var nodes: [Node] = []
        for index in 0..<count {
            guard let clients = SocketAddress(host: host, port: ports[index * 3 + 1]),
                let admins = SocketAddress(host: host, port: ports[index * 3 + 2])
            else { unreachable("\(host) is not an address") }
            nodes.append(
                Node(
                    id: NodeID(UInt16(index + 1)), clients: clients, admins: admins,
                    observations: folder.path(of: "n\(index + 1).stderr")))
        }
        return nodes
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

    private static func text(
        _ draft: ClusterDraft, _ ports: [UInt16], _ members: [NodeID]
    ) -> String {
        var nodes = ""
        for (index, zone) in draft.zones.enumerated()
        where members.contains(NodeID(UInt16(index + 1))) {
            // Without a zone, leave out the key.
            let zone = zone.isEmpty ? "" : " zone: \"\(zone)\","
            nodes += """
                    { id: \(index + 1), host: "\(host)",\(zone)
                      peerPort: \(ports[index * 3]), clientPort: \(ports[index * 3 + 1]),
                      adminPort: \(ports[index * 3 + 2]) },

                """
        }
        return """
            // Written by scripts/chaos.
            {
              cluster: "chaos",
              stateDirectory: ".",
              secretDirectory: "secrets",
              shards: \(draft.shardsCount),
              replicas: \(draft.replicas),
              nodes: [
            \(nodes)  ],
            \(draft.settings)}

            """
    }
}
