import AdminWire
import Base
import Configuration

extension AdminEndpoints {
    /// Sends a request that only a group's leader can answer. Tries the nodes in order, and next
    /// the leader that a follower names.
    ///
    /// Tries another node only if the request has certainly not been carried out.
    func askLeader<Shape: AdminShape>(
        _ call: AdminCall<Shape>
    ) throws(ControlFailure) -> Result<Shape, AdminCallFailure> {
        var waiting = nodes
        var asked: [NodeID] = []
        var worst = AdminCallFailure.notReached("there is no node to ask")
        while !waiting.isEmpty {
            let node = waiting.removeFirst()
            asked.append(node.id)
            guard let answer = try ask(node, call) else { continue }
            do throws(AdminCallFailure) {
                return .success(try answer.shape())
            } catch {
                if error.weight >= worst.weight { worst = error }
                guard error.canTryAnotherNode || error.isNotLeader else {
                    return .failure(error)
                }
                guard let leader = error.leader.flatMap(self.node),
                    !asked.contains(leader.id)
                else { continue }
                waiting.removeAll { $0.id == leader.id }
                waiting.insert(leader, at: 0)
            }
        }
        return .failure(worst)
    }
}

extension AdminCallFailure {
    /// The node is a follower, or the group has no leader.
    fileprivate var isNotLeader: Bool {
        guard case .refused(_, let error) = self else { return false }
        return error.code == "not_leader"
    }

    fileprivate var leader: NodeID? {
        guard case .refused(_, let error) = self else { return nil }
        return error.leader
    }
}
