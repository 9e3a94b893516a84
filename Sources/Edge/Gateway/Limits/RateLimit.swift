import Base
import ChatTypes
import ChatWire
import ClientOperations

/// A limit of requests in a second, with bursts: a token bucket.
///
/// Its state is one instant, at which the bucket is full again (the generic cell rate algorithm).
struct RateLimit: Sendable {
    /// What is counted: the requests of a connection, an address or a user; `signal` frames; HTTP
    /// calls that send a signal; or new sessions (`admissions`).
    enum Subject: Hashable, Sendable {
        case connection, address, user, signals, signalCalls, admissions
    }

    /// The numbers of the limit, for the text of an error.
    struct Terms: Hashable, Sendable {
        fileprivate let perSecond: Int32
        fileprivate let burst: Int32
        fileprivate let subject: Subject
    }

    private let interval: Duration
    /// When the bucket is full again. The first value is far in the past, but leaves room for
    /// arithmetic.
    private var fullAt = Instant(nanoseconds: .min / 4)
    /// Requests refused since the last one that passed.
    private var refusedInARow = 0
    private let terms: Terms

    /// - Parameter perSecond: 0 for no limit.
    init(of subject: Subject = .connection, perSecond: Int, burst: Int) {
        interval = perSecond == 0 ? .zero : .nanoseconds(1_000_000_000 / Int64(perSecond))
        terms = Terms(
            perSecond: Int32(clamping: perSecond), burst: Int32(clamping: burst), subject: subject)
    }

    /// The limit of a session's `signal` frames, and of a user's calls that send signals. A signal
    /// carries an app's own data to the connected members of a chat.
    static func ofSignals(_ subject: Subject) -> RateLimit {
        RateLimit(of: subject, perSecond: 10, burst: 10)
    }

    enum Verdict: Hashable, Sendable {
        case passed
        /// The client can try again after this time.
        case refused(Terms, after: Duration)
        /// More requests than a burst were refused in a row. The client evidently ignores the
        /// errors.
        case exhausted(Terms)

        /// The error for the client. A request that passed has none.
        var report: ErrorReport {
            switch self {
            case .passed: .unexpectedAnswer
            case .exhausted(let terms): ErrorReport(.rateLimited, terms.reached.description)
            case .refused(let terms, let after):
                ErrorReport(
                    .rateLimited, terms.reached.description,
                    afterMilliseconds: Int(max(1, after.nanoseconds / 1_000_000)))
            }
        }
    }

    mutating func pass(at now: Instant) -> Verdict {
        if interval == .zero { return .passed }
        let burst = Int(terms.burst)
        let wait = (fullAt - now) - interval * (burst - 1)
        guard wait > .zero else {
            fullAt = max(fullAt, now) + interval
            refusedInARow = 0
            return .passed
        }
        refusedInARow += 1
        return refusedInARow > burst ? .exhausted(terms) : .refused(terms, after: wait)
    }
}

extension RateLimit.Terms {
    var reached: ReachedLimit {
        switch subject {
        case .connection: limit(of: .connection, "requests", "gateway.messagesPerSecond")
        case .address: limit(of: .address, "requests", "gateway.requestsPerAddressPerSecond")
        case .user: limit(of: .caller, "requests", "gateway.requestsPerUserPerSecond")
        case .signals: limit(of: .connection, "signals", nil)
        case .signalCalls: limit(of: .caller, "signals", nil)
        case .admissions: limit(of: .node, "new sessions", "gateway.admissionsPerSecondMaximum")
        }
    }

    private func limit(of holder: ReachedLimit.Holder, _ unit: String, _ setting: String?)
        -> ReachedLimit
    {
        ReachedLimit(
            of: holder, Int(perSecond), "\(unit) a second, \(burst) at once", setting: setting)
    }
}
