import Base
import Settings

/// Decides from the answers on one route how much is sent, and when. A *route* is a hook (a
/// webhook), FCM, one host of Web Push or one app at APNs. The events of a route are divided into
/// *lanes*: a chat's entries, all abuse reports, or a single notification.
///
/// One event that the server refuses must not block all others. So after a request has failed, its
/// lanes are sent in requests of half its size, until the event at fault fails alone. Then only
/// that lane waits, with exponential backoff: it has a **hold**. The whole route pauses only if
/// nothing gets through, or if the server asks for that.
///
/// A notification is a lane of its own, so its device still gets those of other chats, and newer
/// ones of the same chat. Each lane that fails alone is a **strike**, and many strikes in a row
/// slow the route down. But all failures of a device count as one strike. Otherwise a client could
/// slow the route down with one bad token and many chats.
package struct HookRetries: Sendable {
    package struct Failure: Sendable {
        package enum Cause: Sendable {
            /// The request was not sent.
            case unreached
            /// The whole service seems to be failing, unless other requests get through.
            case service
            /// No answer came. Too many requests at once may be the reason.
            case unanswered
            /// The server has answered with an error.
            case refused
            /// A hook's 410, which may mean that the push token is dead. It is no strike.
            case token
        }

        var cause: Cause
        let reason: String
        /// How long the whole route must pause, as the server has asked.
        var pause: Duration = .zero
        /// How long the event's lane must wait.
        package var delay: Duration = .zero
        /// How long all notifications of the device must wait. Nil unless the device is the cause.
        package var deviceDelay: Duration?

        package init(cause: Cause, reason: String) {
            self.cause = cause
            self.reason = reason
        }
    }

    package struct Limits: Sendable {
        package static let hook = Limits(
            events: 1_000, requests: 8, strikes: 4, backoff: HookRetries.briefBackoff)
        /// The limits for a push service. Clients can register tokens that fail, so `strikes`
        /// exceeds the number of devices that one user can have.
        package static let service = Limits(
            events: 1, requests: 256, strikes: 64, backoff: .seconds(300))

        /// The most events in one request.
        let events: Int
        /// The most requests in flight.
        let requests: Int
        /// After this many lanes have failed in a row, the route gets one request a second.
        let strikes: Int
        /// The longest wait after a failure, unless the server asks for more.
        let backoff: Duration
    }

    /// The key of a hold. A device's notifications of one topic, such as one chat, share a hold.
    /// Once there are half of `holdsMaximum` holds, a failure in a further topic holds back its
    /// whole device.
    private enum Subject: Hashable, Sendable {
        /// A lane whose events must stay in order: a chat's entries, or the reports.
        case ordered(HookEvent.Lane)
        case topic(DeviceID, HookEvent.Topic)
        case device(DeviceID)

        init(_ lane: HookEvent.Lane) {
            guard case .notification(let device, let topic, _) = lane else {
                self = .ordered(lane)
                return
            }
            self = .topic(device, topic)
        }

        /// What one strike stands for: a notification's device, or any other lane.
        init(ownerOf lane: HookEvent.Lane) {
            if case .notification(let device, _, _) = lane {
                self = .device(device)
            } else {
                self = .ordered(lane)
            }
        }
    }

    private struct Hold: Sendable {
        /// The lane that waits until `retryAt`. Nil in the hold of a device, all of whose lanes
        /// wait.
        var lane: HookEvent.Lane?
        /// The most events in a request that has an event of this subject.
        var eventsMaximum = 1
        /// Failures of requests with only this lane's event.
        var failuresCount = 0
        var retryAt: Instant
        /// The time of the last failure that has counted.
        var failedAt = Instant(nanoseconds: -1)
        /// How many requests the route had accepted at the last attempt.
        var acceptedCount: UInt64
        /// Since when this subject is known to be at fault, because the route has accepted other
        /// requests between its failures.
        var blamedSince: Instant?
    }

    /// After all requests have failed for this long, the route counts as *parked*: see `isParked`.
    static let parkingDelay: Duration = .seconds(600)
    /// A notification that has been to blame for failures for this long is given up, because a late
    /// one is useless. Entries and reports never are.
    private static let skippingDelay: Duration = .seconds(3_600)
    /// A hold ends if its lane has had no attempt for this time after it was due.
    private static let holdLifetime: Duration = .seconds(600)
    private static let holdsMaximum = 1 << 15
    /// The longest wait at a hook, and of a notification while no other gets through either. So
    /// what has failed follows within a minute when the server works again.
    private static let briefBackoff: Duration = .seconds(32)
    /// An answer that takes longer is near the time limit, so a larger request may run into that.
    private static let slowAnswer: Duration = .seconds(10)

    private let limits: Limits
    /// The present limit of events in a request.
    private var eventsMaximum: Int
    /// The present limit of requests in flight.
    package private(set) var requestsMaximum: Int
    private(set) var pausedUntil = Instant(nanoseconds: 0)
    private var pausedAt = Instant(nanoseconds: 0)
    /// The number of pauses since the last success. While it is above 0, only one request at a time
    /// probes the route.
    private(set) var pausesCount = 0
    /// The strikes since the last success.
    private var strikesCount = 0
    /// How many requests the route has accepted.
    private var acceptedCount: UInt64 = 0
    /// The size of the last accepted request, and the time that it took. Nil after a failure.
    private var lastAnswer: (eventsCount: Int, time: Duration)?
    /// The `acceptedCount` during the last outage. An event that had failed alone at this count was
    /// accepted later, so the others that had failed by then need not be sent alone.
    private var outageCount: UInt64?
    /// A dictionary's order is random, so nothing may depend on it.
    private var holds: [Subject: Hold] = [:]
    /// When expired holds were last removed.
    private var sweptAt = Instant(nanoseconds: 0)
    /// When the present series of failures began. Nil after a success, and after `unpark`.
    private(set) var failingSince: Instant?
    private var failedAt = Instant(nanoseconds: 0)
    /// The reason of the last failure.
    private(set) var lastFailure = ""
    /// Whether all requests have failed for `parkingDelay`. Operators see that as a problem.
    private(set) var isParked = false

    package init(_ limits: Limits) {
        self.limits = limits
        (eventsMaximum, requestsMaximum) = (limits.events, limits.requests)
    }

    /// The most events in a request with an event of this lane.
    package func eventsMaximum(with lane: HookEvent.Lane) -> Int {
        guard !holds.isEmpty else { return eventsMaximum }
        return min(
            eventsMaximum, sizeLimit(of: holds[Subject(lane)]),
            sizeLimit(of: holds[Subject(ownerOf: lane)]))
    }

    private func sizeLimit(of hold: Hold?) -> Int {
        guard let hold else { return .max }
        if let outageCount, hold.acceptedCount <= outageCount, hold.blamedSince == nil {
            return .max
        }
        return hold.eventsMaximum
    }

    package func retryTime(of lane: HookEvent.Lane) -> Instant {
        guard !holds.isEmpty else { return pausedUntil }
        return [holds[Subject(lane)], holds[Subject(ownerOf: lane)]].reduce(pausedUntil) {
            guard let hold = $1, hold.lane == nil || hold.lane == lane else { return $0 }
            return max($0, hold.retryAt)
        }
    }

    /// Forgets the series of failures. Call it when the node has lost the leadership of a group,
    /// whose events may have been the cause.
    mutating func unpark() { (failingSince, isParked) = (nil, false) }

    /// Sends nothing before this time, as the server has asked in the answer to another sender.
    mutating func postpone(until time: Instant) { pausedUntil = max(pausedUntil, time) }

    /// Whether the route is failing now. A route that nobody has tried for a long time is not.
    func isFailing(at now: Instant) -> Bool {
        (pausesCount > 0 || isParked) && now < max(pausedUntil, failedAt) + Self.parkingDelay
    }

    package mutating func recordSuccess(of lanes: [HookEvent.Lane], sent: Instant, at now: Instant)
    {
        for lane in lanes where !holds.isEmpty {
            if let hold = holds[Subject(lane)], hold.failuresCount > 0 {
                outageCount = max(hold.acceptedCount, outageCount ?? 0)
            }
            (holds[Subject(lane)], holds[Subject(ownerOf: lane)]) = (nil, nil)
        }
        unpark()
        (pausesCount, strikesCount) = (0, 0)
        acceptedCount += 1
        // A slow server gives fewer answers in a minute, so each must count for more.
        let time: Duration = now - sent
        requestsMaximum = min(limits.requests, requestsMaximum + (time > .seconds(5) ? 2 : 1))
        guard !lanes.isEmpty else { return }
        let size = nextSize(after: lanes.count, answeredIn: time)
        eventsMaximum = min(limits.events, max(eventsMaximum, size))
        lastAnswer = (lanes.count, time)
    }

    /// The size that may be tried after the server has accepted a request of `count` events.
    private func nextSize(after count: Int, answeredIn time: Duration) -> Int {
        // A larger request took no longer, so the server needs its time for each request and not
        // for each event. In small steps, such a server would take minutes to recover.
        if let last = lastAnswer, time > .seconds(1),
            count > last.eventsCount + last.eventsCount / 4, time <= last.time + last.time / 10
        {
            return 4 * count
        }
        guard time > Self.slowAnswer else { return count + 1 + count / 4 }
        return acceptedCount.isMultiple(of: 8) ? count + 1 : count
    }

    /// Records a failed request.
    ///
    /// - Parameter lanes: the lane of each event in the request.
    /// - Returns: whether its only event is a notification that should now be given up.
    package mutating func record(
        _ failure: Failure, of lanes: [HookEvent.Lane], sent: Instant, at now: Instant
    ) -> Bool {
        let since = failingSince ?? now
        (failingSince, failedAt, lastFailure) = (since, now, failure.reason)
        isParked = now - since >= Self.parkingDelay
        lastAnswer = nil
        sweep(at: now)
        var (isBlamed, isSkipped) = (false, false)
        if failure.cause != .unreached, lanes.count > 1 {
            eventsMaximum = min(eventsMaximum, lanes.count / 2)
            for lane in lanes where holds.count < Self.holdsMaximum {
                holds[Subject(ownerOf: lane)] = Hold(
                    eventsMaximum: lanes.count / 2, retryAt: now, acceptedCount: acceptedCount)
            }
        } else if failure.cause != .unreached, let lane = lanes.first {
            let owner = Subject(ownerOf: lane)
            if holds[owner]?.failuresCount ?? 0 == 0, failure.cause != .token { strikesCount += 1 }
            (isBlamed, isSkipped) = hold(lane, after: failure, sent: sent, at: now)
        }
        slowDown(after: failure, isBlamed: isBlamed, sent: sent, at: now)
        return isSkipped
    }

    /// Holds back a lane that has failed alone, and counts the failure for its device.
    private mutating func hold(
        _ lane: HookEvent.Lane, after failure: Failure, sent: Instant, at now: Instant
    ) -> (isBlamed: Bool, isSkipped: Bool) {
        let (own, owner) = (Subject(lane), Subject(ownerOf: lane))
        let hasRoom = own == owner || holds[own] != nil || holds.count < Self.holdsMaximum / 2
        guard hasRoom else {
            let delay = max(failure.delay, failure.deviceDelay ?? .zero)
            let isBlamed = hold(owner, of: nil, atLeast: delay, sent: sent, at: now)
            return (isBlamed, isBlamed && skip(owner, at: now))
        }
        let isBlamed = hold(own, of: lane, atLeast: failure.delay, sent: sent, at: now)
        guard own != owner else { return (isBlamed, false) }
        let isSkipped = isBlamed && skip(own, at: now)
        let isDevice = hold(owner, of: nil, atLeast: failure.deviceDelay, sent: sent, at: now)
        return (isBlamed || isDevice, isSkipped)
    }

    /// Ends the subject's hold if the subject has been to blame for `skippingDelay`. Returns
    /// whether the hold has ended.
    private mutating func skip(_ subject: Subject, at now: Instant) -> Bool {
        guard let blamed = holds[subject]?.blamedSince, now - blamed >= Self.skippingDelay else {
            return false
        }
        holds[subject] = nil
        return true
    }

    /// Records a failure in the subject's hold. Returns whether the subject is to blame: it has
    /// failed again while others got through.
    ///
    /// - Parameters:
    ///   - lane: nil for a device.
    ///   - delay: nil if the failure only counts, and causes no wait.
    private mutating func hold(
        _ subject: Subject, of lane: HookEvent.Lane?, atLeast delay: Duration?, sent: Instant,
        at now: Instant
    ) -> Bool {
        func wait(_ backoff: Duration) -> Duration { delay.map { max($0, backoff) } ?? .zero }
        var hold = holds[subject] ?? Hold(retryAt: now, acceptedCount: acceptedCount)
        // A device's notifications of several chats that were in flight together count once.
        guard sent > hold.failedAt || hold.lane != lane else {
            holds[subject]?.retryAt = max(hold.retryAt, now + wait(Self.pause(after: 0)))
            return hold.blamedSince != nil
        }
        let isBlamed = hold.failuresCount > 0 && acceptedCount > hold.acceptedCount
        if isBlamed { hold.blamedSince = hold.blamedSince ?? now }
        // A newer notification begins with the shortest wait.
        if hold.lane != lane { hold.failuresCount = 0 }
        (hold.lane, hold.failedAt) = (lane, now)
        let longest: Duration = isBlamed ? limits.backoff : Self.briefBackoff
        hold.retryAt = now + wait(min(Self.pause(after: hold.failuresCount), longest))
        (hold.eventsMaximum, hold.acceptedCount) = (1, acceptedCount)
        hold.failuresCount += 1
        if holds.count < Self.holdsMaximum || holds[subject] != nil { holds[subject] = hold }
        return isBlamed
    }

    /// Pauses the whole route, or lowers its limit of requests. If one lane or device `isBlamed`
    /// for the failure, the route pauses only at the server's request or because it cannot be
    /// reached.
    private mutating func slowDown(
        after failure: Failure, isBlamed: Bool, sent: Instant, at now: Instant
    ) {
        var pause = failure.pause
        if failure.cause == .unreached || failure.cause == .service && !isBlamed {
            let backoff: Duration = min(Self.pause(after: pausesCount), limits.backoff)
            // Requests that were in flight together count once.
            if sent >= pausedAt { pause = max(pause, backoff) }
        } else if strikesCount >= limits.strikes, !isBlamed {
            pause = max(pause, Self.pause(after: 0))
        } else if failure.cause == .unanswered, !isBlamed {
            requestsMaximum = max(1, requestsMaximum / 2)
        }
        guard pause > .zero else { return }
        if sent >= pausedAt { (pausedAt, pausesCount) = (now + .nanoseconds(1), pausesCount + 1) }
        (pausedUntil, requestsMaximum) = (max(pausedUntil, now + pause), 1)
    }

    private mutating func sweep(at now: Instant) {
        guard now - sweptAt >= Self.holdLifetime / 10 else { return }
        sweptAt = now
        holds = holds.filter { now < $0.value.retryAt + Self.holdLifetime }
    }

    private static func pause(after earlierFailures: Int) -> Duration {
        .seconds(1 << min(earlierFailures, 9))
    }
}
