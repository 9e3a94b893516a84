public import Base

/// A small counter for each user. Only counters above 0 take memory.
public struct UserCounts: Sendable {
    /// `UserTags` is a compact table of 16-bit values by user. Each user has at most one value
    /// here, so every lookup accepts the first that it finds.
    private var counts = UserTags()

    public init() {}

    public subscript(user: UserID) -> UInt16 { counts.first(of: user) { _ in true } ?? 0 }

    /// Adds `amount`, as far as the counter's range allows. Returns the count before.
    public mutating func add(_ amount: Int, to user: UserID) -> UInt16 {
        func sum(_ old: UInt16?) -> UInt16? {
            let new = UInt16(clamping: Int(old ?? 0) + amount)
            return new == 0 ? nil : new
        }
        return counts.update(user, where: { _ in true }, sum) ?? 0
    }
}
