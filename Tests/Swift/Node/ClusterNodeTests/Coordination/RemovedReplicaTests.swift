import AdminWire
import Base
import ClusterNode
import Peering
import Placement
import Raft
import Replication
import TestSupport
import Testing

@Suite("A node whose replica of the tree is removed")
struct RemovedReplicaTests {
    private static let group = GroupNumbers.coordination

    private var cluster: Cluster
    /// A follower, and the replica that it will lose.
    private let node: Int
    private var old: ReplicaID

    init() throws {
        var cluster = try Cluster(3, shards: 1)
        let isLed = cluster.waitForLeaders()
        try #require(isLed)
        cluster.pass(.seconds(2))
        let node = try cluster.follower(of: Self.group)
        old = try #require(cluster.replica(of: Self.group, at: node))
        (self.cluster, self.node) = (cluster, node)
    }

    private func members() throws -> [ReplicaID] {
        try cluster.configuration(of: Self.group).members.map(\.replica)
    }

    private mutating func expectNewMember() throws {
        let (node, old) = (node, old)
        let isReplaced = cluster.run {
            ![nil, old].contains($0.replica(of: Self.group, at: node)) && $0.agrees(on: Self.group)
        }
        #expect(isReplaced)
        let new: ReplicaID? = cluster.replica(of: Self.group, at: node)
        #expect(try members().contains { $0 == new })
    }

    private mutating func remove() throws {
        #expect(try cluster.change(Self.group, .remove, UInt16(node + 1)) == "done")
    }

    /// Leaves the node without a word of the removal for a while.
    private mutating func removeUnnoticed() throws {
        cluster.withheldGroups[node] = Self.group
        try remove()
        cluster.pass(.seconds(2))
        #expect(cluster.replica(of: Self.group, at: node) == old)
        #expect(try !members().contains(old))
        cluster.withheldGroups[node] = nil
    }

    /// The leader asks each node outside the group for a replica. If the node named its old one,
    /// that id would be added again, and the node would delete the replica when it reads of the
    /// earlier removal.
    @Test(.needsOptimizer)
    mutating func `does not offer it again before it hears of the removal`() throws {
        try removeUnnoticed()
        try expectNewMember()
    }

    /// After a restart without a snapshot, a replica does not know that any configuration in its
    /// log is committed. It still must not pass for one that has never been a member.
    @Test(.needsOptimizer) mutating func `does not offer it again after a restart`() throws {
        // The next replica gets no snapshot.
        cluster.hang(.writing, on: node)
        try remove()
        try expectNewMember()
        cluster.kill(node)
        cluster.nodes[node].hanging = [:]
        try cluster.start(node)
        let raft = try #require(cluster.nodes[node].instance?.consensus(of: Self.group))
        try #require(raft.snapshotPosition == nil)
        old = raft.identity.replica
        try removeUnnoticed()
        try expectNewMember()
    }

    /// The leader asks no member for a replica, and would wait for the deleted one forever.
    @Test(.needsOptimizer)
    mutating func `creates another one if the leader still counts on it`() throws {
        let leader = try #require(cluster.leader(of: Self.group))
        let raft = try #require(cluster.nodes[leader].instance?.consensus(of: Self.group))
        let notice = RaftMessage.removalNotice(.init(term: raft.term, index: raft.lastIndex.next))
        let envelope = ReplicaEnvelope(from: raft.identity.replica, to: old, content: notice)
        let section = PeerSection(kind: .consensus, group: Self.group, body: envelope.encoded())
        cluster.forge(section, from: leader, to: node)
        try expectNewMember()
    }
}
