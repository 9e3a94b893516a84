import Base
import FaultTesting
import Raft

/// `ConfirmationsAreValid`: the rules for a follower's confirmation of its leader. A stale read
/// would show a breach only after several faults within a fraction of a second.
extension RaftWorld {
    /// The leader on `host` has answered a read without a round.
    mutating func checkQuorum(of confirmation: LeaderConfirmation, at host: Int) {
        let configuration: RaftConfiguration = hosts[host].raft.configuration
        let pair: [RaftMember] = [hosts[host].member, confirmation.follower]
        for voters in [configuration.voters, configuration.outgoing] where !voters.isEmpty {
            let count: Int = voters.filter { pair.contains($0) }.count
            guard count * 2 <= voters.count else { continue }
            violations.append(
                Violation("ConfirmationsAreValid", "\(pair) are no quorum of \(configuration)"))
        }
    }

    /// A wiped node seldom follows a leader that still counts its former voter. So the leader on
    /// `host` also gets `confirmation` as if from a new replica on that node, and must reject it.
    mutating func checkWipedCopy(of confirmation: LeaderConfirmation, at host: Int) {
        let wiped: RaftMember = RaftMember(
            node: confirmation.follower.node, replica: ReplicaID(rawValue: UInt64.max))
        let copied: LeaderConfirmation = LeaderConfirmation(
            follower: wiped, leader: confirmation.leader, term: confirmation.term)
        guard hosts[host].raft.readIndex(confirmedBy: copied) != nil else { return }
        violations.append(
            Violation("ConfirmationsAreValid", "n\(host + 1) counts a wiped \(wiped.node)"))
    }

    /// These runs have no recovery. So a copy of the replica is told of one, and must then no
    /// longer confirm the leader on `node`.
    mutating func checkSupersededCopy(of host: Int, confirming node: NodeID) {
        var replica: RaftInstance = hosts[host].raft
        var ignored: [RaftDirective] = []
        let era: Era = replica.era.next(on: node)
        let moment: Instant = hosts[host].clock.monotonic(at: now)
        replica.groupDidRecover(in: era, at: moment, into: &ignored)
        guard replica.confirmation(of: node) != nil else { return }
        violations.append(
            Violation("ConfirmationsAreValid", "n\(host + 1) confirms \(node) after a recovery"))
    }
}
