public import Base
public import MembershipWire

/// The first rows of a chat list, as many as fit a page, written for a client.
public struct WrittenRows: Hashable, Sendable {
    /// JSON objects with commas between them.
    public var json: Bytes = Bytes()
    public var count: Int = 0
    /// The users whom the rows name, as `ProfileQuery.named` takes them. Both are ascending.
    public var actors: [UserID] = []
    public var others: [UserID] = []
    /// The chat requests that the user has accepted, but that the account still has as open.
    public var accepted: [AnsweredChat] = []

    public init() {}
}
