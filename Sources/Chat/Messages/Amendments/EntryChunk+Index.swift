internal import Base
internal import ChatTypes
internal import MessageWire

/// An item of a chat's index of amendments, as a history file stores it: a node of the
/// `AmendmentTree`, or a bundle of copies of a thread's replies (`ReplyCopies`). Its place is its
/// level in the tree, and the number of the last amendment below it.
struct IndexItem {
    let place: NodePlace
    var bytes: Bytes

    /// - Parameter first: the first amendment number of the item's chunk.
    fileprivate func encode(from first: UInt64, into writer: inout ByteWriter) {
        writer.writeVarint(place.number &- first)
        writer.writeVarint(count: place.level)
        writer.writeVarint(count: bytes.count)
        writer.writeRaw(bytes)
    }
}

/// The bytes of a chat's index of amendments (edits, deletions, reactions and pins) on disk.
///
/// The index finds the amendments of each message. History files store it in chunks, as if it were
/// the log of another chat. The chat's amendments are numbered from 1, and these numbers take the
/// place of `seq`. So merges, transfers and repairs need no special code for the index. A chunk has
/// either records, one for each amendment from before format 3, or nodes of the `AmendmentTree`:
///
///     records  the lowest target, then for each record: its seq minus the previous record's,
///              user, amendment, whether it has data
///     nodes    0, then for each node: its number minus the chunk's first, level, length, bytes
extension EntryChunk {
    private static let recordsMaximum = 256
    /// A chunk of nodes ends once it reaches this size, but never between two nodes with the same
    /// number.
    private static let nodeBytesMaximum = 2 << 10

    /// The index of the amendments in `log`: records of those before format 3, then nodes.
    static func index(of chat: ChatID, in log: borrowing EntryLog) -> [EntryChunk] {
        let (base, recorded) = (log.base.amendments, log.end.amendments.recordedCount)
        var (chunks, first) = ([EntryChunk](), base.count + 1)
        func add(through last: UInt64, _ bytes: Bytes) {
            chunks.append(
                EntryChunk(
                    chat: chat.amendmentIndex, first: SequenceNumber(first),
                    count: Int(last - first) + 1, previousFlush: base.flush, bytes: bytes))
            first = last + 1
        }
        while first <= recorded {
            let last = min(recorded, first + UInt64(recordsMaximum) - 1)
            let range = Int(first - base.count) - 1..<Int(last - base.count)
            add(through: last, pack(log.amendments[range]))
        }
        var nodes = items(in: copy log)[...]
        while !nodes.isEmpty {
            let (last, bytes) = pack(&nodes, from: first)
            add(through: last, bytes)
        }
        return chunks
    }

    /// Ascending by place.
    private static func items(in log: EntryLog) -> [IndexItem] {
        var items: [IndexItem] = []
        for (place, node) in log.tree?.loadedNodes ?? [] {
            var content = ByteWriter()
            node.encode(at: place.level, into: &content)
            items.append(IndexItem(place: place, bytes: content.take()))
            if let thread = node.summary?.thread {
                items += ReplyCopies.bundles(of: thread, in: log)
            }
        }
        return items.sorted { $0.place < $1.place }
    }

    private static func pack(_ records: [AmendmentRecord]) -> Bytes {
        var writer = ByteWriter(reserving: 16 * records.count)
        writer.writeVarint(records.lazy.map(\.amendment.target.rawValue).min() ?? 0)
        var previous: UInt64 = 0
        for record in records {
            writer.writeVarint(record.seq.rawValue - previous)
            writer.writeVarint(record.user.rawValue)
            writer.write(record.amendment)
            writer.write(record.hasData)
            previous = record.seq.rawValue
        }
        return writer.take()
    }

    /// Removes enough nodes for one chunk from the front of `nodes`. Returns their bytes, and the
    /// number of the last node.
    private static func pack(
        _ nodes: inout ArraySlice<IndexItem>, from first: UInt64
    ) -> (last: UInt64, bytes: Bytes) {
        var (writer, last) = (ByteWriter(), first)
        writer.writeVarint(0)
        while let item = nodes.first, writer.count < nodeBytesMaximum || item.place.number == last {
            item.encode(from: first, into: &writer)
            last = item.place.number
            nodes.removeFirst()
        }
        return (last, writer.take())
    }

    /// The chunk's records; none if they all refer to messages after `highest`.
    func records(forTargetsUpTo highest: SequenceNumber) throws(DecodeFailure) -> [AmendmentRecord]
    {
        var reader = ByteReader(bytes)
        let lowest = try reader.readVarint()
        try reader.expect(lowest > 0, "nodes instead of records")
        guard lowest <= highest.rawValue else { return [] }
        var (records, seq) = ([AmendmentRecord](), UInt64(0))
        for _ in 0..<count {
            seq &+= try reader.readVarint()
            records.append(
                AmendmentRecord(
                    seq: SequenceNumber(seq), user: UserID(try reader.readVarint()),
                    amendment: try reader.read(), hasData: try reader.readBool()))
        }
        try reader.expectEnd()
        return records
    }

    /// The bytes of one item; nil if the chunk lacks it.
    func item(at place: NodePlace) throws(DecodeFailure) -> Bytes? {
        var reader = ByteReader(bytes)
        try reader.expect(try reader.readVarint() == 0, "records instead of nodes")
        while !reader.isAtEnd {
            let item = try readItem(from: &reader)
            if item.place == place { return item.bytes }
        }
        return nil
    }

    /// The same index without the copies of those thread replies for which `isGone` is true.
    func removingCopies(where isGone: (ChatEntry) -> Bool) throws(DecodeFailure) -> EntryChunk {
        var (reader, writer) = (ByteReader(bytes), ByteWriter(reserving: bytes.count))
        guard try reader.readVarint() == 0 else { return self }
        writer.writeVarint(0)
        while !reader.isAtEnd {
            var item = try readItem(from: &reader)
            if item.place.level == ReplyCopies.level {
                item.bytes = try ReplyCopies.bundle(item.bytes, without: isGone)
            }
            item.encode(from: first.rawValue, into: &writer)
        }
        return EntryChunk(
            chat: chat, first: first, count: count, previousFlush: previousFlush,
            bytes: writer.take()
        )
    }

    /// An empty chunk for the same positions, without records, nodes or copies. Only a deleted chat
    /// has such an index, and nothing reads it.
    var withoutIndexItems: EntryChunk {
        EntryChunk(
            chat: chat, first: first, count: count, previousFlush: previousFlush, bytes: Bytes([0]))
    }

    private func readItem(from reader: inout ByteReader) throws(DecodeFailure) -> IndexItem {
        let place = NodePlace(
            number: first.rawValue &+ (try reader.readVarint()),
            level: Int(try reader.readVarint(upTo: UInt64(ReplyCopies.level))))
        return IndexItem(place: place, bytes: try reader.readRaw(try reader.readVarintCount()))
    }
}
