/// The number of a change: positive, increasing with each log entry, and the same on every replica.
public struct Zxid: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: Int64

    @inlinable public init(rawValue: Int64) { self.rawValue = rawValue }
    @inlinable public init(_ rawValue: Int64) { self.rawValue = rawValue }

    /// Before any change, and in replies without a zxid.
    public static let zero = Zxid(0)
    /// In the header of a watch event that does not name its change.
    public static let unknown = Zxid(-1)

    @inlinable
    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }

    /// As ZooKeeper prints it.
    public var description: String { "0x" + String(UInt64(bitPattern: rawValue), radix: 16) }
}

/// The number of a request, chosen by the client. The reply has the same number.
public struct Xid: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    public let rawValue: Int32

    @inlinable public init(rawValue: Int32) { self.rawValue = rawValue }
    @inlinable public init(_ rawValue: Int32) { self.rawValue = rawValue }

    /// A watch event, which answers no request.
    public static let notification = Xid(-1)
    public static let ping = Xid(-2)
    public static let auth = Xid(-4)
    public static let setWatches = Xid(-8)

    public var description: String { "x\(rawValue)" }
}

/// The id of a session of the coordination service. It is never reused; 0 means no session.
public struct CoordinationSessionID: RawRepresentable, Hashable, Comparable, Sendable,
    CustomStringConvertible
{
    public let rawValue: Int64

    @inlinable public init(rawValue: Int64) { self.rawValue = rawValue }
    @inlinable public init(_ rawValue: Int64) { self.rawValue = rawValue }

    /// In requests it asks for a new session, in responses it says that the session has expired,
    /// and in stats that the znode is not ephemeral.
    public static let none = CoordinationSessionID(0)

    @inlinable
    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }

    /// As ZooKeeper prints it.
    public var description: String { "0x" + String(UInt64(bitPattern: rawValue), radix: 16) }
}
