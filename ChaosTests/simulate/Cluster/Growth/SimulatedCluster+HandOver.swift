import Base
import ClusterNode
import FaultTesting
import MessageWire
import Placement
import Replication

/// Checks how requests pass from a split group (the parent) to its successors. It reads the nodes'
/// frames, because clients would notice a fault only if two of their requests to one chat fell into
/// the few milliseconds of the hand-over.
///
/// - *EndedGroupsRefuse*: a replica that has applied the end carries out no later request.
/// - *ParentAnswersFirst*: a node sends a message to a successor only after its router has handed
///   over, which it does when the parent has answered all earlier requests.
extension SimulatedCluster {
    mutating func checkHandOver(
        of routed: RoutedRequest, as request: RepliesAreUnambiguous.Request
    ) throws(DecodeFailure) {
        guard plan.grows, !isRestored else { return }
        if ends(on: request.receiver).contains(where: { $0.parent.group == request.group }) {
            growth.lateRequests.insert(request)
        }
        guard GroupNumbers.isSuccessor(request.group), GroupNumbers.storesMessages(request.group),
            routed.kind == .command
        else { return }
        let command = try MessageCommand(decoding: routed.payload)
        guard case .post = command, let chat = command.chat,
            let owner = nodes[request.sender].process.readFirst({ $0.partitions.group(of: chat) })
        else { return }
        comparisons.postsToSuccessors += 1
        guard owner < request.group else { return }
        violations.append(
            Violation(
                "ParentAnswersFirst",
                "n\(request.sender + 1) sends to \(request.group) while it waits for \(owner)"))
    }

    mutating func checkAnswer(_ result: RequestResult, to request: RepliesAreUnambiguous.Request) {
        guard growth.lateRequests.remove(request) != nil else { return }
        tally.count("EndedGroupsRefuse")
        guard case .done = result else { return }
        violations.append(
            Violation(
                "EndedGroupsRefuse",
                "\(request.group) on n\(request.receiver + 1) answers \(request.id) after its end"))
    }
}
