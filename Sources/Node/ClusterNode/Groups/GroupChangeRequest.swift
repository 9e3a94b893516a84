import Admin
import AdminWire
import Base
import Raft

/// An operator's change of a group's voters, learners or leader, and the connection that waits for
/// the reply.
package struct GroupChangeRequest: Hashable, Sendable {
    let group: ReplicaGroupID
    let change: GroupChange
    let connection: ConnectionID

    package init(_ change: GroupChange, of group: ReplicaGroupID, for connection: ConnectionID) {
        self.group = group
        self.change = change
        self.connection = connection
    }

    func reply(_ outcome: GroupChanged.Outcome) -> ChangeReply {
        ChangeReply(
            200, GroupChanged(group: group, change: change, outcome: outcome).encoded(),
            to: connection, audit: AuditedChange(change, of: group, outcome: outcome))
    }

    func refusal(_ status: Int, _ refusal: GroupRefusal) -> ChangeReply {
        let error = AdminError(code: refusal.code, message: refusal.message, leader: refusal.leader)
        // If the refusal names the leader, clusterctl asks that node next, which audits the change.
        let audit =
            refusal.leader == nil ? AuditedChange(change, of: group, .failed(refusal.message)) : nil
        return ChangeReply(status, error.encoded(), to: connection, audit: audit)
    }

    /// Whether `configuration` has the requested change. False for a transfer of leadership, which
    /// no configuration shows.
    func isDone(in configuration: RaftConfiguration) -> Bool {
        guard !configuration.isJoint else { return false }
        let votes = configuration.voters.contains { $0.node == change.node }
        let learns = configuration.learners.contains { $0.node == change.node }
        switch change.action {
        case .transfer: return false
        case .recover: return configuration.voters.map(\.node) == [change.node]
        case .addLearner: return learns
        case .promote: return votes
        case .demote: return !votes && learns
        case .remove: return !votes && !learns
        }
    }
}
