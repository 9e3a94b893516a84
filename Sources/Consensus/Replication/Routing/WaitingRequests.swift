import Base

/// One queue (lane) of this node's requests to a replica group: those that have no result yet, in
/// the order in which they were made. A request is *queued* until it is sent, and again when it has
/// to be retried.
///
/// New ones come at the end, and most are removed at the front, so neither operation moves the
/// other elements.
struct WaitingRequests<Purpose: Sendable>: Sendable {
    /// Copies of a request's times. Reading them from the request itself would copy the whole
    /// request.
    struct Summary: Sendable {
        let request: RequestID
        let submittedAt: Instant
        /// When the caller stops waiting, at `deadline` or earlier.
        let wantedUntil: Instant
        /// When the router's own time limit for the request ends.
        let deadline: Instant
    }

    private struct Slot: Sendable {
        let summary: Summary
        var isQueued = true
        /// Nil once it has a result.
        var waiting: GroupRoute<Purpose>.Waiting?
    }

    private var slots: [Slot] = []
    /// All slots before it are empty.
    private var head = 0
    /// The slot of the first queued request, or the end.
    private var firstQueued = 0
    private(set) var count = 0

    var hasQueued: Bool { firstQueued < slots.count }
    var nextQueued: Summary? { hasQueued ? slots[firstQueued].summary : nil }

    var first: (request: RequestID, waiting: GroupRoute<Purpose>.Waiting)? {
        guard head < slots.count, let waiting = slots[head].waiting else { return nil }
        return (slots[head].summary.request, waiting)
    }

    /// The deadline of the first request. The event loop reads it in every iteration, so it copies
    /// nothing.
    var nextDeadline: Instant? { head < slots.count ? slots[head].summary.deadline : nil }

    subscript(request: RequestID) -> GroupRoute<Purpose>.Waiting? {
        position(of: request).flatMap { slots[$0].waiting }
    }

    /// All requests, in order.
    var requests: [RequestID] {
        slots[head...].compactMap { $0.waiting == nil ? nil : $0.summary.request }
    }

    /// - Precondition: `request` is greater than all before it.
    mutating func append(_ request: RequestID, _ waiting: GroupRoute<Purpose>.Waiting) {
        invariant(
            slots.isEmpty || slots[slots.count - 1].summary.request < request,
            "\(request) is out of order")
        let summary = Summary(
            request: request, submittedAt: waiting.submittedAt, wantedUntil: waiting.wantedUntil,
            deadline: waiting.deadline)
        slots.append(Slot(summary: summary, waiting: waiting))
        count += 1
    }

    /// Marks the first queued request as sent and returns it; nil if none is queued.
    ///
    /// - Parameter stream: the number of the present series of requests (`RoutedRequest.stream`).
    @inline(__always)
    mutating func sendNextQueued(to group: ReplicaGroupID, in stream: UInt64) -> RoutedRequest? {
        guard let request = nextQueued?.request else { return nil }
        let position = firstQueued
        dequeue(at: position)
        return slots[position].waiting?.send(as: request, to: group, in: stream)
    }

    @inline(__always) private mutating func dequeue(at position: Int) {
        slots[position].isQueued = false
        while hasQueued, !slots[firstQueued].isQueued { firstQueued += 1 }
    }

    mutating func requeue(_ request: RequestID, mayHaveHappened: Bool) {
        guard let position = position(of: request), slots[position].waiting != nil else { return }
        slots[position].isQueued = true
        slots[position].waiting?.state = .queued
        if mayHaveHappened { slots[position].waiting?.mayHaveHappened = true }
        firstQueued = min(firstQueued, position)
    }

    @inline(__always)
    mutating func remove(_ request: RequestID) -> GroupRoute<Purpose>.Waiting? {
        guard let position = position(of: request), let removed = slots[position].waiting.take()
        else { return nil }
        count -= 1
        if position >= firstQueued { dequeue(at: position) }
        while head < slots.count, slots[head].waiting == nil { head += 1 }
        let sentCount = firstQueued - head
        slots.removeUsed(before: &head)
        firstQueued = head + sentCount
        return removed
    }

    private func position(of request: RequestID) -> Int? {
        let span = slots.span
        return (head..<span.count).position(of: request) { span[$0].summary.request }
    }
}
