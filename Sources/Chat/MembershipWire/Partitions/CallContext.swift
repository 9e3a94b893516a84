public import Base

/// What a call has learned from other membership groups before its command is applied. A state
/// machine cannot ask another group, so this goes into the log with the command.
public struct CallContext: Hashable, Sendable {
    /// What the command must know of users in other groups, such as whether they exist or have
    /// blocked the sender. Ascending by user.
    public var facts: [UserFacts] = []
    /// Set if another partition has redirected the command to this one.
    public var referral: Referral?
    public var search: GroupSearch?

    public init() {}

    public func facts(of user: UserID) -> UserFacts? {
        let place = facts.indices.lowerBound { facts[$0].user < user }
        return place < facts.count && facts[place].user == user ? facts[place] : nil
    }
}

/// Redirects a command to another partition.
public struct Referral: Hashable, Sendable {
    public let partition: PartitionID
    /// The user or chat to which the command is redirected, such as the owner of a name.
    public var id: UInt64?
    /// The group chat that a creation has found or made, if another membership group stores it.
    public var chat: FoundChat?

    init(to partition: PartitionID) { self.partition = partition }

    public init(id: UInt64) {
        partition = .inAccounts(id: id)
        self.id = id
    }

    public init(_ chat: FoundChat) {
        partition = .inAccounts(chat.chat)
        self.chat = chat
    }
}

/// The answer to the creation of a group chat.
public struct FoundChat: Hashable, Sendable {
    public let chat: ChatID
    /// The chat's version. The caller waits until the chat's message group has applied it.
    public let version: UInt64
    public let isNew: Bool

    public init(chat: ChatID, version: UInt64, isNew: Bool) {
        self.chat = chat
        self.version = version
        self.isNew = isNew
    }
}

/// What a call has found when it searched other membership groups for a group chat with exactly the
/// wanted members.
public struct GroupSearch: Hashable, Sendable {
    /// A hash of the ids of the chats that were searched. The membership group that applies the
    /// command has named these candidates, and asks for another search if they have changed since.
    public let candidatesHash: UInt64
    /// The matching chat with the lowest id; nil if none matches.
    public let oldest: FoundChat?

    public init(candidatesHash: UInt64, oldest: FoundChat?) {
        self.candidatesHash = candidatesHash
        self.oldest = oldest
    }

    public static func hash(of candidates: [ChatID]) -> UInt64 {
        candidates.reduce(0) { XXH64.hash($1.rawValue, seed: $0) }
    }
}

extension CallContext: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(facts, referral, search) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (facts, referral, search) = try reader.readFields()
    }
}

extension Referral: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(partition, id, chat) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        partition = try reader.readPartition()
        (id, chat) = try reader.readFields()
    }
}

extension FoundChat: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(chat, version, isNew) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, version, isNew) = try reader.readFields()
    }
}

extension GroupSearch: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(candidatesHash, oldest) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (candidatesHash, oldest) = try reader.readFields()
    }
}
