public import Base

/// What leaders and operators tell a group about expired messages.
public enum ExpiryCommand: Hashable, Sendable {
    /// Moves log time forward. If log time jumps ahead by more than a day, the clocks may be wrong,
    /// and the group stops purging expired messages. Ticks keep a day without commands from looking
    /// like such a jump. If a retention is set and the state lacks the times of some messages with
    /// attachments, the leader looks them up and proposes `date` instead.
    case tick
    /// Orders a purge, which rewrites the history files without the texts of deleted, erased and
    /// expired messages. `MessageCommand.purge` does that only for the first two.
    case purge(ExpiryOrder)
    /// Destroys expired messages. Unlike `purge`, it does not order the purge of deleted texts.
    case purgeExpired(ExpiryOrder)
    /// The operator says that log time is right, although it has jumped.
    case acceptTime
    /// Gives all replicas the times of messages with attachments from before format 3. The state
    /// lacks these times, and the retention needs them.
    case date([EntryPlace])
    /// Tells the group that stores the attachments to release these claims. A claim keeps an
    /// attachment alive for one chat. The group answers `tooSoon` while one of the claims remains.
    case releaseFiles(ExpiredFiles)
    /// Tells the group of the claims' chats that `releaseFiles` has succeeded for these claims.
    case forgetFiles([AttachmentClaim])
    /// A purge has removed the texts of deleted chats. The membership groups, whose logs may still
    /// have these chats' titles, have been told of it, so the group need not tell them again.
    /// `generation` identifies the purge: it is the number of the flush that began it.
    case forgetDeletedChats(generation: UInt64)
    /// The membership groups have freed these chats too, so the group need not tell them again.
    case confirmFreed([ChatID])
}

/// How far a purge destroys expired messages.
public struct ExpiryOrder: Hashable, Sendable, ByteCodable {
    /// The clocks of a majority of the nodes have reached this time. The purge goes no further, nor
    /// beyond log time.
    public var through: WallTime
    /// The purge obeys a retention setting only after it has been in force for this long, so that
    /// an operator can undo a wrong value. Nil for an operator's order, which obeys the setting at
    /// once.
    public var graceSeconds: UInt32?

    public init(through: WallTime, graceSeconds: UInt32?) {
        self.through = through
        self.graceSeconds = graceSeconds
    }

    public var isByOperator: Bool { graceSeconds == nil }
    /// Whether the order releases the attachments of deleted chats. Such an order is recognised by
    /// a `graceSeconds` of 0, since a leader's other orders have at least a second.
    public var isForDeletion: Bool { graceSeconds == 0 }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (through, graceSeconds) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(through, graceSeconds) }
}

/// Claims on attachments that are no longer needed, because a purge has destroyed the chat's last
/// message with the attachment.
public struct ExpiredFiles: Hashable, Sendable, ByteCodable {
    public var claims: [AttachmentClaim]
    /// The order of the purge that has destroyed these messages.
    public var order: ExpiryOrder

    public init(_ claims: [AttachmentClaim], by order: ExpiryOrder) {
        self.claims = claims
        self.order = order
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (claims, order) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(claims, order) }
}

extension ExpiryCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .tick: writer.write(tag: 0)
        case .purge(let order): writer.write(tag: 1, order)
        case .acceptTime: writer.write(tag: 2)
        case .date(let messages): writer.write(tag: 3, messages)
        case .releaseFiles(let files): writer.write(tag: 4, files)
        case .forgetFiles(let claims): writer.write(tag: 5, claims)
        case .forgetDeletedChats(let generation): writer.write(tag: 180, generation)
        case .confirmFreed(let chats): writer.write(tag: 231, chats)
        case .purgeExpired(let order): writer.write(tag: 239, order)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .tick
        case 1: self = .purge(try reader.read())
        case 2: self = .acceptTime
        case 3: self = .date(try reader.readList())
        case 4: self = .releaseFiles(try reader.read())
        case 5: self = .forgetFiles(try reader.readList())
        case 180: self = .forgetDeletedChats(generation: try reader.read())
        case 231: self = .confirmFreed(try reader.readList())
        case 239: self = .purgeExpired(try reader.read())
        case let tag: throw reader.unknown("command of expiry", tag: tag)
        }
    }
}
