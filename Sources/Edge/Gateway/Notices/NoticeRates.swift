import Base
import ChatTypes
import ChatWire

/// Limits the rates of security notices and of codes, such as those that reset a password. Each
/// becomes a mail to somebody who may not have asked for it.
///
/// Each kind has its own limit. Otherwise anybody could request reset codes until a user's security
/// notices were dropped. Each e-mail address has a limit too. Hooks get reset codes and notices
/// even beyond that limit, since several accounts of an app may share an address.
package struct NoticeRates: Sendable {
    /// `burst` at once, and then one every `seconds`.
    private typealias Rate = (burst: Int, seconds: Int)

    private static let networkRate: Rate = (burst: 20, seconds: 10)

    private let seed: UInt64
    /// A token bucket for each subject, which is a client's network, a user or a recipient. The
    /// value is the time at which the bucket is full again, and the key is a hash of the subject.
    private var fullAt = ForgettingTable<Instant>(countMaximum: 100_000)

    /// - Parameter seed: a secret for that hash, so that a client cannot choose a subject whose key
    ///   collides with another subject's.
    package init(seed: UInt64) { self.seed = seed }

    /// Counts a request for a reset code, or returns the error for a network with too many.
    mutating func count(from client: ClientAddress, at now: Instant) -> ErrorReport? {
        let rate = Self.networkRate
        guard let wait = wait(of: Bytes("net \(client.network)"), rate, at: now) else { return nil }
        return ErrorReport(
            .rateLimited,
            "an address may ask for \(rate.burst) reset codes at once, and then for one in"
                + " \(rate.seconds) seconds",
            afterMilliseconds: Int(wait.nanoseconds / 1_000_000) + 1)
    }

    package mutating func admits(_ kind: NoticeKind, for user: UserID, at now: Instant) -> Bool {
        wait(of: Bytes("\(kind.name) for \(user)"), Self.rate(of: kind), at: now) == nil
    }

    package mutating func admits(_ kind: NoticeKind, to recipient: EmailAddress, at now: Instant)
        -> Bool
    {
        let subject = Bytes(
            Array("\(kind.name) to ".utf8) + recipient.withASCIIDomain.comparedBytes)
        return wait(of: subject, Self.rate(of: kind), at: now) == nil
    }

    private static func rate(of kind: NoticeKind) -> Rate {
        switch kind {
        case .passwordReset: (burst: 3, seconds: 300)
        case .emailConfirmation: (burst: 5, seconds: 900)
        case .account: (burst: 10, seconds: 300)
        }
    }

    /// Counts one message and returns nil, or returns how long the subject must wait.
    private mutating func wait(of subject: Bytes, _ rate: Rate, at now: Instant) -> Duration? {
        let key = XXH64.hash(subject, seed: seed)
        let end = max(fullAt[key] ?? now, now) + .seconds(rate.seconds)
        let excess = (end - now) - .seconds(rate.seconds * rate.burst)
        guard excess <= .zero else { return excess }
        fullAt.keep(end, for: key, until: end, at: now)
        return nil
    }
}
