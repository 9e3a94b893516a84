public import Base

/// Asks for the message that a user reports. The answer can have what no user may read, so it is
/// only for the operator.
public struct WantedReport: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    /// A member, or a former one.
    public var user: UserID
    /// The `seq` of the reported message, or of one of its edits.
    public var seq: SequenceNumber
    /// Whether the chat is a chat request to the user. For messages that the user got without
    /// having accepted the chat, the answer also has deleted, expired and replaced texts, unless
    /// their purge has begun.
    public var isRequest: Bool

    public init(chat: ChatID, user: UserID, seq: SequenceNumber, isRequest: Bool) {
        self.chat = chat
        self.user = user
        self.seq = seq
        self.isRequest = isRequest
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user, seq, isRequest) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, user, seq, isRequest) }
}

/// The answer to a `WantedReport`.
public struct ReportedEntry: Hashable, Sendable, ByteCodable {
    /// The most `earlierTexts`, and the most Unicode scalars in each. These two limits keep a
    /// report within its size, even if JSON takes 6 bytes for each character.
    public static let earlierTextsMaximum = 6
    public static let earlierScalarsMaximum = 1_024

    /// The message with its newest text.
    public var entry: ChatEntry
    /// Whether `entry` shows a text that was deleted or has expired, but is still on the disks.
    public var isRecovered = false
    /// The starts of texts that edits have replaced, the oldest first.
    public var earlierTexts: [Bytes] = []

    public init(_ entry: ChatEntry) { self.entry = entry }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (entry, isRecovered) = try reader.readFields()
        earlierTexts = try reader.readList { (reader) throws(DecodeFailure) in
            try reader.readCounted()
        }
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(entry, isRecovered)
        writer.writeList(earlierTexts) { $0.writeCounted($1) }
    }
}
