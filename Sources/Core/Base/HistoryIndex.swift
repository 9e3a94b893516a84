// The interface between a state machine and the search indexes of its history files.
//
// A history file consists of chunks, each with consecutive entries of one chat. Its index tells
// which entries may contain a word, so that a search need not read the others. A position is the
// `seq` of an entry.

/// A word as a number. Words with the same prefix have neighbouring keys, and an index may keep
/// only the highest bits.
public typealias IndexKey = UInt64

/// Finds the words in chunks.
public protocol ChunkIndexer: Sendable {
    /// Indexers of one version give the same keys. An index of another version is built anew.
    var version: UInt32 { get }

    /// Calls `visit` once with the keys of the words in all messages of the chunk. For each edit,
    /// it also calls `visit` with the keys of the new text and the position of the edited message.
    /// It never calls `visit` for a chunk that holds a chat's internal data instead of entries.
    mutating func readKeys(
        in chunk: EntryChunk, _ visit: ([IndexKey], _ edited: SequenceNumber?) -> Void
    ) throws(DecodeFailure)
}

/// Asks which flushed entries of some chats may have all words of a search.
public struct IndexQuestion: Sendable {
    /// The keys that each word can have; 1 to 128 words.
    public let words: [ClosedRange<IndexKey>]
    /// The chats to search, in ascending order.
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
/// If the words may be in an edit, the edited message gets a range of its own. A chat's oldest
/// entries may have no index. They get one range that begins at 1, and a message among them gets no
/// range of its own if it was edited.
public typealias IndexAnswer = [[Range<UInt64>]]
