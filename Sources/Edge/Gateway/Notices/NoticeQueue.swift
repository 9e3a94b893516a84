import Base
import Settings

/// Queues security notices for users, and the codes that reset a password or confirm an e-mail
/// address. Each waits until it expires, or its destination has accepted or finally refused it. A
/// destination is the mail server, or one of the operator's webhooks (a hook).
///
/// Codes are secrets and expire soon, so they wait in this node's memory and enter no log. Each
/// destination has its own limits on waiting notices and on requests, so a destination that hangs
/// delays no other.
package struct NoticeQueue: Sendable {
    /// A code or a notice on its way to one destination.
    package struct Notice: Sendable {
        package let work: GatewayWork
        package let kind: NoticeKind
        package let user: UserID
        fileprivate let destination: Int
        fileprivate let expires: Instant
        /// When the next attempt may begin. During an attempt, when it began.
        fileprivate var due: Instant
        /// The wait after the next failure. It doubles each time.
        fileprivate var delay: Duration = .seconds(1)
        /// Whether an earlier attempt may have reached the user.
        fileprivate var mayHaveArrived = false
        /// Whether the last attempt took `hangTime` or longer to fail.
        fileprivate var hasHung = false
    }

    private struct Destination: Sendable {
        /// Nil for the mail server.
        let hook: HookSettings?
        /// One queue for each priority (`NoticeKind.rank`), the most urgent first.
        var waiting = [[Notice]](repeating: [], count: NoticeKind.ranksCount)
        var runningCount = 0
        /// Whether a running notice has hung before. Only one such notice runs at a time, or a few
        /// recipients for whom the mail server hangs would keep all connections until they expire.
        var isRetryingHung = false
        /// The end of the hook's last `Retry-After`.
        var pausedUntil: Instant?

        /// A hook gets two requests at a time, so that most of its connections stay free for
        /// events.
        var isBusy: Bool { runningCount >= (hook == nil ? Mail.runningMaximum : 2) }

        /// The position of the notice that is due first, among those of this rank that may run.
        func next(of rank: Int) -> Int? {
            let notices = waiting[rank]
            return notices.indices.filter { !(isRetryingHung && notices[$0].hasHung) }
                .min { notices[$0].due < notices[$1].due }
        }
    }

    /// The most waiting notices for each destination and rank.
    package static let waitingMaximum = 1_024
    private static let delayMaximum: Duration = .seconds(60)
    private static let hangTime: Duration = .seconds(30)

    private var destinations: [Destination] = []
    package private(set) var nextDeadline: Instant?

    package init() {}

    /// Sets the destinations. Call it before adding the first notice.
    package mutating func deliver(to hooks: [HookSettings], mail: MailSettings?) {
        destinations = hooks.filter {
            $0.events.contains(where: HookSettings.accountKinds.contains)
        }
        .map { Destination(hook: $0) }
        if mail != nil { destinations.append(Destination(hook: nil)) }
    }

    func hooks(for kind: NoticeKind) -> [HookSettings] {
        destinations.compactMap(\.hook).filter { $0.events.contains(kind.hookEvent) }
    }

    /// Returns false if too many notices of the same priority wait for the same destination.
    ///
    /// - Parameter work: a mail, or a post to one of the hooks.
    package mutating func add(
        _ work: GatewayWork, _ kind: NoticeKind, for user: UserID, at now: Instant
    ) -> Bool {
        let name: String? = if case .post(_, let hook) = work { hook.name } else { nil }
        guard let index = destinations.firstIndex(where: { $0.hook?.name == name }) else {
            unreachable("a notice for \(name ?? "the mail server"), which takes none")
        }
        guard destinations[index].waiting[kind.rank].count < Self.waitingMaximum else {
            return false
        }
        destinations[index].waiting[kind.rank].append(
            Notice(
                work: work, kind: kind, user: user, destination: index,
                expires: now + kind.lifetime, due: now))
        return true
    }

    /// The hooks that have ever asked for a pause, each with the end of its last one.
    var pauses: [(hook: String, until: Instant)] {
        var found: [(hook: String, until: Instant)] = []
        for destination in destinations {
            guard let hook = destination.hook, let time = destination.pausedUntil else { continue }
            found.append((hook: hook.name, until: time))
        }
        return found
    }

    package mutating func postpone(hook name: String, until time: Instant) {
        guard let index = destinations.firstIndex(where: { $0.hook?.name == name }) else { return }
        destinations[index].pausedUntil = max(time, destinations[index].pausedUntil ?? time)
    }

    /// The next notice to send. Call it until it returns nil, and `end` for each notice.
    package mutating func takeDue(at now: Instant) -> Notice? {
        nextDeadline = nil
        for index in destinations.indices where !destinations[index].isBusy {
            for rank in 0..<NoticeKind.ranksCount {
                destinations[index].waiting[rank].removeAll { $0.expires <= now }
                guard let first = destinations[index].next(of: rank) else { continue }
                let due = destinations[index].waiting[rank][first].due
                let start: Instant = max(due, destinations[index].pausedUntil ?? due)
                if start <= now {
                    destinations[index].runningCount += 1
                    var notice = destinations[index].waiting[rank].remove(at: first)
                    if notice.hasHung { destinations[index].isRetryingHung = true }
                    notice.due = now
                    return notice
                }
                nextDeadline = Instant.earliest(nextDeadline, start)
            }
        }
        return nil
    }

    /// After a failure that is not final, the notice waits for its next attempt. A mail that may
    /// have arrived is repeated only once, or a slow server would deliver dozens of copies.
    ///
    /// - Returns: whether the notice will be tried again.
    @discardableResult
    package mutating func end(_ notice: Notice, with failure: DeliveryFailure?, at now: Instant)
        -> Bool
    {
        destinations[notice.destination].runningCount -= 1
        if notice.hasHung { destinations[notice.destination].isRetryingHung = false }
        guard let failure, !failure.isFinal else { return false }
        if failure.mayHaveArrived, notice.mayHaveArrived { return false }
        if failure.retryAfter > .zero, let name = destinations[notice.destination].hook?.name {
            postpone(hook: name, until: now + failure.retryAfter)
        }
        var notice = notice
        notice.hasHung = notice.due + Self.hangTime <= now
        if failure.mayHaveArrived { notice.mayHaveArrived = true }
        (notice.due, notice.delay) = (now + notice.delay, min(notice.delay * 2, Self.delayMaximum))
        destinations[notice.destination].waiting[notice.kind.rank].append(notice)
        return true
    }
}
