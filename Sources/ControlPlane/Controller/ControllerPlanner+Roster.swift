import Base
import Placement
import ZooKeeperWire

/// Keeps the node list up to date, and finishes the removal of nodes.
extension ControllerPlanner {
    /// Updates a node's record in the node list if it differs from the node's registration, the
    /// ephemeral znode in which a running node describes itself. `tables.members` are the nodes
    /// that have such a znode. The record's `state` is kept.
    func record(_ tables: DecodedTables) -> ControllerChange? {
        guard tables.format?.has(.roster) == true, tables.version(of: RookeryPaths.roster) != nil
        else { return nil }
        for (id, member) in tables.members where tables.state(of: id) != .gone {
            let path = RookeryPaths.record(of: id)
            guard let registration = member.registration, tables.undecodable[path] == nil,
                let check = tables.checking(RookeryPaths.node(id))
            else { continue }
            let record = NodeRecord(registration, state: tables.state(of: id))
            guard record != tables.roster[id] else { continue }
            return ControllerChange(
                reason: .record(id),
                operations: [check, tables.writing(record.encoded(), to: path)])
        }
        return nil
    }

    /// Whether a leaving node may have the only copy of a history file or an attachment part. Its
    /// removal must then wait, because a node that is `gone` can never hand its files over.
    ///
    /// A running node deletes its files as soon as the groups' leaders no longer need them, so the
    /// removal waits for that. The removal of a node that is not running waits only while another
    /// node needs a file that nobody supplies (`lostHistory`).
    private func mayHaveLastCopy(_ node: NodeID, _ tables: DecodedTables) -> Bool {
        // Each of these znodes is a flag that holds while it exists. With `lossAccepted`, an
        // operator has let the node go regardless.
        guard tables.version(of: RookeryPaths.hasHistory(of: node)) != nil,
            tables.version(of: RookeryPaths.lossAccepted(of: node)) == nil
        else { return false }
        return tables.members[node] != nil
            || tables.roster.keys.contains {
                !tables.isLeaving($0)
                    && tables.version(of: RookeryPaths.lostHistory(of: $0)) != nil
            }
    }

    /// Whether a group's leader has yet to confirm that the node does not vote. That never happens
    /// if the group has lost its majority with the node, so the operator can end the wait.
    private func mayStillVote(_ node: NodeID, _ tables: DecodedTables) -> Bool {
        tables.groups.values.contains { $0.formerVoters.contains(node) }
            && tables.version(of: RookeryPaths.lossAccepted(of: node)) == nil
    }

    /// Marks a leaving node as `gone` once it owns no arcs, and is neither an assigned nor an
    /// actual voter of any group. `mayHaveLastCopy` and `mayStillVote` can delay that. So can a
    /// group's znode that cannot be decoded, because it may name the node as a voter.
    func removal(_ tables: DecodedTables) -> ControllerChange? {
        for (id, var record) in tables.roster where record.state == .leaving {
            let voters = tables.groups.values.map(\.voters) + tables.facts.votersInForce.values
            guard tables.ring?.nodes.contains(id) == false, !mayHaveLastCopy(id, tables),
                !voters.contains(where: { $0.contains(id) }), !mayStillVote(id, tables),
                !tables.undecodable.keys.contains(where: { $0.parent == RookeryPaths.groups })
            else { continue }
            record.state = .gone
            return ControllerChange(
                reason: .gone(id),
                operations: [tables.writing(record.encoded(), to: RookeryPaths.record(of: id))])
        }
        return nil
    }
}
