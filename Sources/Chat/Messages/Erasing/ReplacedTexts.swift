internal import Base
internal import MessageWire

/// The newest edits of each message that was edited since format 3. A purge removes the texts that
/// these edits have replaced.
///
/// Each flush adds about 12 bytes for each message that was edited since the previous flush,
/// however often it was edited.
struct ReplacedTexts: Sendable {
    /// By the number of a flush, a record for each message that was edited since the flush before:
    /// its chat, its `seq` and its `AmendedState`, which names the newest edit of each field.
    private(set) var flushed = SortedMap<UInt64, Bytes>()
    /// The messages that were edited since the last flush.
    private var open = BucketedMap<ChatID, SortedMap<SequenceNumber, AmendedState>>()

    init() {}

    var isEmpty: Bool { flushed.isEmpty && open.isEmpty }

    mutating func record(_ state: AmendedState, of seq: SequenceNumber, in chat: ChatID) {
        if open[chat] == nil { open[chat] = SortedMap() }
        open.update(chat) { $0[seq] = state }
    }

    /// Whether the message was edited after the flush with this number.
    func hasRecord(of seq: SequenceNumber, in chat: ChatID, after flush: UInt64)
        throws(DecodeFailure)
        -> Bool
    {
        var isFound = open[chat]?[seq] != nil
        for (number, records) in flushed where number > flush && !isFound {
            try Self.visit(records) { edited, message, _ in
                if edited == chat, message == seq { isFound = true }
            }
        }
        return isFound
    }

    mutating func flush(_ number: UInt64) {
        guard !open.isEmpty else { return }
        flushed[number] = openRecords.detached()
        open = BucketedMap()
    }

    /// The records of the chats in these partitions, for a successor in a split.
    func keeping(_ partitions: PartitionRange) throws(DecodeFailure) -> ReplacedTexts {
        var kept = ReplacedTexts()
        func keep(_ chat: ChatID, _ seq: SequenceNumber, _ state: AmendedState) {
            if partitions.contains(.of(chat: chat)) { kept.record(state, of: seq, in: chat) }
        }
        for (number, records) in flushed {
            try Self.visit(records, keep)
            kept.flush(number)
        }
        try Self.visit(openRecords, keep)
        return kept
    }

    private var openRecords: Bytes {
        var writer = ByteWriter()
        open.visitAll { chat, messages in
            for (seq, state) in messages {
                writer.writeVarint(chat.rawValue)
                writer.writeVarint(seq.rawValue)
                writer.write(state)
            }
        }
        return writer.take()
    }

    static func visit(
        _ records: Bytes, _ body: (ChatID, SequenceNumber, AmendedState) -> Void
    ) throws(DecodeFailure) {
        var reader = ByteReader(records)
        while !reader.isAtEnd {
            let chat = ChatID(try reader.readVarint())
            body(chat, SequenceNumber(try reader.readVarint()), try reader.read())
        }
    }
}

extension ReplacedTexts: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeList(Array(flushed)) { $0.write($1.key, $1.value) }
        writer.writeCounted(openRecords)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init()
        for _ in 0..<(try reader.read(UInt32.self)) {
            let (flush, bytes): (UInt64, Bytes) = (try reader.read(), try reader.readCounted())
            flushed[flush] = bytes.detached()
        }
        try Self.visit(try reader.readCounted()) { record($2, of: $1, in: $0) }
    }
}

extension ChatEntry {
    /// A copy of a message or an edit without the content that later edits have replaced; nil if
    /// they have replaced nothing. The copy keeps the hash of the original content, so that the
    /// chain (`EntryDigest`) stays the same.
    func withoutContent(replacedIn state: AmendedState) -> ChatEntry? {
        func isReplaced(by edit: SequenceNumber?) -> Bool { seq < edit ?? .zero }
        guard isReplaced(by: state.edit) else { return nil }
        var rest = self
        rest.keepBodyHash()
        rest.body?.text = Bytes()
        rest.details.removeAll { if case .ciphertext = $0 { true } else { false } }
        if isReplaced(by: state.mentionsEdit) { rest.body?.mentions = [] }
        if isReplaced(by: state.attachmentsEdit) { rest.body?.attachments = [] }
        if isReplaced(by: state.dataEdit) {
            rest.details.removeAll { if case .data = $0 { true } else { false } }
        }
        return rest
    }
}
