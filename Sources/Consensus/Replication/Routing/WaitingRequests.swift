import Base

/// The requests to one group that have no result yet, in the order in which they were made.
///
/// New ones come at the end, and most are removed at the front, so neither moves the others.
struct WaitingRequests<Purpose: Sendable>: Sendable {
    private struct Slot: Sendable {
        let request: RequestID
        /// That of `waiting`, which would be copied for a look at it.
        let deadline: Instant
        /// Nil once it has a result.
        var waiting: GroupRoute<Purpose>.Waiting?
    }

    private var slots: [Slot] = []
    /// All slots before it are empty.
    private var head = 0
    /// No request before it is queued.
    private var firstQueued = 0
    private(set) var count = 0

    var isEmpty: Bool { count == 0 }

    var first: (request: RequestID, waiting: GroupRoute<Purpose>.Waiting)? {
        guard head < slots.count, let waiting = slots[head].waiting else { return nil }
        return (slots[head].request, waiting)
    }

    /// Of the first request. Asked in every turn, so it copies nothing.
    var nextDeadline: Instant? { head < slots.count ? slots[head].deadline : nil }

    subscript(request: RequestID) -> GroupRoute<Purpose>.Waiting? {
        position(of: request).flatMap { slots[$0].waiting }
    }

    /// All requests, in order.
    var requests: [RequestID] { slots[head...].compactMap { $0.waiting == nil ? nil : $0.request } }

    /// - Precondition: `request` is greater than all before it.
    mutating func append(_ request: RequestID, _ waiting: GroupRoute<Purpose>.Waiting) {
        invariant(
            slots.isEmpty || slots[slots.count - 1].request < request, "\(request) is out of order")
        slots.append(Slot(request: request, deadline: waiting.deadline, waiting: waiting))
        count += 1
    }

    /// Marks the first queued request as sent and returns it; nil if none is queued.
    @inline(__always)
    mutating func sendNextQueued(to group: ReplicaGroupID, in stream: UInt64) -> RoutedRequest? {
        for position in max(firstQueued, head)..<slots.count {
            firstQueued = position + 1
            let request = slots[position].request
            if let sent = slots[position].waiting?.send(as: request, to: group, in: stream) {
                return sent
            }
        }
        return nil
    }

    mutating func requeue(_ request: RequestID, mayHaveHappened: Bool) {
        guard let position = position(of: request) else { return }
        slots[position].waiting?.state = .queued
        if mayHaveHappened { slots[position].waiting?.mayHaveHappened = true }
        firstQueued = min(firstQueued, position)
    }

    @inline(__always)
    mutating func remove(_ request: RequestID) -> GroupRoute<Purpose>.Waiting? {
        guard let position = position(of: request), let removed = slots[position].waiting.take()
        else { return nil }
        count -= 1
        while head < slots.count, slots[head].waiting == nil { head += 1 }
        // This frees at least half of the array each time, so each request moves once or twice.
        if head == slots.count || head >= 64 && head * 2 >= slots.count {
            slots.removeFirst(head)
            firstQueued = max(0, firstQueued - head)
            head = 0
        }
        return removed
    }

    private func position(of request: RequestID) -> Int? {
        let span = slots.span
        if head < span.count, span[head].request == request { return head }
        let position = (head..<span.count).lowerBound { span[$0].request < request }
        return position < span.count && span[position].request == request ? position : nil
    }
}
