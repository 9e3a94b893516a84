import Base

/// Users of a large cluster whose home node is gone, and whose groups are still to be looked up.
struct LostHomes: Sendable {
    private static let askedMaximum = 16
    /// Further users are left out. They have missed nothing: see `StreamGaps.homeLost`.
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
