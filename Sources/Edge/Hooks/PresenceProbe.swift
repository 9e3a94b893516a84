import Base
import ClusterRequests
import MembershipWire

/// Finds out who is present, which means using the app, and so needs no push notification. All
/// `HookReader`s of a node share the probe.
///
/// The gateway pings the devices that were used recently. That is only useful for users with a push
/// token, so the probe first looks up who has one.
struct PresenceProbe: Sendable {
    /// A user is not pinged again within this time.
    private static let interval: Duration = .seconds(1)
    /// How long the answer to a ping counts: `interval`, plus the time that a member gets to read a
    /// message before being notified (`readingTime`), plus a second to spare.
    private static let validity = interval + NotifyingChats.readingTime + .seconds(1)
    private static let lookupsMaximum = 8
    /// The most users in `waiting`. Further users are not pinged. They count as absent, and are
    /// notified.
    private static let waitingMaximum = 1 << 16

    /// The users who wait for the look-up of their push tokens.
    private var waiting: ArraySlice<UserID> = []
    private var lookupsCount = 0
    /// When each user was last queued for a ping.
    private var askedAt: [UserID: Instant] = [:]
    private var answeredAt: [UserID: Instant] = [:]
    private var sweptAt = Instant(nanoseconds: 0)

    func isPresent(_ user: UserID, at now: Instant) -> Bool {
        answeredAt[user].map { now - $0 <= Self.validity } ?? false
    }

    mutating func recordPresence(_ user: UserID, at now: Instant) { answeredAt[user] = now }

    /// Queues these users, who must have a session, for the look-up and then the ping.
    mutating func ask(_ users: [UserID], at now: Instant) {
        if now - sweptAt > Self.validity {
            sweptAt = now
            askedAt = askedAt.filter { now - $0.value < Self.interval }
            answeredAt = answeredAt.filter { now - $0.value <= Self.validity }
        }
        for user in users where waiting.count < Self.waitingMaximum {
            if let last = askedAt[user], now - last < Self.interval { continue }
            askedAt[user] = now
            waiting.append(user)
        }
    }

    /// The next query for who has a push token. Pass its answer to `usersToPing`.
    mutating func nextLookup(at time: WallTime) -> ClusterRequest? {
        guard !waiting.isEmpty, lookupsCount < Self.lookupsMaximum else { return nil }
        let users = waiting.prefix(PushRecipient.usersMaximum).sorted()
        waiting = waiting.dropFirst(users.count)
        lookupsCount += 1
        return .lookUp(.pushRecipients(among: users, at: time))
    }

    mutating func usersToPing(after answer: ClusterResponse) -> [UserID] {
        lookupsCount -= 1
        guard case .found(.pushRecipients(let recipients)) = answer else { return [] }
        return recipients.map(\.user)
    }
}
