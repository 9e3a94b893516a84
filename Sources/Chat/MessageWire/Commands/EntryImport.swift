public import Base
public import ChatTypes

/// Entries from another system, with their own times and authors.
public struct EntryImport: Hashable, Sendable {
    public var chat: ChatID
    /// A dry run changes nothing. It gives the same reply as a real import, but does not stop at a
    /// refused entry.
    public var isDryRun: Bool
    /// The oldest first.
    public var entries: [ImportedEntry]
    /// Authors who need not be members. `MessageCommand` encodes this field, because it gives an
    /// import with such authors another command tag.
    public var formerMembers: [UserID] = []

    public init(chat: ChatID, isDryRun: Bool, entries: [ImportedEntry]) {
        self.chat = chat
        self.isDryRun = isDryRun
        self.entries = entries
    }

    public var hasThreads: Bool { entries.contains { $0.extras.thread != nil } }
}

/// A message, a reaction or a pin.
public struct ImportedEntry: Hashable, Sendable {
    /// Its id in the other system.
    public var source: Bytes
    public var time: WallTime
    public var from: UserID
    public var body: MessageBody
    /// What makes the entry a reaction, a pin or a reply in a thread, and other rare fields.
    public var extras: MessageExtras

    public init(
        source: Bytes, time: WallTime, from: UserID, body: MessageBody,
        extras: MessageExtras = MessageExtras()
    ) {
        self.source = source
        self.time = time
        self.from = from
        self.body = body
        self.extras = extras
    }
}

/// What became of one entry.
public enum ImportResult: Hashable, Sendable {
    /// The entry is in the chat, from this import or an earlier one.
    case stored(SequenceNumber)
    case refused(MessageRefusal)
}

extension ChatEntry {
    public var isImported: Bool {
        details.contains { if case .source = $0 { true } else { false } }
    }
}

extension EntryImport: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(chat, isDryRun, entries) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, isDryRun, entries) = try reader.readFields()
    }
}

extension ImportedEntry: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(source, time, from, body, extras)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (source, time, from, body, extras) = try reader.readFields()
    }
}

extension ImportResult: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .stored(let seq): writer.write(tag: 0, seq)
        case .refused(let refusal): writer.write(tag: 1, refusal)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self = try reader.readBool() ? .refused(try reader.read()) : .stored(try reader.read())
    }
}
