internal import Base

/// What a group knows of attachments, deleted texts and its earlier flushes.
struct Appendix: Sendable {
    var attachments = AttachmentTable()
    /// Which of the group's messages have attachments.
    var uses = AttachmentUses()
    var erasures = Erasures()
    /// A number for each flush, which its leader has chosen. The stamps tell the group's own
    /// history files from those of a history that a restore has abandoned.
    var stamps = FlushStamps()

    /// The stamps do not count, because a snapshot stores them separately.
    var isEmpty: Bool { attachments.isEmpty && uses.isEmpty && erasures.isEmpty }

    /// Roughly its size in a snapshot.
    var bytesEstimate: Int {
        144 * attachments.records.count + 32 * uses.count + (attachments.bucket?.bytesEstimate ?? 0)
            + 8 * stamps.values.count
    }
}

/// The state of a message group at one log index, as references to its partitions.
///
/// | version | after log index and time | for each partition |
/// | --- | --- | --- |
/// | 1 | | chats with all their entries |
/// | 2 | positions of hooks | the same |
/// | 3 | the last flush; positions of hooks, if any | packed chats; open chats with their entries |
/// | 4 | the same as 3, before the first flush | the same |
///
/// A packed chat, or "row", is a chat's state without its entries. Open chats are those that
/// commands have touched since the last flush. Before the first flush, version 4 is needed if a
/// chat has state that cannot be derived from its entries (`needsRow`).
///
/// A group writes the oldest version that can express its state. If the top bit of the version is
/// set, an `Appendix` stands before the partitions. If the next bit is set, the stamps of the
/// flushes follow it.
struct MessageSnapshot: MachineSnapshot {
    private enum Version: UInt8, ByteCodable {
        case whole = 1, hooks = 2, flushed = 3, rows = 4

        var hasRows: Bool { self == .flushed || self == .rows }
    }

    private static let appendixBit: UInt8 = 0x80
    private static let stampsBit: UInt8 = 0x40

    let applied: AppliedPosition
    /// How far each hook has processed each chat.
    let hooks: HookPositions
    let appendix: Appendix
    let lastFlush: HistoryFlush
    let packedPartitions: [PackedPartition]
    /// The chats of flushes whose history file is not written yet, and which `packedPartitions`
    /// therefore lacks. The snapshot's bytes are the same as if it had them.
    var unwritten: ArraySlice<HeldTable> = []
    /// The open chats of each partition; nil for a snapshot as of a flush, which has none.
    var open: [MessagePartition]?

    /// The oldest version that can express the state. Before the first flush, this must look at all
    /// chats.
    private func version() -> Version {
        if lastFlush.number > 0 { return .flushed }
        if open?.contains(where: { $0.chats.contains(where: \.needsRow) }) == true { return .rows }
        return hooks.isEmpty ? .whole : .hooks
    }

    func encode(into writer: inout ByteWriter) {
        // Slightly more than the final size, so that the buffer seldom has to grow.
        let estimate =
            packedPartitions.reduce(1 << 13) { $0 + $1.bytes.count }
            + (open ?? []).reduce(0) { $0 + $1.encodedBytesEstimate }
        writer.expect(estimate + appendix.bytesEstimate)
        let version = version()
        encodeHeader(as: version, into: &writer)
        for partition in packedPartitions.indices { encode(partition, as: version, into: &writer) }
    }

    /// A hash of the snapshot's bytes. It encodes one partition at a time, to save memory.
    var digest: UInt64 {
        var writer = ByteWriter()
        let version = version()
        encodeHeader(as: version, into: &writer)
        var digest = XXH64.hash(writer.take())
        for partition in packedPartitions.indices {
            encode(partition, as: version, into: &writer)
            digest = XXH64.hash(writer.take(), seed: digest)
        }
        return digest
    }

    private func encodeHeader(as version: Version, into writer: inout ByteWriter) {
        writer.write(
            version.rawValue | (appendix.isEmpty ? 0 : Self.appendixBit)
                | (appendix.stamps.isEmpty ? 0 : Self.stampsBit))
        writer.write(applied.index, applied.time)
        switch version {
        case .whole: break
        case .hooks: writer.write(hooks)
        case .flushed, .rows:
            writer.write(lastFlush)
            writer.write(optional: hooks.isEmpty ? nil : hooks)
        }
        if !appendix.isEmpty {
            appendix.attachments.encode(flushedThrough: lastFlush.number, into: &writer)
            writer.write(appendix.uses, appendix.erasures)
        }
        if !appendix.stamps.isEmpty { writer.writeList(appendix.stamps.values) { $0.write($1) } }
    }

    /// Writes the chats in order of their ids, so that equal states give equal bytes.
    private func encode(_ partition: Int, as version: Version, into writer: inout ByteWriter) {
        // Most partitions of a small group are empty.
        if open?[partition].chats.isEmpty ?? true, unwritten.isEmpty {
            guard version.hasRows else { return writer.write(UInt32(0)) }
            writer.writeVarint(count: packedPartitions[partition].bytes.count)
            writer.writeRaw(packedPartitions[partition].bytes)
            return writer.writeVarint(count: 0)
        }
        let chats = open?[partition] ?? MessagePartition()
        guard version.hasRows else {
            return writer.writeList(chats.sortedSlots) { chats.chats[$1].encode(into: &$0) }
        }
        let packed = unwritten.reduce(packedPartitions[partition]) {
            $0.updated(with: $1, as: partition)
        }
        writer.writeVarint(count: packed.bytes.count)
        writer.writeRaw(packed.bytes)
        writer.writeVarint(count: chats.chats.count)
        for slot in chats.sortedSlots { chats.chats[slot].encodeOpen(into: &writer) }
    }
}

extension MessageSnapshot {
    /// - Parameter visit: is called once with the newest state of each chat.
    init(decoding bytes: Bytes, visit: (ChatState) -> Void) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        let number = try reader.read(UInt8.self)
        guard let version = Version(rawValue: number & ~(Self.appendixBit | Self.stampsBit)) else {
            throw .invalid(what: "snapshot format \(number)", offset: reader.offset)
        }
        applied = AppliedPosition(index: try reader.read(), time: try reader.read())
        lastFlush = version.hasRows ? try reader.read() : .none
        try reader.expect(
            (lastFlush.number > 0) == (version == .flushed), "a snapshot without a flush")
        switch version {
        case .whole: hooks = HookPositions()
        case .hooks: hooks = try reader.read()
        case .flushed, .rows: hooks = try reader.readOptional() ?? HookPositions()
        }
        var appendix =
            number & Self.appendixBit == 0
            ? Appendix()
            : Appendix(
                attachments: try AttachmentTable(flushedThrough: lastFlush.number, from: &reader),
                uses: try reader.read(), erasures: try reader.read())
        if number & Self.stampsBit != 0 {
            let values = try reader.readList { (reader) throws(DecodeFailure) in
                try reader.read(UInt64.self)
            }
            try reader.expect(
                values.last == lastFlush.stamp && values.count <= lastFlush.number,
                "the stamps of \(lastFlush.number) flushes")
            appendix.stamps = FlushStamps(values, through: lastFlush.number)
        }
        self.appendix = appendix
        var (packedPartitions, open) = ([PackedPartition](), [MessagePartition]())
        for id in (0..<Limits.partitionsCount).map(PartitionID.init(rawValue:)) {
            let hasRows = version.hasRows
            let rows = hasRows ? try reader.readRaw(try reader.readVarintCount()) : Bytes()
            let count = hasRows ? try reader.readVarintCount() : Int(try reader.read(UInt32.self))
            var partition = MessagePartition()
            for _ in 0..<count {
                let chat = hasRows ? try ChatState(open: &reader) : try ChatState(from: &reader)
                try reader.expect(PartitionID.of(chat: chat.chat) == id, "\(chat.chat) in \(id)")
                try reader.expect(
                    partition.chats.last.map { $0.chat < chat.chat } ?? true,
                    "order of chats in \(id)")
                visit(chat)
                partition.insert(chat)
            }
            open.append(partition)
            packedPartitions.append(
                try PackedPartition(rows, of: id) {
                    if partition.slot(of: $0.chat) == nil { visit($0) }
                })
        }
        (self.packedPartitions, self.open) = (packedPartitions, open)
        try reader.expectEnd()
    }
}
