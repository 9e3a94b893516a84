public import Base

/// What each node tells all others about the users with a socket on it.
///
/// It goes over the connection that also carries the streams of entries, so what a node streams
/// after an acknowledgement includes the user.
public enum ConnectedUsersMessage: Hashable, Sendable {
    /// Everybody, as of this change of the sender. The first message on each link.
    case everybody(change: UInt64, [UserID])
    /// A user's first socket on the sender has opened, or the last one has closed.
    case changed(change: UInt64, UserID, isHere: Bool)
    /// The receiver's changes up to this one are known.
    case acknowledged(change: UInt64)
    /// A `typing` or `signal` frame for the sockets of these users on the receiver.
    case frame(Bytes, to: [UserID])
}

extension ConnectedUsersMessage: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .everybody(let change, let users):
            writer.write(UInt8(0))
            writer.write(change)
            writer.write(list: users)
        case .changed(let change, let user, let isHere):
            writer.write(UInt8(1))
            writer.write(change)
            writer.write(user)
            writer.write(isHere)
        case .acknowledged(let change):
            writer.write(UInt8(2))
            writer.write(change)
        case .frame(let text, let users):
            writer.write(UInt8(3))
            writer.writeCounted(text)
            writer.write(list: users)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .everybody(change: try reader.read(), try reader.readList())
        case 1:
            self = .changed(
                change: try reader.read(), try reader.read(), isHere: try reader.readBool())
        case 2: self = .acknowledged(change: try reader.read())
        case 3: self = .frame(try reader.readCounted(), to: try reader.readList())
        case let tag: throw reader.unknown("message about connected users", tag: tag)
        }
    }
}
