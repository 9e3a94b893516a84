import Base
import Placement
import ZooKeeperWire

/// Keeps the records of the nodes.
extension ControllerPlanner {
    /// Writes what a registered node says of itself into its record. The state stays.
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

    /// A node that is gone can never hand its files over. One that runs removes them as soon as
    /// the leaders have released them. One that is away matters only while history is lost.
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

    /// Ends the removal of a node that has no arcs, and that no group has or should have.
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
