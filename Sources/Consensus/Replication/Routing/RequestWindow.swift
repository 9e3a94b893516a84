import Base
import Settings

/// Limits the requests that one node has sent to a leader and that have no answer yet.
///
/// Without a limit, an overloaded leader would queue requests until they time out, and then work
/// only for clients that have given up. So the limit, or window, is a small fixed share, plus as
/// many requests as the leader answers for this node in the target delay of 200 ms. If it answers
/// 1,000 a second, that adds 200 requests.
///
/// If the leader is the bottleneck, the windows of all nodes together therefore hold about 200 ms
/// of its work, however many nodes there are. If the leader is not the bottleneck, a window doubles
/// in each round trip.
///
/// The fixed shares leave before any answer has measured the leader. The renewals of the nodes'
/// sessions with the coordination service wait behind them on the same links. So a leader must
/// store all fixed shares well within the 3 s that a renewal may take. The simulator tests that at
/// 500 requests a second. Beyond 128 nodes the minimum share of 4 requests decides: 512 nodes can
/// have 2,048 requests under way, so a leader must then store about 700 a second.
///
/// `QueueModelTests` runs the routers against a leader with a fixed rate and clients that retry,
/// with and without windows.
struct RequestWindow: Sendable {
    private struct Load: Sendable {
        var count = 0
        var bytes = 0
    }

    /// The room that one sent request takes in the window.
    private struct Place: Sendable {
        let request: RequestID
        let bytes: Int
        let sentAt: Instant
        /// What the leader had answered when the request was sent.
        let answeredBefore: Load
        var isTaken = true
    }

    /// How long requests should queue at the leader.
    private static var queueNanoseconds: Int64 { 200_000_000 }
    /// The longest tolerable time in the leader's queue. A longer one would endanger the nodes'
    /// sessions with the coordination service, whose renewals use the same links.
    private static var longQueueNanoseconds: Int64 { 1_000_000_000 }
    /// A route is one node's requests to one group. The fixed shares of all routes to the same
    /// leader's node add up to this.
    private static var shared: Load { Load(count: 512, bytes: 4 << 20) }
    /// The fixed share has room for at least this many requests.
    private static var shareCountMinimum: Int { 4 }
    private static var halvingsMaximum: Int { 10 }

    private let timeoutNanoseconds: Int64
    /// A request of this age loses its place in the window when a later request is answered. For
    /// commands it is zero, because an overtaken command no longer waits in the leader's queue.
    private let overtakenNanoseconds: Int64
    /// How long an answer takes without any queue, because of slow disks and links.
    private var usualNanoseconds: Int64 = 0

    /// In the order of the requests. Those before `head` are free.
    private var places: [Place] = []
    private var head = 0
    /// The requests that are sent and not answered.
    private var taken = Load()
    /// The total of all answered requests.
    private var answered = Load()
    /// The part of the window beyond the fixed share. It follows the leader's measured rate.
    private var earned = Load()
    /// The leader's refusals since its last answer. Each halves the fixed share.
    private var halvingsCount = 0
    /// The last time that a place was taken or freed.
    private var lastChange = Instant(nanoseconds: 0)
    /// Whether one request may pass although the window is full, see `nextProbe`.
    private var mayProbe = false
    /// How long the slowest of the recent answers took. After a slow answer it falls only
    /// gradually, by 1 ms in each 8 ms, or the window would swing between a long queue and none.
    private(set) var delayNanoseconds: Int64 = 0
    private var measuredAt = Instant(nanoseconds: 0)

    init(timeout: Duration, freeingOvertakenAfter overtaken: Duration) {
        timeoutNanoseconds = timeout.nanoseconds
        overtakenNanoseconds = overtaken.nanoseconds
    }

    /// The limit of `usualNanoseconds`. It is needed because an overloaded node also measures
    /// longer syncs and round trips.
    private var usualNanosecondsMaximum: Int64 { timeoutNanoseconds / 10 * 3 }

    /// Sets how long an answer takes without any queue.
    mutating func expect(_ usual: Duration) {
        usualNanoseconds = min(usual.nanoseconds, usualNanosecondsMaximum)
    }

    // MARK: Sending

    /// Whether one more request may be sent, however large it is.
    ///
    /// - Parameter routesCount: how many routes of all nodes divide the fixed shares.
    @inline(__always) func hasRoom(among routesCount: Int) -> Bool {
        if taken.count == 0 || mayProbe { return true }
        let (count, bytes) = (taken.count - earned.count, taken.bytes - earned.bytes)
        return bytes * routesCount < Self.shared.bytes >> halvingsCount
            && (count < Self.shareCountMinimum || count * routesCount < sharedCount)
    }

    /// The fixed shares of all routes together, in requests. With slow disks and links a window
    /// grows slowly, so it must begin larger: the shares grow by their normal size for each 500 ms
    /// of the usual delay. If the leader is too slow even for the fixed shares, they shrink with
    /// the square of the delay.
    private var sharedCount: Int {
        let usual = Int(usualNanoseconds / 1_000_000)
        let count = (Self.shared.count + Self.shared.count * usual / 500) >> halvingsCount
        let tolerated = min(usualNanoseconds + Self.longQueueNanoseconds, usualNanosecondsMaximum)
        guard delayNanoseconds > tolerated else { return count }
        let once = Self.scale(count, to: tolerated, from: delayNanoseconds)
        return Self.scale(once, to: tolerated, from: delayNanoseconds)
    }

    /// - Precondition: `request` is greater than all requests since the last `clear`.
    mutating func take(for request: RequestID, bytes: Int, at now: Instant) {
        let pause = now.nanoseconds - lastChange.nanoseconds
        // After a pause the measured rate is outdated, because other nodes may use the leader's
        // capacity by now.
        if taken.count == 0, pause > Self.queueNanoseconds + usualNanoseconds { forgetRate() }
        places.append(Place(request: request, bytes: bytes, sentAt: now, answeredBefore: answered))
        taken = Load(count: taken.count + 1, bytes: taken.bytes + bytes)
        (lastChange, mayProbe) = (now, false)
    }

    // MARK: Answers

    /// The leader has answered the request, perhaps after its time-out. Returns false if the
    /// request has no place here.
    mutating func free(_ request: RequestID, with result: RequestResult, at now: Instant) -> Bool {
        guard let position = position(of: request), places[position].isTaken else { return false }
        if case .done = result { measure(places[position], at: now) }
        free(at: position)
        while head < places.count {
            let age = now.nanoseconds - places[head].sentAt.nanoseconds
            if head < position, age >= overtakenNanoseconds { free(at: head) }
            if places[head].isTaken { break }
            head += 1
        }
        places.removeUsed(before: &head)
        (lastChange, mayProbe) = (now, false)
        return true
    }

    private func position(of request: RequestID) -> Int? {
        let span = places.span
        return (head..<span.count).position(of: request) { span[$0].request }
    }

    /// The answers that came while this request was under way give the leader's rate for this node.
    ///
    /// Bytes get no allowance for slow disks and links. A full link lengthens the measured round
    /// trips itself, and heartbeats and votes would wait behind the additional bytes.
    private mutating func measure(_ place: Place, at now: Instant) {
        answered = Load(count: answered.count + 1, bytes: answered.bytes + place.bytes)
        let delay = now.nanoseconds - place.sentAt.nanoseconds
        let count = answered.count - place.answeredBefore.count
        let bytes = answered.bytes - place.answeredBefore.bytes
        earned.count = Self.scale(count, to: Self.queueNanoseconds + usualNanoseconds, from: delay)
        earned.bytes = Self.scale(bytes, to: Self.queueNanoseconds, from: delay)
        let earlier = delayNanoseconds - (now.nanoseconds - measuredAt.nanoseconds) / 8
        (delayNanoseconds, measuredAt, halvingsCount) = (max(delay, earlier), now, 0)
    }

    /// `amount` times `target` over `delay`, but at most twice `amount`.
    private static func scale(_ amount: Int, to target: Int64, from delay: Int64) -> Int {
        delay * 2 <= target ? amount * 2 : amount * Int(target * 1_024 / delay) / 1_024
    }

    private mutating func free(at position: Int) {
        guard places[position].isTaken else { return }
        places[position].isTaken = false
        taken = Load(count: taken.count - 1, bytes: taken.bytes - places[position].bytes)
    }

    // MARK: Streams and time

    /// Frees all places, because the router begins a new series of requests (a stream), and expects
    /// no more answers to the old ones.
    mutating func clear() {
        (places, head, taken) = ([], 0, Load())
        forgetRate()
    }

    private mutating func forgetRate() { (earned, delayNanoseconds) = (Load(), 0) }

    /// Halves the fixed share, because the leader has refused requests as `overloaded`.
    mutating func halve() { halvingsCount = min(halvingsCount + 1, Self.halvingsMaximum) }

    /// When a window that gets no answers lets one more request pass. The answer to that request
    /// frees the places of earlier requests whose answers are lost or delayed.
    var nextProbe: Instant? {
        guard taken.count > 0, !mayProbe else { return nil }
        let silence = timeoutNanoseconds / 10 + 2 * max(usualNanoseconds, delayNanoseconds)
        return Instant(nanoseconds: lastChange.nanoseconds + min(silence, timeoutNanoseconds))
    }

    mutating func timeDidAdvance(to now: Instant) {
        if let nextProbe, nextProbe <= now { mayProbe = true }
    }
}
