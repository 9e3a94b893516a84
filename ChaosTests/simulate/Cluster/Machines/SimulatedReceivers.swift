import Base
import FaultTesting
import Hooks
import PushWire
import Settings

/// Decides how the push services and the hook answer, and records their calls.
///
/// While faults last, they fail at random. A device token whose `PushToken.Health` is not `sound`
/// keeps failing in its own way after the faults as well.
struct SimulatedReceivers: Sendable {
    enum Reaction: Sendable {
        case accepts, rejects, callsDead, isUnreachable
        /// The hook answers 410 to every request.
        case isGone
        case failsNotice(retrySeconds: Int64)
        case failsDevice(retrySeconds: Int64)
        case isOverloaded(retrySeconds: Int64)
        case hangs(hasAccepted: Bool)

        var outcome: ReceiverCall.Outcome {
            switch self {
            case .accepts, .hangs(hasAccepted: true): .delivered
            case .rejects: .rejected
            case .callsDead: .dead
            case .isUnreachable, .isGone, .failsNotice, .failsDevice, .isOverloaded,
                .hangs(hasAccepted: false):
                .failed
            }
        }
    }

    /// Settings for all three push services. The simulator answers in their place, so no address is
    /// ever called.
    static var settings: PushSettings {
        var settings = PushSettings()
        let address = HookAddress("http://push.invalid")
        settings.hostsAllowed = Receiver.allCases.compactMap(\.webPushHost)
        settings.webPush = PushSettings.WebPush(contact: "mailto:ops@example.org")
        settings.fcm = PushSettings.FCM()
        settings.apns = PushSettings.APNs(keyID: "KEY", team: "TEAM", topic: "org.example.chat")
        settings.webPush?.address = address
        settings.fcm?.address = address
        settings.apns?.address = address
        return settings
    }

    var isReliable = false
    /// All calls so far. They are recorded only in a plan with `push`.
    private(set) var calls: [ReceiverCall] = []
    private let hasPush: Bool
    private var random: SeededRandom
    /// The indexes in `calls` of the answers with `Retry-After` that their node has not read yet.
    private var unheard: [Int] = []
    /// Until when the hook answers 410 to everything. That happens only once in a run, because two
    /// such outages in quick succession could make a node take a valid device token for dead.
    private var goneUntil: WorldTime?
    // Never iterate over these four collections, because their order differs between runs.
    private var meanDelays: [Receiver: Int64] = [:]
    private var downUntil: [Receiver: WorldTime] = [:]
    private var failedOnce: Set<ReceiverCall.Notice> = []
    private var overloadedOnce: Set<String> = []

    init(plan: FaultPlan, chance: Chance) {
        (hasPush, random) = (plan.hasPush, chance.stream(.receivers))
        for receiver in Receiver.allCases {
            meanDelays[receiver] = random.choice(of: [2, 20, 100, 400]) * Nanoseconds.millisecond
        }
    }

    /// Returns the receiver's reaction to a request, and the time at which the node gets it.
    ///
    /// - Parameters:
    ///   - isAlone: whether the request has only one event.
    ///   - clockLead: how far the node's monotonic clock is ahead of `now`, in nanoseconds.
    mutating func answer(
        _ notices: [ReceiverCall.Notice], isAlone: Bool, from caller: ReceiverCall.Caller,
        to receiver: Receiver, at now: WorldTime, clockLead: Int64
    ) -> (reaction: Reaction, at: WorldTime) {
        if hasPush, receiver == .hook, isAlone, !notices.isEmpty, goneUntil == nil,
            random.chance(0.3)
        {
            goneUntil = now.advanced(by: random.within(1...3 * Nanoseconds.second))
        }
        let reaction = fault(of: receiver, at: now) ?? reaction(to: notices)
        let end = now.advanced(by: delay(of: reaction, at: receiver))
        guard hasPush else { return (reaction, end) }
        let outcome = reaction.outcome == .dead && !isAlone ? .failed : reaction.outcome
        var call = ReceiverCall(notices, from: caller, to: receiver, times: now...end, outcome)
        call.clockLeadWhenSent = clockLead
        if case .isOverloaded(let seconds) = reaction, seconds > 0 {
            call.retryAt = end.advanced(by: seconds * Nanoseconds.second)
            unheard.append(calls.count)
        }
        calls.append(call)
        return (reaction, end)
    }

    /// Records that the node has taken a turn, in which it has read all answers that had arrived.
    mutating func recordTurn(of caller: ReceiverCall.Caller, at now: WorldTime, clockLead: Int64) {
        for index in unheard
        where calls[index].caller == caller && calls[index].times.upperBound < now {
            calls[index].heard = now
            calls[index].clockLeadWhenHeard = clockLead
            unheard.removeAll { $0 == index }
        }
    }

    private mutating func fault(of receiver: Receiver, at now: WorldTime) -> Reaction? {
        guard !isReliable else { return nil }
        if receiver == .hook, let goneUntil, now < goneUntil { return .isGone }
        guard downUntil[receiver] ?? now <= now else { return .isUnreachable }
        switch random.below(receiver == .hook ? 40 : 20) {
        case 0:
            downUntil[receiver] = now.advanced(by: random.within(0...2 * Nanoseconds.second))
            return .isUnreachable
        case 1, 2: return .failsDevice(retrySeconds: random.within(0...2))
        case 3: return .isOverloaded(retrySeconds: random.within(0...4))
        case 4: return .hangs(hasAccepted: random.chance(0.5))
        // Only push services can reject a single notification.
        case 5 where receiver != .hook: return .rejects
        default: return nil
        }
    }

    /// The reaction that the tokens' health causes. The first token that fails decides for the
    /// whole request.
    private mutating func reaction(to notices: [ReceiverCall.Notice]) -> Reaction {
        for notice in notices {
            switch PushToken.Health(ofToken: notice.token) {
            case .sound: break
            case .flaky:
                if failedOnce.insert(notice).inserted { return .failsNotice(retrySeconds: 0) }
            case .picky:
                // APNs demands this wait of 15 minutes after a status 500.
                if notice.isMessage, notice.seq == 2 { return .failsNotice(retrySeconds: 900) }
            case .busy:
                // The wait is longer than the one second that a node waits anyway.
                if overloadedOnce.insert(notice.token).inserted {
                    return .isOverloaded(retrySeconds: 2)
                }
            case .failing: return .failsDevice(retrySeconds: 0)
            case .dead: return .callsDead
            }
        }
        return .accepts
    }

    /// How long the answer takes. In a plan without `push`, the hook always answers quickly.
    private mutating func delay(of reaction: Reaction, at receiver: Receiver) -> Int64 {
        let quick = 5 * Nanoseconds.millisecond
        guard hasPush else { return random.delay(around: quick) }
        if case .hangs = reaction {
            return (receiver == .hook ? 15 : random.choice(of: [10, 10, 25])) * Nanoseconds.second
        }
        let mean = meanDelays[receiver] ?? quick
        return random.delay(around: isReliable ? min(mean, 4 * quick) : mean)
    }
}

extension SimulatedReceivers.Reaction {
    var pushAnswer: PushAnswer {
        let outcome: PushAnswer.Outcome =
            switch self {
            case .accepts: .delivered
            case .rejects: .rejected
            case .callsDead: .dead
            case .failsNotice(let seconds): .noticeFailed(retryAfter: .seconds(seconds))
            case .failsDevice(let seconds): .deviceFailed(retryAfter: .seconds(seconds))
            case .isOverloaded(let seconds): .serviceFailed(retryAfter: .seconds(seconds))
            case .isUnreachable, .isGone, .hangs: .serviceFailed(retryAfter: .zero)
            }
        return PushAnswer(outcome, reason: "a simulated answer")
    }

    var hookAnswer: HookAnswer {
        switch self {
        case .accepts: .status(204)
        case .rejects: .status(400)
        case .callsDead, .isGone: .status(410)
        case .failsNotice, .failsDevice: .status(500)
        case .isOverloaded(let seconds): .status(429, retryAfter: .seconds(seconds))
        case .isUnreachable: .unreached("connection refused")
        case .hangs: .none("timed out")
        }
    }
}
