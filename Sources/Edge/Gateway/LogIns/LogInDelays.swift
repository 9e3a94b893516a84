import Base
import ChatTypes
import MembershipWire

/// Slows down clients that guess passwords, without letting them lock out an account's owner.
///
/// Wrong guesses are counted for each account, for each network (an IPv4 address, or the first half
/// of an IPv6 address), and for each pair of the two. The first ones cost nothing. Each further one
/// doubles the time until the same network may try again, and the counts decay over time. For
/// example, the 11th wrong password in quick succession for an account costs 1 s, the 12th 2 s, and
/// so on up to 64 s.
///
/// Guesses from other networks never lock an owner out:
/// - A network without wrong guesses does not wait.
/// - A network that has logged in to an account waits only for its own wrong guesses there.
///
/// Each node keeps its own counts in memory. Those with the fewest guesses are forgotten first.
struct LogInDelays: Sendable {
    /// How the delay grows.
    private struct Curve {
        /// The number of wrong guesses that cause no delay.
        let freeCount: Int
        /// The time in which the count decays by one wrong guess.
        let forgiveness: Duration
        /// The first delay is a second, and this is how often it doubles.
        let doublingsMaximum: Int

        func delay(after count: Int) -> Duration {
            guard count > freeCount else { return .zero }
            return .seconds(1 << min(count - freeCount - 1, doublingsMaximum))
        }

        var delayMaximum: Duration { .seconds(1 << doublingsMaximum) }

        /// The count stops here, where the delay is longest, so that it decays soon after a burst.
        var countMaximum: Int { freeCount + doublingsMaximum + 1 }
    }

    /// The wrong guesses of one account, network or pair.
    private struct Guesses {
        /// When the count has decayed to zero. This time is the whole state of a leaky bucket.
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

    /// The keys under which one attempt to log in is counted. They are hashes.
    struct Attempt: Hashable, Sendable {
        fileprivate let account: UInt64
        fileprivate let network: UInt64
        /// The account and the network together.
        fileprivate let pair: UInt64
    }

    /// For an account, and for one network's guesses there.
    private static let accountCurve = Curve(
        freeCount: 10, forgiveness: .seconds(60), doublingsMaximum: 6)
    /// For a network's guesses at any account. Many people can share an address.
    private static let networkCurve = Curve(
        freeCount: 30, forgiveness: .seconds(10), doublingsMaximum: 3)

    /// What the error `rate_limited` tells a client that has to wait. It names the free guesses of
    /// both curves, whichever has caused the delay, so that it does not reveal what others have
    /// guessed at an account.
    static let limit = ReachedLimit(
        of: .address, accountCurve.freeCount,
        "wrong passwords for an account, or \(networkCurve.freeCount) for all accounts")

    static let guessesMaximum = 50_000
    static let ownersMaximum = 50_000
    /// The longest time for which an attempt without a result blocks the next one: see `begin`.
    private static let answerMaximum: Duration = .seconds(2)
    /// How long a network counts as an owner's after a log-in from there.
    private static let ownerMemory: Duration = .seconds(30 * 24 * 60 * 60)

    private let seed: UInt64
    private var guesses = ForgettingTable<Guesses>(countMaximum: guessesMaximum)
    /// The pairs of an account and a network from which somebody has logged in to it. Such a
    /// network counts as the owner's.
    private var owners = ForgettingTable<Void>(countMaximum: ownersMaximum)

    init(seed: UInt64) { self.seed = seed }

    /// Guesses with an e-mail address are counted apart from those with its account's name. With a
    /// shared count, a delay would tell a guesser whose address it is. An account has one address,
    /// so this only doubles the guesses.
    func attempt(at name: String, from client: ClientAddress) -> Attempt {
        let compared = AccountName(name)?.bytes ?? EmailAddress(name)?.comparedBytes ?? []
        let account = XXH64.hash(Bytes(compared), seed: seed)
        let network = XXH64.hash(Bytes(client.network), seed: ~seed)
        return Attempt(
            account: account, network: network, pair: XXH64.hash(account, seed: network))
    }

    /// Returns nil if the log-in may go on, otherwise how long it has to wait.
    ///
    /// A guesser could avoid the delay by sending many attempts at once. So if this attempt would
    /// cause a delay when wrong, the next attempt is refused for up to `answerMaximum`, until the
    /// result is known.
    mutating func begin(_ attempt: Attempt, at now: Instant) -> Duration? {
        let opensAt = [guesses[attempt.pair], isOwner(attempt) ? nil : guesses[attempt.network]]
            .compactMap { $0?.opensAt }.max()
        if let opensAt, opensAt > now { return opensAt - now }
        setDelay(attempt, after: 1, for: Self.answerMaximum, at: now)
        return nil
    }

    mutating func guessedWrong(_ attempt: Attempt, at now: Instant) {
        add(Self.accountCurve, to: attempt.pair, at: now)
        add(Self.networkCurve, to: attempt.network, at: now)
        if !isOwner(attempt) { add(Self.accountCurve, to: attempt.account, at: now) }
        setDelay(attempt, after: 0, for: Self.accountCurve.delayMaximum, at: now)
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

    /// Sets when the next attempt may be made, as if `extra` more guesses had been wrong. The delay
    /// is at most `longest`.
    private mutating func setDelay(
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
