import Base
import FaultTesting

/// No restarted node can mistake a reply to its earlier process for a reply to itself.
///
/// That mix-up is too rare to wait for, because the reply must outlast a whole restart. So this
/// checks its cause: no process may send a request with a number for which the receiver still owes
/// a reply to an earlier process of the same node.
struct RepliesAreUnambiguous: Sendable {
    struct Request: Hashable {
        let id: RequestID
        let group: ReplicaGroupID
        let sender: Int
        let receiver: Int
        let receivingProcess: UInt32
    }

    /// The number of the process that has sent each unanswered request.
    private var unanswered: [Request: UInt32] = [:]
    private(set) var requestsCount: Int = 0

    mutating func sent(_ request: Request, by process: UInt32, into violations: inout [Violation]) {
        requestsCount += 1
        guard unanswered.updateValue(process, forKey: request) ?? process != process else { return }
        violations.append(
            Violation(
                "RepliesAreUnambiguous",
                "two processes of n\(request.sender + 1) sent \(request.id) to \(request.group) on"
                    + " n\(request.receiver + 1), which has answered neither"))
    }

    mutating func answered(_ request: Request) { unanswered[request] = nil }
}
