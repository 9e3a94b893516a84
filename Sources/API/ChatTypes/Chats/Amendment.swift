public import Base

/// An edit, a deletion, a reaction or a pin: an entry that refers to an earlier message, its
/// target.
public struct Amendment: Hashable, Sendable {
    public enum Action: Hashable, Sendable {
        case edit
        case delete
        /// Adds a reaction if `isOn`, and otherwise removes it. `emoji` is UTF-8.
        case react(emoji: Bytes, isOn: Bool)
        case pin(isOn: Bool)
    }

    public static let emojiBytes = 1...64
    /// The most reactions of one user on one message.
    public static let reactionsMaximum = 20
    /// The most pinned messages in one chat.
    public static let pinsMaximum = 100

    public var target: SequenceNumber
    public var action: Action

    public init(_ action: Action, of target: SequenceNumber) {
        self.target = target
        self.action = action
    }
}

extension Amendment: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeVarint(target.rawValue)
        switch action {
        case .edit: writer.write(tag: 0)
        case .delete: writer.write(tag: 1)
        case .react(let emoji, let isOn):
            writer.write(UInt8(isOn ? 3 : 2))
            writer.writeVarint(count: emoji.count)
            writer.writeRaw(emoji)
        case .pin(let isOn): writer.write(UInt8(isOn ? 5 : 4))
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        target = SequenceNumber(try reader.readVarint())
        switch try reader.read(UInt8.self) {
        case 0: action = .edit
        case 1: action = .delete
        case let tag where tag == 2 || tag == 3:
            let emoji = try reader.readRaw(try reader.readVarintCount())
            try reader.expect(Self.emojiBytes.contains(emoji.count), "an emoji")
            action = .react(emoji: emoji, isOn: tag == 3)
        case let tag where tag == 4 || tag == 5: action = .pin(isOn: tag == 5)
        case let tag: throw reader.unknown("amendment", tag: tag)
        }
    }
}

/// The users who have set one emoji on a message.
public struct Reaction: Hashable, Sendable {
    /// UTF-8.
    public var emoji: Bytes
    public var count: UInt64
    /// Some of the users. If the user who has fetched the message is among them, that user comes
    /// first.
    public var users: [UserID]

    public init(emoji: Bytes, count: UInt64, users: [UserID]) {
        self.emoji = emoji
        self.count = count
        self.users = users
    }
}

extension Reaction: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(emoji, count, users) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (emoji, count, users) = try reader.readFields()
    }
}
