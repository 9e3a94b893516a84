public import Base

/// When a user was connected last, accurate to a minute.
public struct LastSeen: Hashable, Sendable {
    public let user: UserID
    /// Minutes since 1970; 0 if it is not known.
    public let minute: UInt32

    /// The most users in one command or query.
    public static let usersMaximum = 1_000

    public init(_ user: UserID, at time: WallTime) {
        self.init(user, minute: UInt32(clamping: time.milliseconds / 60_000))
    }

    public init(_ user: UserID, minute: UInt32) {
        self.user = user
        self.minute = minute
    }

    public var time: WallTime? {
        minute > 0 ? WallTime(milliseconds: Int64(minute) * 60_000) : nil
    }
}

extension LastSeen: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(user, minute) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), minute: try reader.read())
    }
}
