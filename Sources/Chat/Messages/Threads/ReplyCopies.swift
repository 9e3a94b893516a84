internal import Base
internal import MessageWire

/// Copies of a thread's short replies, stored side by side in history files. They are a part of the
/// chat's index of edits, reactions and threads (`AmendmentTree`). A bundle has the copies of
/// consecutive replies from one flush.
///
/// The replies of a thread can lie far apart in the chat's log, and then each would cost a read
/// from disk. Copies only save these reads. If a reply has no copy, a reader takes it from the
/// chat's log. So a purge simply drops the copies of all entries that it changes.
enum ReplyCopies {
    /// The index stores a bundle of copies like a tree node of this level. No real node has that
    /// level.
    static let level = AmendmentTree.rootLevel + 1
    /// Larger replies get no copy.
    private static let entryBytesMaximum = 1 << 10

    /// The bundles of the thread's replies in `log`.
    static func bundles(of thread: MessageThread, in log: EntryLog) -> [IndexItem] {
        var bundles = SortedMap<UInt64, [EncodedEntry]>()
        for reply in thread.replies(after: log.base.head) {
            let entry = log.encoded(at: reply.seq)
            if entry.bytesCount <= entryBytesMaximum {
                bundles[reply.bundle, default: []].append(entry)
            }
        }
        return bundles.map {
            IndexItem(place: NodePlace(number: $0, level: level), bytes: pack($1))
        }
    }

    /// The bundle without some entries.
    static func bundle(_ bytes: Bytes, without isGone: (ChatEntry) -> Bool) throws(DecodeFailure)
        -> Bytes
    {
        pack(try unpack(bytes).filter { !isGone($0.decoded) })
    }

    private static func pack(_ entries: [EncodedEntry]) -> Bytes {
        var writer = ByteWriter()
        writer.write(list: entries)
        return writer.take()
    }

    /// Ascending.
    static func unpack(_ bundle: Bytes) throws(DecodeFailure) -> [EncodedEntry] {
        var reader = ByteReader(bundle)
        return try reader.readList()
    }
}
