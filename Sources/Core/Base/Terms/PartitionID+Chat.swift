extension PartitionID {
    /// All partitions, ascending.
    public static let everyPartition = (0..<Limits.partitionsCount).map { PartitionID($0) }

    /// Returns the partition of `chat`, which never changes: XXH64 of the id's eight little-endian
    /// bytes, seed 0, modulo `Limits.partitionsCount`.
    public static func of(chat: ChatID) -> PartitionID {
        PartitionID(UInt16(XXH64.hash(chat.rawValue) % UInt64(Limits.partitionsCount)))
    }
}

extension ChatID {
    private static let indexBit: UInt64 = 1 << 63

    /// The id under which history files store the chat's index of edits, deletions, reactions and
    /// pins. Chats are numbered from 1, so no real chat has this id.
    public var amendmentIndex: ChatID { ChatID(rawValue | Self.indexBit) }

    /// The chat to which this id from a history file belongs: the inverse of `amendmentIndex`.
    public var storedChat: ChatID { ChatID(rawValue & ~Self.indexBit) }
}
