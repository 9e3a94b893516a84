import Base
import ChatWire
import Settings

/// Limits the requests for reset codes, and keeps each code until its hook has accepted it.
///
/// Codes are secrets and expire soon, so they wait in this node's memory and enter no log.
struct PasswordResets: Sendable {
    /// A code on its way to one hook.
    struct Notice: Sendable {
        let hook: HookSettings
        let user: UserID
        let event: Bytes
        let expires: Instant
        var due: Instant
        var delay: Duration = .seconds(1)
    }

    static let lifetime: Duration = .seconds(15 * 60)
    private static let networkRate = (burst: 20, seconds: 10)
    /// Each code becomes a mail to somebody who may not have asked for it.
    private static let accountRate = (burst: 3, seconds: 300)
    private static let waitingMaximum = 1_024
    /// To one hook. Its other events keep most of its connections.
    private static let requestsMaximum = 2
    private static let delayMaximum: Duration = .seconds(60)

    var hooks: [HookSettings] = []
    private let seed: UInt64
    /// When each network and each account has its whole burst again.
    private var rested = ForgettingTable<Instant>(countMaximum: 100_000)
    private var waiting: [Notice] = []
    /// The hook of each request in flight.
    private var running: [String] = []
    private(set) var nextDeadline: Instant?

    /// - Parameter seed: a secret, so that clients cannot choose where they are counted.
    init(seed: UInt64) { self.seed = seed }

    // MARK: - Rates

    /// Counts a request, or returns the error for a network that has made too many.
    mutating func count(from client: ClientAddress, at now: Instant) -> ErrorReport? {
        let rate = Self.networkRate
        guard let wait = wait(of: "net \(client.network)", rate, at: now) else { return nil }
        return ErrorReport(
            .rateLimited,
            "an address may ask for \(rate.burst) reset codes at once, and then for one in"
                + " \(rate.seconds) seconds",
            afterMilliseconds: Int(wait.nanoseconds / 1_000_000) + 1)
    }

    mutating func admitsCode(for user: UserID, at now: Instant) -> Bool {
        wait(of: "\(user)", Self.accountRate, at: now) == nil
    }

    private mutating func wait(
        of subject: String, _ rate: (burst: Int, seconds: Int), at now: Instant
    ) -> Duration? {
        let key = XXH64.hash(Bytes(subject), seed: seed)
        let end = max(rested[key] ?? now, now) + .seconds(rate.seconds)
        let excess = (end - now) - .seconds(rate.seconds * rate.burst)
        guard excess <= .zero else { return excess }
        rested.keep(end, for: key, until: end, at: now)
        return nil
    }

    // MARK: - Hooks

    /// Returns why the event is dropped, if it is.
    mutating func add(_ event: Bytes, for user: UserID, at now: Instant) -> String? {
        guard !hooks.isEmpty else { return "no hook has the event \(HookSettings.passwordReset)" }
        guard waiting.count < Self.waitingMaximum else { return "\(waiting.count) codes wait" }
        waiting += hooks.map {
            Notice(hook: $0, user: user, event: event, expires: now + Self.lifetime, due: now)
        }
        return nil
    }

    /// The next notice to post. Call it until it returns nil, and `end` for each notice.
    mutating func takeDue(at now: Instant) -> Notice? {
        waiting.removeAll { $0.expires <= now }
        let free = waiting.indices.filter { index in
            running.count { $0 == waiting[index].hook.name } < Self.requestsMaximum
        }
        let first = free.min { waiting[$0].due < waiting[$1].due }
        nextDeadline = first.map { waiting[$0].due }
        guard let first, waiting[first].due <= now else { return nil }
        running.append(waiting[first].hook.name)
        return waiting.remove(at: first)
    }

    mutating func end(_ notice: Notice) {
        if let index = running.firstIndex(of: notice.hook.name) { running.remove(at: index) }
    }

    mutating func retry(_ notice: Notice, at now: Instant) {
        var notice = notice
        (notice.due, notice.delay) = (now + notice.delay, min(notice.delay * 2, Self.delayMaximum))
        waiting.append(notice)
    }
}
