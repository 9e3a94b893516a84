public import Base

/// Work that a command has started and that finishes later. The caller waits for it.
public enum Consequence: Hashable, Sendable {
    /// The cross-partition commands with these numbers between two partitions, and all further work
    /// that they cause.
    case crossPartitionCommands(from: PartitionID, to: PartitionID, first: UInt64, last: UInt64)
    /// A change in the outbox, which the chat's message group must apply.
    case change(ChatID, version: UInt64)

    /// The partition that knows whether the consequence is done.
    public var partition: PartitionID {
        switch self {
        case .crossPartitionCommands(_, let receiver, _, _): receiver
        case .change(let chat, _): .inAccounts(chat)
        }
    }
}

extension Consequence: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .crossPartitionCommands(let sender, let receiver, let first, let last):
            writer.write(tag: 0, sender, receiver, first, last)
        case .change(let chat, let version): writer.write(tag: 1, chat, version)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0:
            self = .crossPartitionCommands(
                from: try reader.readPartition(), to: try reader.readPartition(),
                first: try reader.read(), last: try reader.read())
        case 1: self = try reader.readCase(Self.change)
        case let tag: throw reader.unknown("consequence", tag: tag)
        }
    }
}
