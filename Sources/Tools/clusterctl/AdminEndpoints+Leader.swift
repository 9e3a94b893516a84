import AdminWire
import Base
import Configuration

extension AdminEndpoints {
    /// Sends a request that only the leader of a replica group can answer. Tries the nodes in
    /// order, but if a follower names the leader, that node is asked next. If all fail, it returns
    /// the most informative failure, which has the highest `weight`.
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

    /// The node that the refusal names as the leader.
    fileprivate var leader: NodeID? {
        guard case .refused(_, let error) = self else { return nil }
        return error.leader
    }
}
