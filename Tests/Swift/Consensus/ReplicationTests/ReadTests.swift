import Raft
import Replication
import Settings
import Testing
import Base

@Suite("A question")
struct ReadTests {
    @Test func waitsForTheRoundThatConfirmsTheLeader() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        // Heartbeats that were confirmed before the question prove nothing.
        cluster.pass(.milliseconds(200))
        _ = cluster.takeSaid(0)
        let requester = cluster.ask(0)
        cluster.endTurn(0)
        #expect(cluster.takeReplies(0).isEmpty)
        cluster.settle()
        #expect(cluster.takeReplies(0) == [requester: [.done("1 lines")]])
    }

    @Test(arguments: [true, false])
    func sharesTheNextRoundIfItIsDeferrable(isTakenAlong: Bool) throws {
        var cluster = try ReplicaCluster(3)
        #expect(answersToTwoDeferrableQuestions(in: &cluster) == [1, 0])
        let waiting = cluster.members[0].replica.pulse
        let end = try #require(waiting.nextDeadline)
        #expect(!waiting.hasQueued && end <= cluster.now + ReplicaCluster.deferral)
        if isTakenAlong {
            _ = cluster.ask(0)
        } else {
            cluster.now = end
            cluster.tell(0, .timeAdvanced)
        }
        let due = cluster.members[0].replica.pulse
        #expect(due.hasQueued)
        cluster.endTurn(0)
        #expect(cluster.takeReplies(0).isEmpty, "answered without a confirmation")
        cluster.settle()
        #expect(cluster.takeReplies(0).count == (isTakenAlong ? 2 : 1))
    }

    @Test func isNotDeferredByASoleVoter() throws {
        var cluster = try ReplicaCluster(1)
        #expect(answersToTwoDeferrableQuestions(in: &cluster) == [1, 1])
    }

    private func answersToTwoDeferrableQuestions(in cluster: inout ReplicaCluster) -> [Int] {
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        _ = cluster.takeSaid(0)
        return (0..<2).map { _ in
            _ = cluster.ask(0, isDeferrable: true)
            cluster.endTurn(0)
            cluster.settle()
            return cluster.takeReplies(0).count
        }
    }

    @Test func isAnsweredInItsTurnByASoleVoter() throws {
        var cluster = try ReplicaCluster(1)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        _ = cluster.takeSaid(0)
        let requester = cluster.ask(0)
        cluster.endTurn(0)
        #expect(cluster.takeReplies(0) == [requester: [.done("1 lines")]])
    }

    @Test func isNotAnsweredByAReplacedLeaderWhoseClockStoodStill() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.pass(.milliseconds(200))
        let stopped = cluster.now
        cluster.members[0].isCutOff = true
        cluster.elect(1)
        cluster.carryOut(["b"], at: 1)
        #expect(cluster.members[0].replica.isLeader && cluster.members[1].replica.isLeader)
        _ = cluster.takeSaid(0)
        cluster.now = stopped
        let requester = cluster.ask(0)
        cluster.endTurn(0)
        #expect(cluster.takeReplies(0)[requester] == nil)
    }

    @Test func goesByARoundWhileLeadershipIsHandedOver() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.pass(.milliseconds(200))
        var directives: [ReplicaDirective] = []
        let now = cluster.now
        let outcome = cluster.members[0].replica.transferLeadership(
            to: NodeID(2), at: now, into: &directives)
        #expect(outcome == .begun)
        let requester = cluster.ask(0)
        cluster.endTurn(0)
        #expect(cluster.takeReplies(0)[requester] == nil)
    }

    @Test func seesEveryCommandThatWasAnsweredBefore() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a", "b"], at: 0)
        cluster.members[0].isCutOff = true
        cluster.elect(1)
        let stale = cluster.ask(0)
        cluster.endTurn(0)
        let fresh = cluster.ask(1)
        cluster.endTurn(1)
        cluster.carryOut(["c"], at: 1)
        #expect(cluster.takeReplies(1)[fresh] == [.done("2 lines")])
        // The old leader does not answer, and says so when it finds out.
        #expect(cluster.takeReplies(0)[stale] == nil)
        cluster.members[0].isCutOff = false
        cluster.pass(.milliseconds(200))
        #expect(cluster.takeReplies(0)[stale] == [.notLeader(leader: nil)])
    }

    @Test func waitsUntilANewLeadersFirstEntryIsApplied() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.members[0].isCutOff = true
        // Elected, and nobody's disk has taken its first entry yet.
        cluster.now = cluster.now + .seconds(1)
        cluster.tell(1, .timeAdvanced)
        while !cluster.members[1].replica.isLeader { cluster.settleOnce() }
        for index in 1..<3 { cluster.members[index].holdsDisk = true }
        _ = cluster.takeSaid(1)
        let requester = cluster.ask(1)
        cluster.endTurn(1)
        cluster.settle()
        #expect(cluster.takeReplies(1).isEmpty)
        for index in 1..<3 { cluster.members[index].holdsDisk = false }
        cluster.pass(.milliseconds(100))
        #expect(cluster.takeReplies(1) == [requester: [.done("1 lines")]])
    }

    /// Member 0 leads, and has applied one command.
    private func ledCluster() throws -> ReplicaCluster {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        _ = cluster.takeSaid(0)
        return cluster
    }

    @Test func needsNoRoundIfAVoterHasConfirmedIt() throws {
        var cluster = try ledCluster()
        let confirmation = cluster.members[1].replica.confirmation(of: NodeID(1))
        let requester = cluster.ask(0, confirmedBy: confirmation)
        cluster.endTurn(0)
        #expect(cluster.mail.isEmpty)
        let replies = cluster.takeReplies(0)
        #expect(replies == [requester: [.done("1 lines")]])
    }

    @Test func isNotConfirmedByAnotherQuery() throws {
        var cluster = try ledCluster()
        let confirmation = cluster.members[1].replica.confirmation(of: NodeID(1))
        let confirmed = cluster.ask(0, confirmedBy: confirmation)
        let plain = cluster.ask(0)
        cluster.endTurn(0)
        let early = cluster.takeReplies(0)
        #expect(early == [confirmed: [.done("1 lines")]])
        cluster.settle()
        let late = cluster.takeReplies(0)
        #expect(late == [plain: [.done("1 lines")]])
    }

    @Test(arguments: [true, false])
    func overtakesNoEarlierQueryOfItsNode(isInSameTurn: Bool) throws {
        var cluster = try ledCluster()
        let confirmation = cluster.members[1].replica.confirmation(of: NodeID(1))
        let first = cluster.ask(0)
        if !isInSameTurn { cluster.endTurn(0) }
        let second = cluster.ask(0, confirmedBy: confirmation)
        cluster.endTurn(0)
        cluster.settle()
        var order: [Requester] = []
        for case .reply(let requester, _) in cluster.takeSaid(0) { order.append(requester) }
        #expect(order == [first, second])
        // Nothing waits any more, so the next one needs no round.
        let fresh = cluster.members[1].replica.confirmation(of: NodeID(1))
        let third = cluster.ask(0, confirmedBy: fresh)
        cluster.endTurn(0)
        let replies = cluster.takeReplies(0)
        #expect(replies == [third: [.done("1 lines")]])
    }

    @Test func beginsNoRoundBehindAnEarlierQueryOfItsNode() throws {
        var cluster = try ledCluster()
        let first = cluster.ask(0)
        cluster.endTurn(0)
        let heartbeatsCount = cluster.mail.count
        let confirmation = cluster.members[1].replica.confirmation(of: NodeID(1))
        let second = cluster.ask(0, confirmedBy: confirmation)
        cluster.endTurn(0)
        #expect(cluster.mail.count == heartbeatsCount)
        cluster.settle()
        let replies = cluster.takeReplies(0)
        #expect(replies == [first: [.done("1 lines")], second: [.done("1 lines")]])
    }

    @Test func seesWhatWasCommittedAfterTheRoundThatItJoinsBegan() throws {
        var cluster = try ReplicaCluster(3) { $0.raft.applyEntriesMaximum = 1 }
        cluster.elect(0)
        cluster.pass(.milliseconds(100))
        for text in ["a", "b", "c"] { _ = cluster.propose(text, at: 0) }
        cluster.endTurn(0)
        cluster.settleOnce()
        _ = cluster.ask(0)
        cluster.endTurn(0)
        // Acknowledgements from before the round commit all three, but only one is applied.
        cluster.settleOnce()
        #expect(cluster.texts(0) == ["a"])
        let confirmation = cluster.members[1].replica.confirmation(of: NodeID(1))
        let requester = cluster.ask(0, confirmedBy: confirmation)
        cluster.endTurn(0)
        cluster.settle()
        cluster.pass(.milliseconds(100))
        let replies = cluster.takeReplies(0)
        #expect(replies[requester] == [.done("3 lines")])
    }

    @Test func isNotConfirmedToAReplacedLeaderByAFollowerThatRejoins() throws {
        var cluster = try ledCluster()
        cluster.members[0].isCutOff = true
        cluster.elect(1)
        cluster.carryOut(["b"], at: 1)
        #expect(cluster.members[0].replica.isLeader && cluster.texts(1) == ["a", "b"])
        let confirmation = cluster.members[2].replica.confirmation(of: NodeID(1))
        #expect(confirmation == nil)
        // Nor does the confirmation of its successor help the old leader.
        let misled = cluster.members[2].replica.confirmation(of: NodeID(2))
        #expect(misled != nil)
        let requester = cluster.ask(0, confirmedBy: misled)
        cluster.endTurn(0)
        let replies = cluster.takeReplies(0)
        #expect(replies[requester] == nil)
    }

    @Test func isNotConfirmedByAStoppedReplica() throws {
        var cluster = try ledCluster()
        let last = cluster.members[1].replica.raft.lastIndex
        let term = cluster.members[1].replica.term
        let newer = MachineRules(version: MachineRules.newestVersion(in: .newest) + 1)
        let rules = RulesEntry(newer).encoded()
        let unknown = LogEntry(index: last.next, term: term, kind: .rules, payload: rules)
        let append = RaftMessage.append(
            .init(
                term: term, previous: .init(index: last, term: term), commit: last.next, round: 0,
                entries: [unknown]))
        cluster.members[0].isCutOff = true
        cluster.hand(.message(append), from: 0, to: 1)
        cluster.settle()
        #expect(cluster.members[1].replica.isStopped)
        let confirmation = cluster.members[1].replica.confirmation(of: NodeID(1))
        #expect(confirmation == nil)
    }

    @Test func isRefusedByWhoeverDoesNotLead() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        let requester = cluster.ask(1)
        cluster.endTurn(1)
        #expect(cluster.takeReplies(1) == [requester: [.notLeader(leader: NodeID(1))]])
    }
}
