public import Base

/// A small counter for each user. Only those above 0 take memory.
public struct UserCounts: Sendable {
    private var counts = UserTags()

    public init() {}

    public subscript(user: UserID) -> UInt16 {
        get { counts.first(of: user) { _ in true } ?? 0 }
        set { counts.set(newValue == 0 ? nil : newValue, of: user) { _ in true } }
    }
}
