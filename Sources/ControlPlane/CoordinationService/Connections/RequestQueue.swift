import Coordination
import ZooKeeperWire

/// The unanswered requests of a connection, in the order of their arrival.
///
/// The requests at the front may already be proposed to the log. Another write may be proposed only
/// if it directly follows them, so that it overtakes no read.
struct RequestQueue: Sendable {
    private var requests: [PendingRequest?] = []
    /// The position of the oldest request. Answered ones before it are removed in bulk.
    private var head = 0
    /// The number of proposed requests at the front.
    private(set) var proposedCount = 0
    /// The size of the frames of all waiting requests.
    private(set) var bytes = 0

    var count: Int { requests.count - head }
    var isEmpty: Bool { count == 0 }
    /// Whether every waiting request is proposed.
    var isAllProposed: Bool { proposedCount == count }

    /// The first request that is not proposed.
    var next: PendingRequest? { isAllProposed ? nil : requests[head + proposedCount] }

    var first: PendingRequest? { isEmpty ? nil : requests[head] }

    var proposed: [PendingRequest] { requests[head..<head + proposedCount].compactMap { $0 } }

    /// Whether a `reconfig` is under way. No other request is proposed together with one.
    var isReconfiguring: Bool { proposedCount > 0 && requests[head]?.operation == .reconfig }

    mutating func append(_ request: PendingRequest) {
        if case .proposed = request.work { proposedCount += 1 }
        bytes += request.bytes
        requests.append(request)
    }

    /// Marks the request `next` as proposed, with this sequence number of the connection. `write`
    /// is kept so that it can be proposed again to the next leader.
    mutating func nextIsProposed(as sequence: Int32, _ write: CoordinationOperation? = nil) {
        requests[head + proposedCount]?.work = .proposed(sequence: sequence, write)
        proposedCount += 1
    }

    /// Refuses the write `next` once every earlier request is answered.
    mutating func refuseNext(_ error: ZooKeeperError) {
        requests[head + proposedCount]?.work = .refusal(error, closes: false)
    }

    mutating func popFirst() -> PendingRequest? {
        guard !isEmpty else { return nil }
        let request = requests[head].take()
        head += 1
        bytes -= request?.bytes ?? 0
        if proposedCount > 0 { proposedCount -= 1 }
        if head == requests.count {
            requests.removeAll(keepingCapacity: requests.capacity <= 256)
            head = 0
        } else if head >= 256, head * 2 >= requests.count {
            requests.removeFirst(head)
            head = 0
        }
        return request
    }

    /// Removes the request `next`, although earlier requests are still waiting. Only a planted
    /// fault does that.
    mutating func removeNext() {
        bytes -= requests.remove(at: head + proposedCount)?.bytes ?? 0
    }
}
