public import Base
import ChatTypes
public import PushWire
import Settings
public import SystemIO

/// Sends push notifications (notices) to one provider: Web Push, FCM or APNs. It turns each notice
/// into an HTTP request, and the request's result into a `PushAnswer`.
///
/// It opens no connection and reads no clock. Each notice gets one answer, with the `Ticket` by
/// which the caller knows the notice.
public struct PushInstance<Ticket> {
    public enum Directive {
        /// Send this request, and report its result within `requestTimeout`.
        case post(HTTPTransfer.ID, PushPost)
        case answer(Ticket, PushAnswer)
    }

    /// FCM itself may take 10 s to answer.
    public static var requestTimeout: Duration { .seconds(12) }
    /// No request begins later than this after its notice, so each answer comes within 25 s.
    private static var startTimeout: Duration { .seconds(13) }
    /// The id of each request for an FCM access token. The ids of other requests begin at 1.
    private static var fetchID: HTTPTransfer.ID { HTTPTransfer.ID(rawValue: 0) }

    /// A notice that has no answer yet.
    private struct Task {
        let ticket: Ticket
        let notice: PushNotice
        var request: PushPost
        /// The real origin of the service, even if a test sends the request to another address.
        let origin: String
        let startDeadline: Instant
        /// Whether the request is sent a second time, because the service has refused the node's
        /// own token.
        var isRetry = false
    }

    /// A request in flight.
    private struct Attempt {
        let task: Task
        let authorization: String
        let beganAt: Instant
        /// Whether the host is known to belong to a push service. A client chooses the host of its
        /// Web Push subscription, so the failure of an unknown host must affect only that device.
        let isHostKnown: Bool
    }

    private let credentials: PushCredentials
    private let unknownAttemptsMaximum: Int
    private var signedTokens = SignedTokens()
    /// The token for APNs that is signed with the sandbox's key.
    private var sandboxTokens = SignedTokens()
    private var accessTokens = AccessTokens()
    /// Which hosts are *known* to belong to the push service: the usual and the configured ones,
    /// and those that have recently delivered a notice.
    private var hosts: ServiceHosts
    /// The tasks that wait for FCM's access token. The caller limits the number of notices.
    private var waiting: [Task] = []
    private var attempts: [HTTPTransfer.ID: Attempt] = [:]
    /// The requests in flight to hosts that are not known.
    private var unknownAttemptsCount = 0
    private var lastID: UInt64 = 0

    /// When to call `timeDidAdvance`.
    public private(set) var nextDeadline: Instant?

    /// - Parameter unknownAttemptsMaximum: how many requests may be in flight to hosts that are not
    ///   known to belong to a push service. These requests must leave connections for the others.
    public init(_ credentials: PushCredentials, unknownAttemptsMaximum: Int) {
        self.credentials = credentials
        self.unknownAttemptsMaximum = unknownAttemptsMaximum
        hosts = ServiceHosts(credentials)
    }

    public mutating func send(
        _ notice: PushNotice, ticket: Ticket, at now: Moment, into directives: inout [Directive]
    ) {
        do throws(PushRefusal) {
            let (request, origin) = try credentials.request(for: notice, at: now.wall)
            let task = Task(
                ticket: ticket, notice: notice, request: request, origin: origin,
                startDeadline: now.monotonic + Self.startTimeout)
            begin(task, at: now, into: &directives)
        } catch {
            directives.append(.answer(ticket, error.answer))
        }
    }

    public mutating func receive(
        _ response: PushResponse, to id: HTTPTransfer.ID, at now: Moment,
        into directives: inout [Directive]
    ) {
        guard id != Self.fetchID else {
            guard let token = response.accessToken else {
                return fetchFailed(response.accessRefusal, at: now.monotonic, into: &directives)
            }
            accessTokens.fetched(token)
            for task in takeWaiting() { resume(task, at: now, into: &directives) }
            return
        }
        let attempt = takeAttempt(id)
        var task = attempt.task
        if response.asksForNewToken(of: credentials.provider), !task.isRetry,
            drop(attempt.authorization, at: now.monotonic), now.monotonic < task.startDeadline
        {
            task.isRetry = true
            return beginLate(task, at: now, into: &directives)
        }
        let answer = response.answer(of: credentials.provider)
        if answer.outcome == .delivered { hosts.delivered(task.origin, at: now.monotonic) }
        directives.append(.answer(task.ticket, attempt.isHostKnown ? answer : answer.forOneDevice))
    }

    /// The request got no answer.
    public mutating func requestFailed(
        _ id: HTTPTransfer.ID, reason: String, at now: Moment, into directives: inout [Directive]
    ) {
        guard id != Self.fetchID else {
            return fetchFailed(Self.noAccess(reason), at: now.monotonic, into: &directives)
        }
        let attempt = takeAttempt(id)
        let answer = PushAnswer.unanswered(by: credentials.provider, reason: reason)
        // The whole service counts as failing only if the host is known, and has delivered nothing
        // since this request began.
        let isOutage =
            attempt.isHostKnown && !hosts.hasDelivered(attempt.task.origin, after: attempt.beganAt)
        directives.append(.answer(attempt.task.ticket, isOutage ? answer : answer.forOneDevice))
    }

    public mutating func timeDidAdvance(to now: Instant, into directives: inout [Directive]) {
        guard let nextDeadline, nextDeadline <= now else { return }
        for task in takeWaiting() {
            if now < task.startDeadline {
                hold(task)
            } else {
                directives.append(.answer(task.ticket, Self.noAccess("it came too late")))
            }
        }
    }

    private mutating func begin(_ task: Task, at now: Moment, into directives: inout [Directive]) {
        let isHostKnown = hosts.isKnown(task.origin, at: now.monotonic)
        guard isHostKnown || unknownAttemptsCount < unknownAttemptsMaximum else {
            let reason = "too many requests to hosts that have not delivered yet"
            let answer = PushAnswer(.deviceFailed(retryAfter: .zero), reason: reason)
            return directives.append(.answer(task.ticket, answer))
        }
        guard let authorization = authorization(for: task, at: now, into: &directives) else {
            return
        }
        lastID += 1
        let id = HTTPTransfer.ID(rawValue: lastID)
        attempts[id] = Attempt(
            task: task, authorization: authorization, beganAt: now.monotonic,
            isHostKnown: isHostKnown)
        if !isHostKnown { unknownAttemptsCount += 1 }
        directives.append(.post(id, task.request.authorized(by: authorization)))
    }

    /// Begins a task that has waited for a token that authorizes the node. If its message expires,
    /// the request is built anew with the time to live that is left.
    private mutating func beginLate(
        _ task: Task, at now: Moment, into directives: inout [Directive]
    ) {
        guard let expires = task.notice.expires else {
            return begin(task, at: now, into: &directives)
        }
        guard now.wall < expires else {
            // After this answer the node reads the chat again, and finds either nothing or another
            // message to send.
            let answer = PushAnswer(.deviceFailed(retryAfter: .zero), reason: "the message expired")
            return directives.append(.answer(task.ticket, answer))
        }
        do throws(PushRefusal) {
            var task = task
            task.request = try credentials.request(for: task.notice, at: now.wall).request
            begin(task, at: now, into: &directives)
        } catch {
            directives.append(.answer(task.ticket, error.answer))
        }
    }

    private mutating func takeAttempt(_ id: HTTPTransfer.ID) -> Attempt {
        guard let attempt = attempts.removeValue(forKey: id) else {
            unreachable("request \(id.rawValue) is not in flight")
        }
        if !attempt.isHostKnown { unknownAttemptsCount -= 1 }
        return attempt
    }

    // MARK: Tokens

    /// The value of the `Authorization` header. Nil if the task has to wait for an access token, or
    /// has failed and got its answer.
    private mutating func authorization(
        for task: Task, at now: Moment, into directives: inout [Directive]
    ) -> String? {
        do throws(CryptographyFailure) {
            switch credentials.service {
            case .webPush(let settings, let key):
                return try signedTokens.vapid(for: task.origin, under: settings, key: key, at: now)
            case .apns(let settings, let key):
                if task.notice.options.environment == .sandbox, let id = settings.sandboxKeyID,
                    let key = credentials.sandboxKey
                {
                    return try sandboxTokens.provider(id, of: settings.team, key: key, at: now)
                }
                return try signedTokens.provider(
                    settings.keyID, of: settings.team, key: key, at: now)
            case .fcm(_, let account, let key):
                let authorization = accessTokens.authorization(at: now.monotonic)
                if authorization == nil { hold(task) }
                if accessTokens.beginFetch(at: now.monotonic) {
                    fetch(for: account, key: key, at: now, into: &directives)
                }
                return authorization
            }
        } catch {
            directives.append(.answer(task.ticket, PushRefusal(error).answer))
            return nil
        }
    }

    /// The service has refused the node's token. Returns whether a retry would have a new one.
    private mutating func drop(_ authorization: String, at now: Instant) -> Bool {
        switch credentials.provider {
        case .webPush: return false
        case .apns:
            // Only one of these two caches has the token. The other returns true and drops nothing.
            return signedTokens.dropProviderToken(authorization, at: now)
                && sandboxTokens.dropProviderToken(authorization, at: now)
        case .fcm:
            accessTokens.drop(authorization)
            return true
        }
    }

    private mutating func fetch(
        for account: ServiceAccount, key: RSAKey, at now: Moment, into directives: inout [Directive]
    ) {
        let token = WebToken.assertion(of: account, at: now.wall)
        do throws(CryptographyFailure) {
            let assertion = token.signed(with: Bytes(try key.sign(token.signingInput.array)))
            directives.append(.post(Self.fetchID, .accessToken(for: account, assertion: assertion)))
        } catch {
            fetchFailed(PushRefusal(error).answer, at: now.monotonic, into: &directives)
        }
    }

    private mutating func fetchFailed(
        _ answer: PushAnswer, at now: Instant, into directives: inout [Directive]
    ) {
        accessTokens.fetchFailed(at: now)
        directives += takeWaiting().map { .answer($0.ticket, answer) }
    }

    private mutating func resume(_ task: Task, at now: Moment, into directives: inout [Directive]) {
        // A token that has expired on its way would otherwise be fetched again and again.
        guard now.monotonic < task.startDeadline,
            accessTokens.authorization(at: now.monotonic) != nil
        else { return directives.append(.answer(task.ticket, Self.noAccess("it came too late"))) }
        beginLate(task, at: now, into: &directives)
    }

    /// Lets the task wait for FCM's access token.
    private mutating func hold(_ task: Task) {
        waiting.append(task)
        nextDeadline = Instant.earliest(nextDeadline, task.startDeadline)
    }

    private mutating func takeWaiting() -> [Task] {
        defer { (waiting, nextDeadline) = ([], nil) }
        return waiting
    }

    /// The answer for a notice that could not be sent because FCM's access token is missing.
    private static func noAccess(_ cause: String) -> PushAnswer {
        .unanswered(by: .fcm, reason: "no access token: \(cause)")
    }
}

extension PushAnswer {
    /// This answer, with a failure of the whole service reduced to a failure of the one device.
    fileprivate var forOneDevice: PushAnswer {
        guard case .serviceFailed(let wait) = outcome else { return self }
        return PushAnswer(.deviceFailed(retryAfter: wait), reason: reason)
    }
}
