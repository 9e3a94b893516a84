import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Settings

/// Sends codes (such as for a password reset) and security notices (such as of a new log-in) to
/// users. It gives them to the operator's webhooks (hooks) and to the mail server, within rate
/// limits.
///
/// Domains are converted to Punycode only for sending and for the rate limits. Stored addresses
/// stay as they were entered, because state machines must not depend on the version of Unicode.
struct NoticeSender: Sendable {
    enum Directive: Sendable {
        /// Send the notice to its hook or to the mail server, and then call `ended` once.
        case start(NoticeQueue.Notice)
        case observe(GatewayObservation)
    }

    private let node: NodeID
    private var queue = NoticeQueue()
    private var rates: NoticeRates
    private var mail: MailSettings?
    private var serial = 0
    var mailHealth = MailHealth()
    /// The last failure of each hook, by its name.
    private(set) var hookFailures = SortedMap<String, HookFailure>()
    /// Whether reset codes reach users, by a hook or by mail.
    private(set) var sendsResetCodes = false
    /// Like `sendsResetCodes`, for codes that confirm an e-mail address.
    private(set) var sendsConfirmationCodes = false

    /// - Parameter seed: a secret for the hashes of `NoticeRates`.
    init(node: NodeID, seed: UInt64) { (self.node, rates) = (node, NoticeRates(seed: seed)) }

    /// When `takeDue` must be called next.
    var nextDeadline: Instant? { queue.nextDeadline }

    var pauses: [(hook: String, until: Instant)] { queue.pauses }

    mutating func postpone(hook: String, until time: Instant) {
        queue.postpone(hook: hook, until: time)
    }

    /// Sets the hooks and the mail server that get notices. Call it before the first notice.
    mutating func deliver(to hooks: [HookSettings], mail: MailSettings?) {
        self.mail = mail
        queue.deliver(to: hooks, mail: mail)
        sendsResetCodes = mail != nil || !queue.hooks(for: .passwordReset).isEmpty
        sendsConfirmationCodes = mail != nil || !queue.hooks(for: .emailConfirmation).isEmpty
    }

    /// Counts a request for a code, or returns the error for a network with too many.
    mutating func countRequest(from client: ClientAddress, at now: Instant) -> ErrorReport? {
        rates.count(from: client, at: now)
    }

    /// - Parameter service: the name by which the mail calls this service.
    mutating func send(_ message: AccountMessage, from service: String, at now: Moment)
        -> [Directive]
    {
        let (kind, user) = (NoticeKind(message.content), message.user)
        let hooks = queue.hooks(for: kind)
        guard !hooks.isEmpty || mail != nil && message.recipient != nil else {
            guard kind == .passwordReset else { return [] }
            let address = mail == nil ? "" : ", and the account has no address for mail"
            let reason = "no hook has the event \(kind.hookEvent)\(address)"
            return [Self.report(kind, for: user, reason)]
        }
        guard rates.admits(kind, for: user, at: now.monotonic) else { return [] }
        let recipient = message.recipient.flatMap {
            rates.admits(kind, to: $0, at: now.monotonic) ? $0 : nil
        }
        // Anybody can enter any address, and a hook would mail the code there. So the rate limit of
        // the recipient's address applies to confirmations for hooks too.
        if kind == .emailConfirmation, recipient != message.recipient { return [] }
        let id = newID(at: now.wall)
        var works = hooks.map { GatewayWork.post(event: message.hookEvent(id: id), to: $0) }
        if let recipient, let sender = mail?.from {
            let text = message.mailText(at: now.wall)
            works.append(
                .mail(Mail(text, from: (service, sender), to: recipient, id: id, at: now.wall)))
        }
        var reports: [Directive] = []
        for work in works where !queue.add(work, kind, for: user, at: now.monotonic) {
            let reason = "\(NoticeQueue.waitingMaximum) notices wait for \(Self.target(work))"
            reports.append(Self.report(kind, for: user, reason))
        }
        return reports + takeDue(at: now.monotonic)
    }

    mutating func takeDue(at now: Instant) -> [Directive] {
        var due: [Directive] = []
        while let notice = queue.takeDue(at: now) { due.append(.start(notice)) }
        return due
    }

    mutating func ended(
        _ notice: NoticeQueue.Notice, with result: GatewayWorkResult, at now: Instant
    ) -> [Directive] {
        let failure: DeliveryFailure? =
            if case .posted(let failure) = result { failure } else {
                DeliveryFailure(reason: "its worker failed")
            }
        let isRetried = queue.end(notice, with: failure, at: now)
        if case .mail = notice.work { mailHealth.record(failure, at: now) }
        if case .post(_, let hook) = notice.work {
            hookFailures[hook.name]?.isFollowedBySuccess = true
            if let failure { hookFailures[hook.name] = HookFailure(failure.reason, at: now) }
        }
        guard let failure else { return takeDue(at: now) }
        let outcome =
            isRetried
            ? "failed, trying again" : failure.isFinal ? "refused it" : "did not confirm it"
        let reason = "\(Self.target(notice.work)) \(outcome): \(failure.reason)"
        return [Self.report(notice.kind, for: notice.user, reason)] + takeDue(at: now)
    }

    /// A mail that bypasses the queue and the rates, so that an operator sees at once whether mail
    /// works.
    mutating func testMail(from service: String, to recipient: EmailAddress, at time: WallTime)
        -> Mail?
    {
        guard let sender = mail?.from else { return nil }
        let id = newID(at: time)
        return Mail(.test(from: node), from: (service, sender), to: recipient, id: id, at: time)
    }

    /// The serial tells notices of the same millisecond apart. It wraps, so that no mail shows how
    /// many were sent.
    private mutating func newID(at time: WallTime) -> String {
        serial = (serial + 1) % 1_000
        return "\(time.milliseconds)-\(node.digits)-\(serial)"
    }

    private static func target(_ work: GatewayWork) -> String {
        if case .post(_, let hook) = work { "hook \(hook.name)" } else { "the mail server" }
    }

    private static func report(_ kind: NoticeKind, for user: UserID, _ reason: String) -> Directive
    {
        .observe(
            kind == .passwordReset
                ? .resetCodeUndelivered(user, reason: reason)
                : .noticeUndelivered(user, kind: kind.name, reason: reason))
    }
}
