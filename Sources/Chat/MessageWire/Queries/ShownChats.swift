public import Base
public import ChatTypes

/// What a message group must know of a user's account to show that user's chat list and unread
/// totals: which chats count, and which messages the user has hidden.
public struct ShownChats: Hashable, Sendable, ByteCodable {
    /// This bit in the encoded count of cleared chats says that `blocked` follows. A user without
    /// blocks thus keeps the bytes of format 3.
    private static let blockedBit: UInt32 = 1 << 31

    /// The user, and the chats that the totals leave out.
    public var counted: CountedChats
    /// The chats whose older messages the user has cleared from their own view, ascending.
    public var cleared: [ClearedChat]
    /// The users whom this user has blocked, ascending.
    public var blocked: [UserID]

    public init(_ counted: CountedChats, cleared: [ClearedChat] = [], blocked: [UserID] = []) {
        self.counted = counted
        self.cleared = cleared
        self.blocked = blocked
    }

    /// Stands for this value in `MessageQuery.keptList`.
    public var digest: UInt64 { XXH64.hash(encoded()) }

    public subscript(chat: ChatID) -> HiddenMessages {
        HiddenMessages(through: cleared.through(in: chat), from: blocked)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read())
        let count = try reader.read(UInt32.self)
        for _ in 0..<count & ~Self.blockedBit { cleared.append(try reader.read()) }
        if count & Self.blockedBit != 0 { blocked = try reader.readList() }
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(counted, UInt32(cleared.count) | (blocked.isEmpty ? 0 : Self.blockedBit))
        for chat in cleared { writer.write(chat) }
        if !blocked.isEmpty { writer.write(list: blocked) }
    }
}

/// The messages of one chat that a member has cleared, or whose senders the member has blocked.
/// Only the member's membership group knows this, so it comes with each query.
public struct HiddenMessages: Hashable, Sendable, ByteCodable {
    /// The member has hidden all entries up to this one from their own view.
    public var cleared: SequenceNumber
    /// Ascending.
    public var blocked: [UserID]

    public init(through cleared: SequenceNumber = .zero, from blocked: [UserID] = []) {
        self.cleared = cleared
        self.blocked = blocked
    }

    public var isEmpty: Bool { cleared == .zero && blocked.isEmpty }

    public func isBlocked(_ user: UserID) -> Bool {
        let index = blocked.indices.lowerBound { blocked[$0] < user }
        return index < blocked.count && blocked[index] == user
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (cleared, blocked) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(cleared, blocked) }
}
