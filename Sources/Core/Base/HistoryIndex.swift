// The interface between a state machine and the search indexes of its history files.

/// A word as a number. Words with the same prefix have neighbouring keys, and an index may keep
/// only the highest bits.
public typealias IndexKey = UInt64

/// Finds the words in chunks.
public protocol ChunkIndexer: Sendable {
    /// Indexers of one version give the same keys. An index of another version is built anew.
    var version: UInt32 { get }

    /// Calls `visit` once with the keys of all messages, and once for each edit with the position
    /// of its message. It is not called for a chunk that holds no entries.
    mutating func readKeys(
        in chunk: EntryChunk, _ visit: ([IndexKey], _ edited: SequenceNumber?) -> Void
    ) throws(DecodeFailure)
}

/// Asks which flushed entries of some chats may have all words of a search.
public struct IndexQuestion: Sendable {
    /// The keys that each word can have; 1 to 128 words.
    public let words: [ClosedRange<IndexKey>]
    /// Ascending.
    public let chats: [ChatID]
    /// The number of the last flush whose entries are searched.
    public let lastFlush: UInt64

    public init(words: [ClosedRange<IndexKey>], chats: [ChatID], lastFlush: UInt64) {
        self.words = words
        self.chats = chats
        self.lastFlush = lastFlush
    }
}

/// For each chat of an `IndexQuestion`, ranges of positions that include every entry with the
/// words. The ranges may include other entries, have no order, and may overlap or reach past the
/// chat's end.
///
/// A message that may have the words only through an edit has a range of its own, unless no index
/// covers it. The range of the entries that no index covers begins at 1.
public typealias IndexAnswer = [[Range<UInt64>]]
