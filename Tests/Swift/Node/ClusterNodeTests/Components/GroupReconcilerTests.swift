import Admin
import AdminWire
import Base
import ClusterNode
import Raft
import Testing

@Suite("What a node remembers to bring groups to their wanted voters and leaders")
struct GroupReconcilerTests {
    private static let group = ReplicaGroupID(100)
    private static let start = Instant(nanoseconds: 0)

    @Test("a group moves 1 s after its first election, and then at most every 10 s")
    func moves() {
        var reconciler = GroupReconciler(at: Self.start)
        #expect(reconciler.leaders.canTransfer(Self.group, at: Self.start))
        reconciler.leaders.leadershipMoved(of: Self.group, at: Self.start)
        let first = Self.start + .seconds(1)
        #expect(!reconciler.leaders.canTransfer(Self.group, at: Self.start + .milliseconds(999)))
        #expect(reconciler.leaders.canTransfer(Self.group, at: first))
        reconciler.leaders.leadershipMoved(of: Self.group, at: first)
        #expect(!reconciler.leaders.canTransfer(Self.group, at: first + .seconds(9)))
        #expect(reconciler.leaders.canTransfer(Self.group, at: first + .seconds(10)))
    }

    @Test("the preferred leader leaves a group to the node that an operator chose for 10 minutes")
    func operatorsChoice() {
        var reconciler = GroupReconciler(at: Self.start)
        reconciler.leaders.operatorChoseLeader(of: Self.group, at: Self.start)
        let (early, late) = (Self.start + .seconds(599), Self.start + .seconds(600))
        let answers = [early, late].map {
            reconciler.leaders.mayRequestLeadership(of: Self.group, at: $0)
        }
        #expect(answers == [false, true])
    }

    @Test(
        "a node that is deposed soon after each election asks ever later, but not after transfers")
    func shortTenures() {
        func waits(transfers: Bool) -> [Int] {
            var (leaders, now) = (GroupReconciler(at: Self.start).leaders, Self.start)
            return (1...4).map { _ in
                leaders.leadershipBegan(of: Self.group, at: now)
                if transfers { leaders.leadershipMoved(of: Self.group, at: now) }
                leaders.becameFollower(in: Self.group, because: .higherTerm, at: now)
                var seconds = 0
                while !leaders.mayRequestLeadership(of: Self.group, at: now) {
                    (now, seconds) = (now + .seconds(1), seconds + 1)
                }
                return seconds
            }
        }
        #expect(waits(transfers: false) == [0, 20, 40, 80])
        #expect(waits(transfers: true) == [0, 0, 0, 0])
    }

    @Test("an operator who waits is due after 10 s, and is answered once")
    func operators() {
        var changes = Self.waiting([(.promote, .awaitsCommit)])
        let deadline = Self.start + .seconds(10)
        #expect(changes.nextDeadline == deadline)
        let early = changes.timeDidAdvance(to: Self.start + .milliseconds(9_999))
        #expect(early.isEmpty)
        let due = changes.timeDidAdvance(to: deadline)
        #expect(due.map(\.audit?.result) == [.begun])
        #expect(changes.nextDeadline == nil)
    }

    @Test("a lost leadership ends proposals and new learners, but not transfers and recoveries")
    func lostLeadership() {
        var changes = Self.waiting([
            (.addLearner, .awaitsReplica), (.transfer, .awaitsLeader), (.promote, .awaitsCommit),
            (.recover, .awaitsCommit),
        ])
        let replies = changes.leadershipEnded(of: Self.group, under: NodeID(3))
        #expect(replies.map(\.connection) == [ConnectionID(3), ConnectionID(1)])
        // The new leader audits the refused change when clusterctl asks it.
        #expect(replies.map(\.audit?.result) == [.begun, nil])
        let rest = changes.timeDidAdvance(to: Self.start + .seconds(10))
        #expect(rest.map(\.connection) == [ConnectionID(2), ConnectionID(4)])
    }

    @Test("a transfer is done only if the node that the operator named leads", arguments: [2, 3])
    func transfer(leader: UInt16) {
        var changes = Self.waiting([(.transfer, .awaitsLeader)])
        let replies = changes.transferDidEnd(of: Self.group, to: NodeID(leader), succeeded: true)
        #expect(replies.map { $0.audit?.result == .done } == [leader == 2])
    }

    /// Changes of node 2, on the connections 1, 2 and so on.
    private static func waiting(
        _ rows: [(action: GroupChange.Action, phase: PendingGroupChanges.Phase)]
    ) -> PendingGroupChanges {
        var changes = GroupReconciler(at: start).changes
        for (number, row) in zip(UInt64(1)..., rows) {
            let request = GroupChangeRequest(
                GroupChange(row.action, NodeID(2)), of: group, for: ConnectionID(number))
            changes.wait(request, row.phase, at: start)
        }
        return changes
    }
}
