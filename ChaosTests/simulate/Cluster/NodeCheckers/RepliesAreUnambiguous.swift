import Base
import FaultTesting

/// No process sends a request with a number for which the receiver still owes a reply to an earlier
/// process of that node. It could take that reply for its own.
///
/// The wrong reply itself is too rare to wait for: it must outlast a whole restart.
struct RepliesAreUnambiguous: Sendable {
    struct Request: Hashable {
        let id: RequestID
        let group: ReplicaGroupID
        let sender: Int
        let receiver: Int
        let receivingProcess: UInt32
    }

    /// The sending process of each. Only for lookups.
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
