import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Raft

/// Losses of data in a cluster whose groups have been split.
extension Rewind {
    /// The newest successor, or the first group if there is none.
    var lostMessageGroup: ReplicaGroupID {
        let groups = cluster.growth.messageGroups
        return groups.last(where: GroupNumbers.isSuccessor) ?? groups[0]
    }

    /// Splits a group, and checks that a new backup still continues the one from before the split.
    mutating func splitAfter(_ earlier: SavedBackup) throws(Violation) {
        try split(random.choice(of: cluster.growth.servingGroups))
        cluster.tally.count("BackupsKeepTheirHistory")
        guard !(try backUp().continues(earlier)) else { return }
        throw Violation("BackupsKeepTheirHistory", "a split breaks the history of backups")
    }

    /// Recovers the coordination group from a node that has missed a split. The successors must
    /// then report the split to the coordination group again, and lose no message.
    mutating func recoverCoordination() throws(Violation) {
        try settle()
        let parent = random.choice(of: cluster.growth.servingGroups)
        let voters = cluster.growth.assignments[parent]?.voters.map(\.index) ?? []
        let stale = random.choice(of: cluster.nodes.indices.filter { !voters.contains($0) })
        let tree = cluster.nodes[stale].process.first?.consensus(of: GroupNumbers.coordination)
        stop([stale])
        try giveOutAndRevoke()
        try split(parent)
        let span = random.choice(of: [0, 30, 300, 8_000]) * Nanoseconds.millisecond
        pass(nanoseconds: span)
        if span > Nanoseconds.second { for chat in chats { try write(to: chat) } }
        stop(Array(cluster.nodes.indices))
        cluster.transcript.record(cluster.now, "n\(stale + 1) recovers the coordination group")
        cluster.plans[stale].lostCoordinationTerm = tree?.term
        start(stale, after: 1)
        pass(seconds: 3)
        cluster.plans[stale].lostCoordinationTerm = nil
        try startAll()
        try settle()
        guard cluster.growth.assignments[parent] == nil else {
            throw Violation("WorkCompletes", "\(parent) is not retired:" + cluster.unfinished)
        }
        cluster.count(.splitsForgotten)
        try checkDeclaredLoss(of: GroupNumbers.coordination)
        for chat in chats { try write(to: chat) }
        for message in messages where !(try isThere(message)) {
            throw Violation("AcceptedIsNeverLost", "\(message.seq) of \(message.chat) is missing")
        }
    }

    /// Orders a split, and returns when a replica has applied the group's end.
    private mutating func split(_ group: ReplicaGroupID) throws(Violation) {
        for step in 0..<6_000 {
            for node in cluster.nodes.indices
            where cluster.ends(on: node).contains(where: { $0.parent.group == group }) {
                return
            }
            if step.isMultiple(of: 100) {
                let node = random.below(cluster.nodes.count)
                cluster.sendAdminRequest(AdminRoutes.splitGroup(group), to: node)
            }
            pass(nanoseconds: 5 * Nanoseconds.millisecond)
        }
        throw Violation("WorkCompletes", "\(group) does not end:" + cluster.unfinished)
    }
}
