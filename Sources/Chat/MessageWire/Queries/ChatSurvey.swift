public import Base
public import ChatTypes

/// Asks a message group for a digest of each chat's members and settings, to compare them with the
/// membership group's after a recovery or a restore.
public enum ChatSurvey: Hashable, Sendable {
    /// A page of all chats, by partition and id. Nil asks for the first page.
    case all(after: ChatID?)
    /// Asks which of these chats the group lacks.
    case missing(among: [ChatID])

    /// The most chats in one answer.
    public static let chatsMaximum = 256
    /// A page ends as soon as its chats have this many members in total.
    public static let membersMaximum = 20_000
}

/// The answer to a `ChatSurvey`. An empty page is the last one.
public struct SurveyedChats: Hashable, Sendable {
    /// The message group's timeline. Nil until it has one: version 1 of the rules has no timelines.
    public var timeline: Timeline?
    public var chats: [ChatDigest]

    public init(timeline: Timeline?, chats: [ChatDigest]) {
        self.timeline = timeline
        self.chats = chats
    }
}

extension ChatSurvey: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .all(let last): writer.write(tag: 0, last)
        case .missing(let chats): writer.write(tag: 1, chats)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .all(after: try reader.readOptional())
        case 1: self = .missing(among: try reader.readList())
        case let tag: throw reader.unknown("survey of chats", tag: tag)
        }
    }
}

extension SurveyedChats: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(timeline, chats) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (timeline, chats) = try reader.readFields()
    }
}
