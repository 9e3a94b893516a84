public import Base
public import ChatTypes

/// Asks for the messages that a user may read and that contain some words, the newest first.
public struct Search: Hashable, Sendable, ByteCodable {
    public var user: UserID
    /// UTF-8.
    public var words: Bytes
    /// Nil for all chats.
    public var chat: ChatID?
    /// Nil for the first page. For each later page, it is the previous page's `reached`.
    public var before: EntryPlace?
    public var limit: UInt16
    /// The search leaves out what the user has cleared in these chats. Ascending. `MessageQuery`
    /// encodes it, under a tag that needs `Feature.clearedInSearch`.
    public var cleared: [ClearedChat] = []

    public init(user: UserID, words: Bytes, chat: ChatID?, before: EntryPlace?, limit: UInt16) {
        self.user = user
        self.words = words
        self.chat = chat
        self.before = before
        self.limit = limit
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, words, chat, before, limit) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(user, words, chat, before, limit)
    }

    /// The limits of `words`.
    public static let bytesMaximum = 256
    public static let wordsMaximum = 8
}

/// Orders the entries of all chats by their times.
public struct EntryPlace: Hashable, Comparable, Sendable, ByteCodable {
    public var time: WallTime
    public var chat: ChatID
    public var seq: SequenceNumber

    public init(time: WallTime, chat: ChatID, seq: SequenceNumber) {
        self.time = time
        self.chat = chat
        self.seq = seq
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (time, chat, seq) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(time, chat, seq) }

    public static func < (left: Self, right: Self) -> Bool {
        (left.time, left.chat, left.seq) < (right.time, right.chat, right.seq)
    }
}

/// An entry with its chat.
public struct FoundEntry: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var entry: ChatEntry

    public init(chat: ChatID, entry: ChatEntry) {
        self.chat = chat
        self.entry = entry
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, entry) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, entry) }

    public var place: EntryPlace { EntryPlace(time: entry.time, chat: chat, seq: entry.seq) }
}

/// The answer to a `Search`.
public struct SearchPage: Hashable, Sendable, ByteCodable {
    /// The newest first.
    public var hits: [FoundEntry]
    /// The oldest entry that was looked at; nil if none is left.
    public var reached: EntryPlace?

    public init(hits: [FoundEntry], reached: EntryPlace?) {
        self.hits = hits
        self.reached = reached
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (hits, reached) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(hits, reached) }

    /// Merges the pages of two message groups. It keeps only the hits down to the point that both
    /// groups have searched, so that the next page misses none.
    public func merged(with other: SearchPage) -> SearchPage {
        if other.hits.isEmpty, other.reached == nil { return self }
        if hits.isEmpty, reached == nil { return other }
        let end = [reached, other.reached].compactMap { $0 }.max()
        // Sorts the places instead of the entries, which are costly to move.
        let places = hits.map { $0.place } + other.hits.map { $0.place }
        let order = places.indices.filter { places[$0] >= end ?? places[$0] }
            .sorted { places[$1] < places[$0] }
        return SearchPage(
            hits: order.map { $0 < hits.count ? hits[$0] : other.hits[$0 - hits.count] },
            reached: end)
    }
}
