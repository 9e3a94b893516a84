import Base
import MembershipWire
public import ClusterRequests
public import PushWire
public import Settings

/// What operators see of one push service on this node.
public struct PushServiceState: Sendable {
    public let provider: PushProvider
    /// The number of notifications with each outcome: `delivered`, `dead`, `rejected` or `failed`.
    /// A notification that is retried counts each time.
    public var delivered: UInt64 = 0
    /// The service has said that the push token will never work again.
    public var dead: UInt64 = 0
    public var rejected: UInt64 = 0
    public var failed: UInt64 = 0
    public var problems: [String] = []
}

/// What operators see of one hook on this node. A hook is a webhook at the operator's server.
public struct HookState: Sendable {
    public let hook: HookSettings
    public let isFailing: Bool
    /// Whether all requests, or those with one entry or report, have failed for ten minutes.
    public let isParked: Bool
    /// The most recent failure, even if requests have succeeded since.
    public let failure: HookFailure?
}

/// A hook or a push service to which the node sends events. This type holds its queues, and decides
/// from its answers what is retried, logged and counted.
public struct HookDestination: Sendable {
    public enum Answer: Sendable {
        /// The answer of a hook.
        case posted(HookAnswer)
        /// The answer of a push service.
        case pushed(PushAnswer)
    }

    /// A request in flight.
    struct Sent: Sendable {
        /// The index in `queues`.
        let queue: Int
        /// Empty for a request that only tests the hook: see `HookQueue.wantsEmptyRequest`.
        let items: [HookQueue.Item]
        let time: Instant
        /// The replica group that log lines about this request name.
        let group: ReplicaGroupID

        fileprivate var receivers: [HookEvent.Receiver] { items.compactMap(\.event.receiver) }
    }

    /// How long a rejected notification is reported as a problem.
    private static let rejectionLifetime: Duration = .seconds(600)

    /// Which devices this destination notifies, and of what.
    let notifications: NotificationTarget
    /// Nil for a push service.
    let hook: HookSettings?
    /// A hook has one queue. A push service has one for each *route* (`PushRoute`), such as one
    /// host of Web Push or one app at APNs.
    var queues: [HookQueue]
    /// The events that wait for a look-up of the app's own ids of their users and chats.
    var awaitingIDs = ExternalIDQueue()
    private var refused = RefusedEvents()
    var lag = HookLag()
    /// The names of the routes, for operators.
    private let routes: [String]
    private var counts: PushServiceState?
    /// The last notification that a push service has rejected for another reason than its token.
    private var rejection: (reason: String, time: Instant)?
    /// Decides whether a push token that the hook has refused is dead.
    private var hookTokens = RefusedHookTokens()
    /// One for each queue of a push service.
    private var devices: [FailingDevices] = []
    private var lastFailure: HookFailure?
    /// The last notification that was given up because the hook kept refusing it.
    private var lastSkipped: HookObservation?
    /// The group of the last request that had events. Log lines about an empty request name it.
    private var lastGroup = ReplicaGroupID(0)

    init(_ hook: HookSettings, beside push: PushSettings) {
        (notifications, self.hook, routes) = (NotificationTarget(hook, beside: push), hook, [])
        queues = [HookQueue(HookRetries(.hook))]
    }

    init(_ provider: PushProvider, under push: PushSettings) {
        (notifications, hook) = (NotificationTarget(provider, under: push), nil)
        routes = PushRoute.names(of: provider, under: push)
        let queue = HookQueue(HookRetries(.service))
        queues = Array(repeating: queue, count: max(1, routes.count))
        counts = PushServiceState(provider: provider)
        devices = Array(repeating: FailingDevices(), count: max(1, routes.count))
    }

    var name: String { notifications.name }

    func hasRoom(at now: Instant) -> Bool {
        awaitingIDs.hasRoom && queues.contains { $0.hasRoom(at: now) }
    }

    mutating func add(_ items: [HookQueue.Item], at now: Instant) {
        guard hook == nil else { return queues[0].add(items, at: now) }
        for item in items {
            guard case .notice(_, let route) = item.event.payload,
                let device = item.event.receiver?.device
            else { unreachable("\(name) takes only notifications") }
            let index = queues.count > 1 ? route : 0
            if devices[index].drops(device, at: now) {
                queues[index].settled.append(HookQueue.Settled(item: item, fate: .done))
            } else {
                queues[index].add([item], at: now)
            }
        }
    }

    /// Keeps only the events of these readers, and forgets failures that the others may have had.
    mutating func keep(_ readers: [HookReaderID], at now: Instant) {
        refused.keep(readers)
        for index in queues.indices { queues[index].keep(readers, at: now) }
        for index in devices.indices { devices[index].endSeries() }
    }

    mutating func recordSent(_ items: [HookQueue.Item], from queue: Int, at now: Instant) -> Sent {
        lastGroup = items.first?.group ?? lastGroup
        return Sent(queue: queue, items: items, time: now, group: lastGroup)
    }

    func work(for items: [HookQueue.Item]) -> HookWork {
        if case .notice(let notice, _)? = items.first?.event.payload { return .push(notice) }
        guard let hook else { unreachable("\(name) takes no documents") }
        return .post(HookPost(documents: items.compactMap(\.event.document), to: hook))
    }

    // MARK: Answers

    /// Takes the answer to a request, and appends what to log to `seen`. Returns the devices whose
    /// push tokens have turned out to be dead.
    mutating func take(
        _ answer: Answer, to sent: Sent, at now: Instant, into seen: inout [HookObservation]
    ) -> [HookEvent.Receiver] {
        switch answer {
        case .posted(let answer): take(answer, to: sent, at: now, into: &seen)
        case .pushed(let answer): take(answer, to: sent, at: now, into: &seen)
        }
    }

    private mutating func take(
        _ answer: HookAnswer, to sent: Sent, at now: Instant, into seen: inout [HookObservation]
    ) -> [HookEvent.Receiver] {
        var failure = HookRetries.Failure(cause: .refused, reason: "\(answer)")
        switch answer {
        case .status(200..<300, _):
            end(sent, at: now, into: &seen)
            refused.recordSuccess(of: sent.items)
            lastFailure?.isFollowedBySuccess = true
            hookTokens.recordSuccess(for: sent.receivers.map(\.device), sent: sent.time, at: now)
            return []
        // 410 (Gone) for a request without events: the hook itself is gone, and not a push token.
        case .status(410, let pause) where sent.items.isEmpty:
            hookTokens.forgetAll()
            (failure.cause, failure.pause) = (.service, pause)
        // 410 for a single notification: its push token may be dead. Until that is confirmed, an
        // empty request tests whether the hook accepts anything at all.
        case .status(410, let pause) where sent.items.count == 1 && !sent.receivers.isEmpty:
            if hookTokens.recordRefusal(of: sent.receivers[0].device, sent: sent.time, at: now) {
                end(sent, at: now, into: &seen)
                return sent.receivers
            }
            queues[0].wantsEmptyRequest = true
            (failure.cause, failure.pause) = (.token, pause)
        case .status(_, let pause): failure.pause = pause
        case .none: failure.cause = .unanswered
        case .unreached: failure.cause = .unreached
        }
        if failure.cause != .token { lastFailure = HookFailure(failure.reason, at: now) }
        let wasParked = queues[0].retries.isParked
        let isSkipped = queues[0].failed(sent.items, by: failure, sent: sent.time, at: now)
        if !wasParked, queues[0].retries.isParked {
            seen.append(.parked(answer))
        } else if failure.cause != .token {
            seen.append(.failed(answer))
        }
        if sent.items.count == 1, sent.receivers.isEmpty, failure.cause != .unreached,
            refused.record(answer, to: sent.items[0], at: now)
        {
            seen.append(.parkedAt(event: sent.items[0].event.id, answer))
        }
        if isSkipped {
            seen.append(.skipped(event: sent.items[0].event.id, answer))
            lastSkipped = seen.last
        }
        return []
    }

    private mutating func take(
        _ answer: PushAnswer, to sent: Sent, at now: Instant, into seen: inout [HookObservation]
    ) -> [HookEvent.Receiver] {
        guard let receiver = sent.receivers.first else { unreachable("\(name) got no notice") }
        var failure = HookRetries.Failure(cause: .refused, reason: answer.reason)
        switch answer.outcome {
        case .delivered:
            counts?.delivered += 1
            end(sent, at: now, into: &seen)
            devices[sent.queue].endSeries()
            return []
        case .dead:
            counts?.dead += 1
            end(sent, at: now, into: &seen)
            return [receiver]
        case .tokenRefused, .rejected:
            counts?.rejected += 1
            seen.append(.pushRejected(answer.reason))
            end(sent, at: now, into: &seen)
            if answer.outcome == .tokenRefused {
                devices[sent.queue].recordRefusal(
                    of: receiver.device, reason: answer.reason, at: now)
            } else {
                rejection = (answer.reason, now)
            }
            return []
        case .noticeFailed(let wait):
            failure.delay = wait
            devices[sent.queue].recordFailure(
                of: receiver.device.device, reason: answer.reason, at: now)
        case .deviceFailed(let wait): failure.deviceDelay = wait
        case .serviceFailed(let wait): (failure.cause, failure.pause) = (.service, wait)
        }
        counts?.failed += 1
        seen.append(.pushFailed(answer.reason))
        if queues[sent.queue].failed(sent.items, by: failure, sent: sent.time, at: now) {
            let chat = sent.items[0].event.chat
            seen.append(receiver.friendRequest == nil ? .gaveUp(chat) : .gaveUpFriendRequest)
        }
        return []
    }

    /// Ends a request that needs no retry.
    private mutating func end(_ sent: Sent, at now: Instant, into seen: inout [HookObservation]) {
        if hook == nil, queues[sent.queue].retries.pausesCount > 0 { seen.append(.pushRecovered) }
        if hook != nil, queues[sent.queue].retries.isParked { seen.append(.recovered) }
        queues[sent.queue].succeeded(sent.items, sent: sent.time, at: now)
    }

    // MARK: For operators

    var hookState: HookState? {
        guard let hook else { return nil }
        // Also require `failingSince`, which is cleared when the node loses the leadership of a
        // group. The node may then have no events left to send, so no request would ever succeed,
        // and the hook would count as failing for ever.
        let isFailing =
            lastFailure?.isFollowedBySuccess == false && queues[0].retries.failingSince != nil
        return HookState(
            hook: hook, isFailing: isFailing,
            isParked: queues[0].retries.isParked || refused.parked != nil,
            failure: lastFailure)
    }

    /// The problem to show to operators while the hook is parked, or is far behind.
    var parked: String? {
        if let event = refused.parked { return event.logLine(ofHook: name).text }
        guard hook != nil, queues[0].retries.isParked else {
            return lag.isBehind ? "hook \(name) is more than 10 minutes behind" : nil
        }
        let answer = HookAnswer.none(queues[0].retries.lastFailure)
        return HookObservation.parked(answer).logLine(ofHook: name).text
    }

    /// The problem to show to operators after a notification was given up.
    var skipped: String? { lastSkipped?.logLine(ofHook: name).text }

    func service(at now: Instant) -> PushServiceState? {
        guard var state = counts else { return nil }
        let provider = state.provider.rawValue
        for (index, queue) in queues.enumerated() {
            let route: String = routes.isEmpty ? provider : "\(provider) \(routes[index])"
            if queue.retries.isFailing(at: now) {
                let reason = queue.retries.lastFailure
                state.problems.append("\(route) takes no notifications: \(reason)")
            } else if let reason = devices[index].problem(at: now) {
                state.problems.append("\(route) has failed for several devices in a row: \(reason)")
            }
        }
        if let recent = rejection, now - recent.time < Self.rejectionLifetime {
            state.problems.append("\(provider) has rejected a notification: \(recent.reason)")
        }
        return state
    }
}
