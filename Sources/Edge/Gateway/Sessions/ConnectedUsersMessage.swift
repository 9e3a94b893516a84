public import Base
public import ClientOperations

/// A message between the gateways of two nodes. Most tell which users have a session on the sender.
/// A node numbers the changes of that set, and `change` is such a number.
///
/// These messages use the same connection as the streams of entries. So once a node has
/// acknowledged a user, all that it streams afterwards includes that user's entries.
public enum ConnectedUsersMessage: Hashable, Sendable {
    /// All users with a session on the sender, as of `change`. The `suspended` ones have lost their
    /// socket, and may still resume the session. This is the first message on each link.
    case everybody(change: UInt64, [UserID], suspended: [UserID] = [])
    /// A user's first session on the sender has begun, or the last one has ended.
    case changed(change: UInt64, UserID, isHere: Bool)
    /// Several changes in their order, up to this number. Only in large clusters.
    case batch(change: UInt64, [SessionChange])
    /// The sender has applied the receiver's changes up to this number.
    case acknowledged(change: UInt64)
    /// A `typing` or `signal` frame for the sockets of these users on the receiver.
    case frame(Bytes, to: [UserID])
    /// A user's sessions on the sender have lost their last socket, or have one again.
    case socket(of: UserID, isOpen: Bool)
    /// Ping the devices of these users, to find out who is using the app and needs no push
    /// notification.
    case probe([UserID])
    /// A device of this user has answered the ping of a `probe`.
    case present(UserID)
    /// A client's request for a long-polling session of the receiver.
    case poll(RequestID, PollRequest)
    /// The status and the body of the answer to `poll`.
    case polled(RequestID, status: UInt16, Bytes)
}

extension ConnectedUsersMessage: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .everybody(let change, let users, let suspended):
            writer.write(UInt8(0))
            writer.write(change)
            writer.write(list: users)
            writer.write(list: suspended)
        case .changed(let change, let user, let isHere):
            writer.write(UInt8(1))
            writer.write(change)
            writer.write(user)
            writer.write(isHere)
        case .batch(let change, let changes):
            writer.write(UInt8(245))
            writer.write(change)
            writer.write(list: changes)
        case .acknowledged(let change):
            writer.write(UInt8(2))
            writer.write(change)
        case .frame(let text, let users):
            writer.write(UInt8(3))
            writer.writeCounted(text)
            writer.write(list: users)
        case .socket(let user, let isOpen):
            writer.write(UInt8(4))
            writer.write(user)
            writer.write(isOpen)
        case .probe(let users):
            writer.write(UInt8(5))
            writer.write(list: users)
        case .present(let user):
            writer.write(UInt8(6))
            writer.write(user)
        case .poll(let id, let request):
            writer.write(UInt8(7))
            writer.write(id.rawValue)
            writer.write(request)
        case .polled(let id, let status, let body):
            writer.write(UInt8(8))
            writer.write(id.rawValue)
            writer.write(status)
            writer.writeCounted(body)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0:
            self = .everybody(
                change: try reader.read(), try reader.readList(), suspended: try reader.readList())
        case 1:
            self = .changed(
                change: try reader.read(), try reader.read(), isHere: try reader.readBool())
        case 2: self = .acknowledged(change: try reader.read())
        case 3: self = .frame(try reader.readCounted(), to: try reader.readList())
        case 4: self = .socket(of: try reader.read(), isOpen: try reader.readBool())
        case 5: self = .probe(try reader.readList())
        case 6: self = .present(try reader.read())
        case 7: self = .poll(RequestID(rawValue: try reader.read()), try reader.read())
        case 8:
            self = .polled(
                RequestID(rawValue: try reader.read()), status: try reader.read(),
                try reader.readCounted())
        case 245: self = .batch(change: try reader.read(), try reader.readList())
        case let tag: throw reader.unknown("message about connected users", tag: tag)
        }
    }
}
