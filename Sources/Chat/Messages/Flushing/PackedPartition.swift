internal import Base

/// The chats of one partition as of a flush, without their entries. Each chat is packed into bytes,
/// its "row", and the rows ascend by chat. The value never changes.
struct PackedPartition: Sendable {
    /// Chats with more members are also kept unpacked, because unpacking them for each query would
    /// take a good part of an iteration of the event loop.
    private static let packedMembersMaximum = 256

    private(set) var bytes = Bytes()
    /// The offset of each row in `bytes`.
    private var starts: [UInt32] = []
    /// Unpacked copies of the chats with more than `packedMembersMaximum` members.
    private var unpacked: SortedMap<ChatID, ChatState> = SortedMap()

    init() {}

    /// Checks each row, and passes its chat to `visit`.
    init(
        _ stored: Bytes, of id: PartitionID, visit: (ChatState) -> Void
    ) throws(DecodeFailure) {
        bytes = stored.detached()
        var reader = ByteReader(bytes)
        var previous: ChatID?
        while !reader.isAtEnd {
            try reader.expect(reader.offset <= UInt32.max, "rows of \(id)")
            starts.append(UInt32(reader.offset))
            let state = try ChatState(row: &reader)
            try reader.expect(
                PartitionID.of(chat: state.chat) == id && previous.map { $0 < state.chat } ?? true,
                "\(state.chat) in \(id)")
            if state.members.count > Self.packedMembersMaximum { unpacked[state.chat] = state }
            previous = state.chat
            visit(state)
        }
    }

    /// The memory of `bytes` and `starts`. The copies in `unpacked` are not counted.
    var bytesCount: Int { bytes.count + 4 * starts.count }

    var ids: [ChatID] { starts.indices.map(chat(at:)) }

    func chat(_ chat: ChatID) -> ChatState? {
        if let state = unpacked[chat] { return state }
        return read(chat) { (row) throws(DecodeFailure) in
            var reader = ByteReader(row)
            return try ChatState(row: &reader)
        }
    }

    /// What the user's unread counts need of the chat. Nil if the user is not a member.
    func summary(of chat: ChatID, for user: UserID) -> ChatState.Summary? {
        if let state = unpacked[chat] { return state.memberIndex(of: user).map(state.summary) }
        return read(chat) { (row) throws(DecodeFailure) in
            try ChatState.summary(for: user, in: row)
        }
    }

    /// The entries that the user may read. Nil if the user is not a member.
    func readableSpan(of chat: ChatID, for user: UserID) -> ChatState.ReadableSpan? {
        if let state = unpacked[chat] {
            return state.memberIndex(of: user).map {
                ChatState.ReadableSpan(
                    first: state.lowestReadable(by: $0), end: state.entries.end,
                    boundary: state.entries.boundary, kind: state.kind)
            }
        }
        return read(chat) { (row) throws(DecodeFailure) in
            try ChatState.readableSpan(for: user, in: row)
        }
    }

    private func read<Value>(
        _ chat: ChatID, _ body: (Bytes) throws(DecodeFailure) -> Value?
    ) -> Value? {
        let row = lowerBound(of: chat, from: 0)
        guard row < starts.count, self.chat(at: row) == chat else { return nil }
        do throws(DecodeFailure) {
            return try body(bytes.slice(start(of: row)..<start(of: row + 1)))
        } catch {
            unreachable("the row of \(chat) does not decode: \(error)")
        }
    }

    /// A copy with new rows for the chats in `changed`, as they are after the flush with this
    /// number.
    func updated(with changed: MessagePartition, by flush: UInt64) -> PackedPartition {
        guard !changed.chats.isEmpty else { return self }
        var packed = PackedPartition()
        packed.unpacked = unpacked
        packed.starts.reserveCapacity(starts.count)
        var writer = ByteWriter(reserving: bytes.count + 128 * changed.chats.count)
        var next = 0
        func copyRows(upTo end: Int) {
            let shift = writer.count - start(of: next)
            for row in next..<end { packed.starts.append(UInt32(start(of: row) + shift)) }
            writer.writeRaw(bytes.slice(start(of: next)..<start(of: end)))
            next = end
        }
        for slot in changed.sortedSlots {
            let state = changed.chats[slot].flushed(by: flush)
            copyRows(upTo: lowerBound(of: state.chat, from: next))
            if next < starts.count, chat(at: next) == state.chat { next += 1 }
            packed.starts.append(UInt32(writer.count))
            state.packRow(into: &writer)
            packed.unpacked[state.chat] =
                state.members.count > Self.packedMembersMaximum ? state : nil
        }
        copyRows(upTo: starts.count)
        packed.bytes = writer.take().detached()
        return packed
    }

    /// A copy without these deleted chats, which must be ascending.
    func removing(_ chats: [ChatID]) -> PackedPartition {
        guard !chats.isEmpty else { return self }
        var packed = PackedPartition()
        packed.unpacked = unpacked
        var kept: [Range<Int>] = []
        var rest: ArraySlice<ChatID> = chats[...]
        for row in starts.indices {
            let id: ChatID = chat(at: row)
            rest = rest.drop { $0 < id }
            if rest.first != id { kept.append(start(of: row)..<start(of: row + 1)) }
        }
        var writer = ByteWriter(reserving: kept.reduce(0) { $0 + $1.count })
        for range in kept {
            packed.starts.append(UInt32(writer.count))
            writer.writeRaw(bytes.slice(range))
        }
        packed.bytes = writer.take().detached()
        return packed
    }

    private func start(of row: Int) -> Int { row < starts.count ? Int(starts[row]) : bytes.count }

    private func chat(at row: Int) -> ChatID {
        bytes.withUnsafeBytes {
            ChatID(
                UInt64(
                    littleEndian: $0.loadUnaligned(
                        fromByteOffset: Int(starts[row]), as: UInt64.self)))
        }
    }

    private func lowerBound(of chat: ChatID, from first: Int) -> Int {
        (first..<starts.count).lowerBound { self.chat(at: $0) < chat }
    }
}
