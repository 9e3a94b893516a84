import Base
import ClusterNode
import Foundation
import LogStorage
import Placement
import Settings
import TestSupport
import Testing

/// The data directories of three nodes in an old format, see `Formats/clusters/README.md`.
struct RecordedCluster: CustomTestStringConvertible {
    /// What clients have stored.
    struct Contents: Codable {
        struct Account: Codable {
            let user: UInt64
            let token: String
        }

        /// By name.
        var accounts: [String: Account] = [:]
        /// The texts of the messages, by the chat's id. Anna is a member of each chat.
        var chats: [String: [String]] = [:]
        /// The data, by path.
        var znodes: [String: String] = [:]

        var chatIDs: [ChatID] { chats.keys.compactMap { UInt64($0) }.sorted().map { ChatID($0) } }

        func adding(_ later: Contents) -> Contents {
            Contents(
                accounts: accounts.merging(later.accounts) { $1 },
                chats: chats.merging(later.chats, uniquingKeysWith: +),
                znodes: znodes.merging(later.znodes) { $1 })
        }
    }

    /// The file `serves.json`.
    struct List: Codable {
        /// The value of `Cluster.now` when the nodes stopped.
        var stoppedAt: Int64 = 0
        var onAllNodes: Contents = Contents()
        /// Acknowledged while n3 was down.
        var missedByN3: Contents = Contents()
        /// In the log of n1 only, and never acknowledged. The cluster may keep or drop it.
        var uncommitted: Contents = Contents()

        var acknowledged: Contents { onAllNodes.adding(missedByN3) }

        /// The list after all other disks are lost.
        func kept(by node: Int) -> List {
            node == 2 ? List(stoppedAt: stoppedAt, onAllNodes: onAllNodes) : self
        }
    }

    let name: String
    /// The format of n3. The other nodes have the next one if `isHalfway`.
    let format: ClusterFormat
    /// The nodes stopped during `upgrade finish`.
    var isHalfway: Bool = false
    /// Each node's configuration names only itself, and n2 and n3 have n1 as their seed.
    var isJoined: Bool = false

    static let all: [RecordedCluster] = [
        RecordedCluster(name: "format-1", format: .first),
        RecordedCluster(name: "format-2", format: .second),
        RecordedCluster(name: "format-3", format: .third),
        RecordedCluster(name: "format-4", format: .fourth),
        RecordedCluster(name: "format-5", format: .fifth),
        RecordedCluster(name: "format-6", format: .sixth),
        RecordedCluster(name: "halfway-4-to-5", format: .fourth, isHalfway: true),
        RecordedCluster(name: "halfway-5-to-6", format: .fifth, isHalfway: true),
        RecordedCluster(name: "halfway-6-to-7", format: .sixth, isHalfway: true),
        RecordedCluster(name: "joined-3", format: .third, isJoined: true),
    ]

    /// No client has used this cluster, and no node lags.
    static let empty: RecordedCluster = RecordedCluster(name: "empty-2", format: .second)

    static let shard: ReplicaGroupID = GroupNumbers.messages(of: ShardID(0))
    static let groups: [ReplicaGroupID] = [
        GroupNumbers.coordination, GroupNumbers.membership, shard,
    ]

    var testDescription: String { name }

    /// The format that the table `/rookery/format` names.
    var newestFormat: ClusterFormat { ClusterFormat(format.rawValue + (isHalfway ? 1 : 0)) }

    var folder: URL {
        URL(filePath: Repository.path("Tests/Swift/Node/ClusterNodeTests"))
            .appending(path: "Formats/clusters/\(name)")
    }

    /// The configurations of the nodes. They write snapshots and history files after a few entries.
    var plans: [NodePlan] {
        var plans: [NodePlan] = Cluster.plans(3, shards: 1) {
            $0.log.segmentBytes = 8 << 10
            $0.log.batchBytesMaximum = 4 << 10
            $0.log.spareSegments = 0
            $0.replica.snapshotLogEntries = 6
            $0.replica.keptEntries = 2
            $0.replica.sealBytes = 600
        }
        for node in plans.indices {
            for other in plans.indices {
                plans[node].nodes[other].peerAddress = "node\(other + 1):7000"
            }
        }
        return isJoined ? plans.map(Self.namingOnlyItself) : plans
    }

    private static func namingOnlyItself(_ full: NodePlan) -> NodePlan {
        var plan: NodePlan = full
        plan.nodes = full.nodes.filter { $0.id == full.node }
        plan.seeds = full.node == NodeID(1) ? [] : ["node1:7000"]
        plan.ring = Ring.balanced(over: [full.node], epoch: RingEpoch(1))
        plan.replicasCount = 3
        plan.groups = full.groups.map {
            GroupPlan(id: $0.id, kind: $0.kind, shard: $0.shard, voters: [full.node])
        }
        return plan
    }

    func list() throws -> List {
        let data: Data = try Data(contentsOf: folder.appending(path: "serves.json"))
        return try JSONDecoder().decode(List.self, from: data)
    }

    /// The cluster a minute after it stopped. No node runs yet.
    func stopped() throws -> Cluster {
        let nodes: [Cluster.Node] = try plans.map { plan in
            let directory: URL = folder.appending(path: "\(plan.node)")
            var node: Cluster.Node = Cluster.Node(
                plan: plan, files: try FormatCorpus.files(in: directory))
            node.incarnations = 10
            return node
        }
        var cluster: Cluster = Cluster(stopped: nodes)
        cluster.now = try list().stoppedAt + Duration.seconds(60).nanoseconds
        return cluster
    }

    func started() throws -> Cluster {
        var cluster: Cluster = try stopped()
        for node in cluster.nodes.indices { try cluster.start(node) }
        return cluster
    }
}
