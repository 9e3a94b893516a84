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

    /// The id under which runs store the chat's index of amendments. Chats are numbered from 1, so
    /// none has it.
    public var amendmentIndex: ChatID { ChatID(rawValue | Self.indexBit) }

    /// The chat whose entries or index runs store under this id.
    public var storedChat: ChatID { ChatID(rawValue & ~Self.indexBit) }
}
