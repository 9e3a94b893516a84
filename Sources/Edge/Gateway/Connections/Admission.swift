import Base
import Settings

/// The rate limit for new WebSockets. Clients above it are told when to try again, each at a
/// different time, so that they do not all return at once.
struct Admission: Sendable {
    private var limit: RateLimit
    /// The time slots that are given to refused clients for their next attempt.
    private var retries: Pace

    /// The longest wait that a client is told. If the next free slot is later, the client gets a
    /// random wait between half of this and all of it.
    private static let waitMaximum: Duration = .seconds(60)

    init(_ settings: GatewaySettings) {
        limit = RateLimit(
            of: .admissions, perSecond: settings.admissionsPerSecondMaximum,
            burst: settings.admissionsBurst)
        retries = Pace(perSecond: settings.admissionsPerSecondMaximum)
    }

    /// Nil if the WebSocket is accepted; otherwise after how many milliseconds to try again.
    mutating func pass(at now: Instant, _ random: inout SeededRandom) -> Int? {
        if case .passed = limit.pass(at: now) { return nil }
        let wait = retries.slot(at: now) - now
        guard wait < Self.waitMaximum else {
            let half = Int(Self.waitMaximum.nanoseconds / 2_000_000)
            return half + random.below(half)
        }
        _ = retries.take(at: now)
        let jitter = max(1, Int(retries.interval.nanoseconds / 1_000_000))
        return Self.milliseconds(wait) + 1 + random.below(jitter)
    }

    /// How many milliseconds a new client should wait before it connects.
    func wait(at now: Instant) -> Int { Self.milliseconds(retries.slot(at: now) - now) }

    private static func milliseconds(_ duration: Duration) -> Int {
        Int((duration.nanoseconds + 999_999) / 1_000_000)
    }
}
