import Base
import Membership

/// The revocations that the membership group has told this node of, one for each user at most.
struct RevokedTokens: Sendable {
    private var byUser = HashTable<UserID, Revocation>()
    /// When each one arrived, in that order.
    private var arrivals: [(user: UserID, index: LogIndex, at: Instant)] = []
    private var front = 0
    /// How many have arrived. Whoever remembers that a token was valid also remembers this.
    private(set) var count: UInt64 = 0
    /// Tokens of all others are void.
    private(set) var epoch = TokenEpoch.first

    /// Longer than any token is valid.
    private static let lifetime: Duration = .seconds(26 * 3_600)

    /// Returns false if a later one of the user is known.
    mutating func add(_ revocation: Revocation, at now: Moment) -> Bool {
        if let known = byUser[revocation.user], known.index >= revocation.index { return false }
        byUser[revocation.user] = revocation
        arrivals.append((revocation.user, revocation.index, now.monotonic))
        count += 1
        forget(at: now)
        return true
    }

    /// The membership group was recovered, so its indexes begin again further down. The
    /// revocations hold until `confirm`, unless the group tells others.
    mutating func doubt() {
        for user in byUser.sortedKeys() { byUser[user]?.index = .zero }
    }

    /// The whole list was read: drops what the group has lost.
    mutating func confirm(in epoch: TokenEpoch) {
        self.epoch = epoch
        count += 1
        for user in byUser.sortedKeys() where byUser[user]?.index == .zero {
            byUser.removeValue(forKey: user)
        }
    }

    func accepts(_ identity: Identity) -> Bool {
        guard !byUser.isEmpty, let revocation = byUser[identity.user] else { return true }
        return revocation.accepts(identity.device, generation: identity.generation)
    }

    private mutating func forget(at now: Moment) {
        while front < arrivals.count, arrivals[front].at + Self.lifetime <= now.monotonic {
            let (user, index, _) = arrivals[front]
            if let known = byUser[user], known.index == index {
                // Its tokens are as far ahead as the clocks were.
                guard known.isOver(at: now.wall) else { break }
                byUser.removeValue(forKey: user)
            }
            front += 1
        }
        guard front > 1_024, front * 2 > arrivals.count else { return }
        arrivals.removeFirst(front)
        front = 0
    }
}
