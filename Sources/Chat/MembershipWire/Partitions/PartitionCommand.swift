public import Base
public import ChatTypes

/// A command that exists because a cluster can have several membership groups.
public enum PartitionCommand: Hashable, Sendable {
    /// Applies those cross-partition commands of the batch that this group has not applied yet.
    case receive(CrossPartitionBatch)
    /// Removes delivered cross-partition commands from the queue: the group with these partitions
    /// has applied them up to this number.
    case remove(PartitionRange, through: UInt64)
    /// Sends these partitions everything again that they should know from this group, after one of
    /// the two groups has lost log entries. That takes several commands: `from` is 0 in the first,
    /// and then the position that the previous reply has named.
    case resynchronise(towards: PartitionRange, from: UInt64)
    /// A command together with what the node has read for it from other membership groups.
    case informed(MembershipCommand, CallContext)
    /// Changes nothing. The reply names this version of the chat, so the caller waits until the
    /// message group has applied it.
    case awaitChange(FoundChat)
    /// Tells a membership group that an account was erased, or that a deleted chat was purged. Any
    /// group may still have the name, a push token or the title in its log and snapshots. The group
    /// counts these commands, and its replicas take a higher count as the sign to replace those
    /// files.
    case countErasure
    /// These accounts are deleted, so they must no longer count towards the limit of a list, such
    /// as a user's blocks or a chat's bans.
    case makeRoom(in: LimitedList, deleted: [UserID])
    /// A message group has freed these deleted chats. Each membership group drops its records of
    /// them, and packs its accounts' departures from them. It refuses while one of the chats has
    /// changes in the outbox.
    case freeChats([FreedChat])

    /// Whether a node may send the command again when its outcome is unknown.
    var isRepeatable: Bool {
        if case .informed(let command, _) = self { command.isRepeatable } else { true }
    }
}

/// A reply that tells an `AccountCall` how to go on. That type runs one call across the membership
/// groups.
public enum PartitionReply: Hashable, Sendable {
    /// The command is applied. The caller gets the reply once the consequences, the work that it
    /// has started in other groups, are done.
    case after([Consequence], MembershipReply)
    /// Nothing has changed. The call must send the command to another partition.
    case referred(Referral)
    /// Nothing has changed, and the call must start again. What it had read about users of other
    /// groups (`UserFacts`) was incomplete or outdated, or another call has reserved the command's
    /// unique key, such as an external id.
    case again
    /// There is no result yet. This partition has reserved the command's unique key, such as an
    /// external id, and has forwarded the command to the partition that must execute it. That
    /// partition keeps the result for five minutes, and the caller polls for it there.
    case claimed
    /// Nothing has changed. The call creates a group chat only if none has exactly the same
    /// members, and one of these chats, which other membership groups store, may have them. The
    /// call must check these chats, and send the command again.
    case search([ChatID])
}

extension MembershipReply {
    /// The reply without its consequences.
    public var decision: MembershipReply {
        if case .partition(.after(_, let decision)) = self { decision } else { self }
    }

    /// Another reply with the same consequences.
    public func with(decision: MembershipReply) -> MembershipReply {
        guard case .partition(.after(let consequences, _)) = self else { return decision }
        return .partition(.after(consequences, decision))
    }

    public static func referred(to partition: PartitionID) -> MembershipReply {
        .partition(.referred(Referral(to: partition)))
    }
}

extension PartitionCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .receive(let batch): writer.write(tag: 0, batch)
        case .remove(let range, let last):
            writer.write(tag: 1, range.lowerBound, range.upperBound, last)
        case .resynchronise(let range, let position):
            writer.write(tag: 2, range.lowerBound, range.upperBound, position)
        case .informed(let command, let context): writer.write(tag: 3, command, context)
        case .awaitChange(let chat): writer.write(tag: 4, chat)
        case .countErasure: writer.write(tag: 5)
        case .makeRoom(let list, let users): writer.write(tag: 6, list, users)
        case .freeChats(let chats): writer.write(tag: 231, chats)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .receive(try reader.read())
        case 1: self = .remove(try reader.readPartitions(), through: try reader.read())
        case 2: self = .resynchronise(towards: try reader.readPartitions(), from: try reader.read())
        case 3:
            try reader.refuseNesting(of: MembershipCommand.partitionTag)
            self = try reader.readCase(Self.informed)
        case 4: self = .awaitChange(try reader.read())
        case 5: self = .countErasure
        case 6: self = try reader.readCase(Self.makeRoom)
        case 231: self = .freeChats(try reader.readList())
        case let tag: throw reader.unknown("command of partitions", tag: tag)
        }
    }
}

extension PartitionReply: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .after(let consequences, let reply): writer.write(tag: 0, consequences, reply)
        case .referred(let referral): writer.write(tag: 1, referral)
        case .again: writer.write(tag: 2)
        case .claimed: writer.write(tag: 3)
        case .search(let chats): writer.write(tag: 4, chats)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0:
            let consequences: [Consequence] = try reader.readList()
            // The inner reply must not be another `after`, whose tag is 0.
            var ahead = reader
            if try ahead.read(UInt8.self) == MembershipReply.partitionTag {
                try ahead.refuseNesting(of: 0)
            }
            self = .after(consequences, try reader.read())
        case 1: self = .referred(try reader.read())
        case 2: self = .again
        case 3: self = .claimed
        case 4: self = .search(try reader.readList())
        case let tag: throw reader.unknown("reply of partitions", tag: tag)
        }
    }
}

extension ByteReader {
    /// Throws if the next byte is this tag. That keeps a value from containing another of its own
    /// case, whose depth would have no bound.
    func refuseNesting(of tag: UInt8) throws(DecodeFailure) {
        var ahead = self
        try expect(try ahead.read(UInt8.self) != tag, "a nested value")
    }
}
