public import Base
public import ChatWire

/// A user who is logged in.
public struct Person: Sendable {
    public static let password = Bytes("one password for all")

    public let name: String
    public var session: SessionAnswer

    public init(name: String, session: SessionAnswer) {
        self.name = name
        self.session = session
    }

    public var user: UserID { session.user }
}
