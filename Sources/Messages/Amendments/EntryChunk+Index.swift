internal import Base
internal import ChatTypes

/// The bytes of a sealed index. Runs store it like the entries of a further chat, with the numbers
/// of the amendments as positions, so merges, transfers and repairs know nothing of it.
///
///     records  the lowest target, and for each: entries since the record before, user,
///              amendment, whether it has data
///     nodes    0, and for each: its number less the chunk's first, level, length, bytes
extension EntryChunk {
    private static let recordsMaximum = 256
    /// A chunk of nodes ends with the number that reaches this size.
    private static let nodeBytesMaximum = 2 << 10

    /// The index of the amendments in `log`: records of those before format 3, then nodes.
    static func index(of chat: ChatID, in log: borrowing EntryLog) -> [EntryChunk] {
        let (base, recorded) = (log.base.amendments, log.end.amendments.recordedCount)
        var (chunks, first) = ([EntryChunk](), base.count + 1)
        func add(through last: UInt64, _ bytes: Bytes) {
            chunks.append(
                EntryChunk(
                    chat: chat.amendmentIndex, first: SequenceNumber(first),
                    count: Int(last - first) + 1, previousSeal: base.seal, bytes: bytes))
            first = last + 1
        }
        while first <= recorded {
            let last = min(recorded, first + UInt64(recordsMaximum) - 1)
            let range = Int(first - base.count) - 1..<Int(last - base.count)
            add(through: last, pack(log.amendments[range]))
        }
        var nodes = (log.tree?.loadedNodes ?? [])[...]
        while !nodes.isEmpty {
            let (last, bytes) = pack(&nodes, from: first)
            add(through: last, bytes)
        }
        return chunks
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

    /// Takes the nodes of one chunk. Returns also the number of the last.
    private static func pack(
        _ nodes: inout ArraySlice<(place: NodePlace, node: AmendmentTree)>, from first: UInt64
    ) -> (last: UInt64, bytes: Bytes) {
        var (writer, last) = (ByteWriter(), first)
        writer.writeVarint(0)
        while let (place, node) = nodes.first,
            writer.count < nodeBytesMaximum || place.number == last
        {
            var content = ByteWriter()
            node.encode(at: place.level, into: &content)
            writer.writeVarint(place.number - first)
            writer.writeVarint(count: place.level)
            writer.writeVarint(count: content.count)
            writer.writeRaw(content.take())
            last = place.number
            nodes.removeFirst()
        }
        return (last, writer.take())
    }

    /// Its records; none if all refer to messages after `highest`.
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

    /// Decodes no other node.
    func node(at place: NodePlace) throws(DecodeFailure) -> AmendmentTree {
        var reader = ByteReader(bytes)
        try reader.expect(try reader.readVarint() == 0, "records instead of nodes")
        while true {
            let number = first.rawValue &+ (try reader.readVarint())
            let (level, length) = (try reader.readVarint(), try reader.readVarintCount())
            if number == place.number, level == place.level {
                return try AmendmentTree(at: place, from: &reader)
            }
            try reader.skip(length)
        }
    }
}
