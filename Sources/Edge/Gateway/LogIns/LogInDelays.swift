import Base
import ChatTypes
import MembershipWire

/// Makes clients wait who guess passwords, and nobody else.
///
/// Wrong guesses are counted for each account, for each network, and for each account and network
/// together. The first ones cost nothing. Each further one doubles the time until the same network
/// may try again, up to a minute, and time forgives them one by one. Other networks never close
/// the way of an owner:
/// - A network without wrong guesses does not wait.
/// - A network that has logged in to an account waits for its own wrong guesses there, and for no
///   others.
struct LogInDelays: Sendable {
    /// How the delay grows.
    private struct Curve {
        /// So many wrong guesses cost nothing.
        let freeCount: Int
        /// The time that makes up for one wrong guess.
        let forgiveness: Duration
        /// The first delay is a second, and this is how often it doubles.
        let doublingsMaximum: Int

        func delay(after count: Int) -> Duration {
            guard count > freeCount else { return .zero }
            return .seconds(1 << min(count - freeCount - 1, doublingsMaximum))
        }

        var delayMaximum: Duration { .seconds(1 << doublingsMaximum) }

        /// More are not counted, so that a burst is forgiven in time.
        var countMaximum: Int { freeCount + doublingsMaximum + 1 }
    }

    /// Wrong guesses of one subject.
    private struct Guesses {
        /// When all are forgiven: the state of a leaky bucket.
        var forgivenAt = Instant(nanoseconds: .min / 4)
        /// When the next attempt may be made.
        var opensAt = Instant(nanoseconds: .min / 4)

        func count(_ curve: Curve, at now: Instant) -> Int {
            let left = max(0, (forgivenAt - now).nanoseconds)
            let one = curve.forgiveness.nanoseconds
            return Int((left + one - 1) / one)
        }

        mutating func add(_ curve: Curve, at now: Instant) {
            forgivenAt = min(
                max(forgivenAt, now) + curve.forgiveness,
                now + curve.forgiveness * curve.countMaximum)
        }
    }

    /// One log-in, as hashes.
    struct Attempt: Hashable, Sendable {
        fileprivate let account: UInt64
        fileprivate let network: UInt64
        /// Both together.
        fileprivate let pair: UInt64
    }

    /// For an account, and for one network's guesses there.
    private static let accountCurve = Curve(
        freeCount: 10, forgiveness: .seconds(60), doublingsMaximum: 6)
    /// For a network's guesses at any account. Many people can share an address.
    private static let networkCurve = Curve(
        freeCount: 30, forgiveness: .seconds(10), doublingsMaximum: 3)

    /// It names both counts, so that it does not tell what others have guessed at an account.
    static let limit = ReachedLimit(
        of: .address, accountCurve.freeCount,
        "wrong passwords for an account, or \(networkCurve.freeCount) for all accounts")

    static let guessesMaximum = 50_000
    static let ownersMaximum = 50_000
    private static let answerMaximum: Duration = .seconds(2)
    private static let ownerMemory: Duration = .seconds(30 * 24 * 60 * 60)

    private let seed: UInt64
    private var guesses = ForgettingTable<Guesses>(countMaximum: guessesMaximum)
    /// Accounts and networks that belong together: somebody logged in.
    private var owners = ForgettingTable<Void>(countMaximum: ownersMaximum)

    init(seed: UInt64) { self.seed = seed }

    /// An address has a count of its own. If it shared that of its account, a delay would tell a
    /// guesser whose address it is. An account has one address, so that only doubles the guesses.
    func attempt(at name: String, from client: ClientAddress) -> Attempt {
        let compared = AccountName(name)?.bytes ?? EmailAddress(name)?.comparedBytes ?? []
        let account = XXH64.hash(Bytes(compared), seed: seed)
        let network = XXH64.hash(Bytes(client.network), seed: ~seed)
        return Attempt(
            account: account, network: network, pair: XXH64.hash(account, seed: network))
    }

    /// Returns nil if the log-in may go on, otherwise how long it has to wait.
    ///
    /// Where a wrong guess would cause a delay, the next attempt waits for the answer to this one,
    /// or for `answerMaximum`: many attempts at once are no way around the delay.
    mutating func begin(_ attempt: Attempt, at now: Instant) -> Duration? {
        let opensAt = [guesses[attempt.pair], isOwner(attempt) ? nil : guesses[attempt.network]]
            .compactMap { $0?.opensAt }.max()
        if let opensAt, opensAt > now { return opensAt - now }
        close(attempt, after: 1, for: Self.answerMaximum, at: now)
        return nil
    }

    mutating func guessedWrong(_ attempt: Attempt, at now: Instant) {
        add(Self.accountCurve, to: attempt.pair, at: now)
        add(Self.networkCurve, to: attempt.network, at: now)
        if !isOwner(attempt) { add(Self.accountCurve, to: attempt.account, at: now) }
        close(attempt, after: 0, for: Self.accountCurve.delayMaximum, at: now)
    }

    mutating func loggedIn(_ attempt: Attempt, at now: Instant) {
        guesses.forget(attempt.pair)
        owners.keep((), for: attempt.pair, until: now + Self.ownerMemory, at: now)
    }

    // MARK: Helpers

    private mutating func add(_ curve: Curve, to subject: UInt64, at now: Instant) {
        var known = guesses[subject] ?? Guesses()
        known.add(curve, at: now)
        keep(known, for: subject, at: now)
    }

    private func isOwner(_ attempt: Attempt) -> Bool { owners[attempt.pair] != nil }

    /// Sets when the next attempt may be made if `extra` more guesses were wrong, but not later
    /// than after `longest`.
    private mutating func close(
        _ attempt: Attempt, after extra: Int, for longest: Duration, at now: Instant
    ) {
        let curve = Self.accountCurve
        let own = guesses[attempt.pair]?.count(curve, at: now) ?? 0
        let all = isOwner(attempt) ? 0 : guesses[attempt.account]?.count(curve, at: now) ?? 0
        let delay = curve.delay(after: max(own, all) + extra)
        hold(attempt.pair, for: min(delay, longest), at: now)
        guard !isOwner(attempt) else { return }
        let elsewhere = guesses[attempt.network]?.count(Self.networkCurve, at: now) ?? 0
        let general = Self.networkCurve.delay(after: elsewhere + extra)
        hold(attempt.network, for: min(general, longest), at: now)
    }

    private mutating func hold(_ subject: UInt64, for delay: Duration, at now: Instant) {
        guard delay > .zero else { return }
        var known = guesses[subject] ?? Guesses()
        known.opensAt = now + delay
        keep(known, for: subject, at: now)
    }

    private mutating func keep(_ known: Guesses, for subject: UInt64, at now: Instant) {
        guesses.keep(known, for: subject, until: max(known.forgivenAt, known.opensAt), at: now)
    }
}
