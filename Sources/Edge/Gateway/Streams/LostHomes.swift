import Base

/// Connected users whose home node is gone. They have missed nothing, but clients written for the
/// first release expect a `gap` for each recently active chat when that happens. To find these
/// chats, a node of a large cluster first looks up which message groups the user has chats in. This
/// queue limits how many of those look-ups run at once.
struct LostHomes: Sendable {
    /// The most look-ups at a time.
    private static let askedMaximum = 16
    /// The most users who wait. Further users are skipped. That is safe, because they have missed
    /// nothing.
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
