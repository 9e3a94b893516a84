import Base
import Placement
import ZooKeeperWire

/// Keeps the node list up to date, and finishes the removal of nodes.
extension ControllerPlanner {
    /// Updates the record of a node whose registration differs from it. The record's `state` is
    /// kept.
    func record(_ picture: DecodedTables) -> ControllerChange? {
        guard picture.format?.has(.roster) == true, picture.version(of: RookeryPaths.roster) != nil
        else { return nil }
        for (id, member) in picture.members where picture.state(of: id) != .gone {
            let path = RookeryPaths.record(of: id)
            guard let registration = member.registration, picture.undecodable[path] == nil,
                let check = picture.checking(RookeryPaths.node(id))
            else { continue }
            let record = NodeRecord(registration, state: picture.state(of: id))
            guard record != picture.roster[id] else { continue }
            return ControllerChange(
                reason: .record(id),
                operations: [check, picture.writing(record.encoded(), to: path)])
        }
        return nil
    }

    /// Whether a leaving node may have the only copy of a history file or an attachment part. Its
    /// removal must then wait, because a node that is `gone` can never hand its files over.
    ///
    /// A running node deletes its files as soon as the groups' leaders no longer need them, so the
    /// removal waits for that. An absent node holds up its removal only while another node reports
    /// lost history.
    private func mayHaveLastCopy(_ node: NodeID, _ picture: DecodedTables) -> Bool {
        guard picture.version(of: RookeryPaths.hasHistory(of: node)) != nil,
            picture.version(of: RookeryPaths.lossAccepted(of: node)) == nil
        else { return false }
        return picture.members[node] != nil
            || picture.roster.keys.contains {
                !picture.isLeaving($0)
                    && picture.version(of: RookeryPaths.lostHistory(of: $0)) != nil
            }
    }

    /// Whether a group's leader has yet to confirm that the node does not vote. That never happens
    /// if the group has lost its majority with the node, so the operator can end the wait.
    private func mayStillVote(_ node: NodeID, _ picture: DecodedTables) -> Bool {
        picture.groups.values.contains { $0.formerVoters.contains(node) }
            && picture.version(of: RookeryPaths.lossAccepted(of: node)) == nil
    }

    /// Marks a leaving node as `gone` once it owns no arcs, and is neither an assigned nor an
    /// actual voter of any group. `mayHaveLastCopy` and `mayStillVote` can delay that.
    func removal(_ picture: DecodedTables) -> ControllerChange? {
        for (id, var record) in picture.roster where record.state == .leaving {
            let voters = picture.groups.values.map(\.voters) + picture.facts.votersInForce.values
            guard picture.ring?.nodes.contains(id) == false, !mayHaveLastCopy(id, picture),
                !voters.contains(where: { $0.contains(id) }), !mayStillVote(id, picture),
                !picture.undecodable.keys.contains(where: { $0.parent == RookeryPaths.groups })
            else { continue }
            record.state = .gone
            return ControllerChange(
                reason: .gone(id),
                operations: [picture.writing(record.encoded(), to: RookeryPaths.record(of: id))])
        }
        return nil
    }
}
