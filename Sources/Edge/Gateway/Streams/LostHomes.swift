import Base

/// Connected users whose home node is gone. They get a `gap` for their recently active chats: see
/// `StreamGaps.homeLost`. A large cluster first looks up which message groups each user has chats
/// in, and this queue limits those look-ups.
struct LostHomes: Sendable {
    private static let askedMaximum = 16
    /// Further users are skipped. That is safe, because they have missed nothing.
    private static let waitingMaximum = 100_000

    private var waiting: [UserID] = []
    private var askedCount = 0

    mutating func add(_ user: UserID) {
        if waiting.count < Self.waitingMaximum { waiting.append(user) }
    }

    /// Returns nil while enough look-ups are on their way. Call `answered` for each user.
    mutating func next() -> UserID? {
        guard askedCount < Self.askedMaximum, let user = waiting.popLast() else { return nil }
        askedCount += 1
        return user
    }

    mutating func answered() { askedCount -= 1 }
}
