internal import Base
internal import ChatTypes
internal import MessageWire

/// Shows the entries of one chat as they are at present, for one reader: with their later edits,
/// deletions and reactions (amendments) applied. Stored entries are not changed by these, so all
/// code that shows, counts or passes on a message calls `show`.
///
/// `load` reads from the history files. If an entry cannot be read, the methods throw a
/// `FlushedPlace`, which says where to look for that entry.
struct PresentEntries {
    /// Finds the amendments of a message.
    var amendments: AmendmentCursor
    /// Reads the entries of the edits, which have the new texts.
    private var edits: EntryCursor
    /// The `seq` of the chat's newest amendment. No later entry can have been amended.
    private let lastAmendment: SequenceNumber
    private let reader: UserID?
    /// The first entry that the reader may read.
    private let first: SequenceNumber
    /// Set by a caller that cannot read files. An edit from before format 3 is then shown without
    /// checking whether its message has expired.
    var isMemoryOnly = false
    /// If it is set, the first message of each thread also says how far the reader has read that
    /// thread.
    @OnHeap var follower: ThreadFollower?

    /// - Parameter reader: nil to leave out the reactions, and the summary of a thread's replies.
    /// - Parameter first: the first entry that the reader may read.
    init(
        _ history: ChatHistory, to reader: UserID? = nil,
        from first: SequenceNumber = SequenceNumber(1)
    ) {
        amendments = AmendmentCursor(history)
        edits = EntryCursor(history)
        // A purge empties the index of a deleted chat.
        lastAmendment = history.isDeleted ? .zero : history.end.amendments.last
        self.reader = reader
        self.first = first
    }

    /// The entry in its present state. Without a reader and with `isMemoryOnly`, it reads no file
    /// for an entry that is in memory.
    ///
    /// - Parameter entry: must come from an `EntryCursor`, which withholds erased and expired
    ///   texts.
    mutating func show(_ entry: ChatEntry, _ load: ChunkLoader) throws(FlushedPlace) -> ChatEntry {
        guard entry.seq <= lastAmendment else { return entry }
        var shown = try content(of: entry.kind == .edit ? try withExpiry(entry, load) : entry, load)
        guard entry.kind == .message, reader != nil,
            let thread = try amendments.thread(of: entry.seq, load),
            var replies = thread.shown(in: amendments.history)
        else { return shown }
        replies.state = follower?.state(of: thread, at: entry.seq)
        shown.details.append(.replies(replies))
        return shown
    }

    /// Adds to an edit the time at which its message expires, if it does. An edit from before
    /// format 3 does not store that time, so under a retention its message must be read.
    private mutating func withExpiry(_ edit: ChatEntry, _ load: ChunkLoader) throws(FlushedPlace)
        -> ChatEntry
    {
        var (result, lifetime) = (edit, edit.storedLifetime)
        if lifetime == nil, !edit.isExpired, edits.history.expiry.hasOrHadRetention, !isMemoryOnly {
            let message = try edits.entry(at: edit.message, load)
            if message.isExpired { return edit.expired }
            lifetime = message.storedLifetime
        }
        result.setLifetime(lifetime?.end == nil ? nil : lifetime)
        return result
    }

    /// The entry with its present content and its reactions, as far as the reader may see them.
    private mutating func content(of entry: ChatEntry, _ load: ChunkLoader) throws(FlushedPlace)
        -> ChatEntry
    {
        guard entry.body != nil else { return entry }
        let message = entry.message
        let state = try amendments.state(of: message, after: entry.seq, load)
        if state.isDeleted { return entry.withoutContent }
        // An edit must not reveal the text of a message that the reader may not read.
        if message < first { return entry.withheld }
        var shown = try edited(entry, by: state, load)
        guard entry.kind == .message, let reader else { return shown }
        let reactions = try amendments.reactions(of: message, to: reader, load)
        if !reactions.isEmpty { shown.details.append(.reactions(reactions)) }
        return shown
    }

    /// Like `show` for a decoded entry, but it decodes only entries that amendments have changed.
    @inline(__always)
    mutating func show(_ entry: EncodedEntry, _ load: ChunkLoader) throws(FlushedPlace)
        -> EncodedEntry
    {
        guard entry.seq <= lastAmendment, let kind = entry.kind, kind.hasBody else { return entry }
        if kind == .message, entry.seq >= first, try amendments.isUntouched(entry.seq, load) {
            return entry
        }
        return EncodedEntry(try show(entry.decoded, load))
    }

    /// A message or an edit, with each field updated from the later edits.
    mutating func edited(
        _ entry: ChatEntry, by state: AmendedState, _ load: ChunkLoader
    ) throws(FlushedPlace) -> ChatEntry {
        guard let newest = try edit(at: state.edit, after: entry, load) else { return entry }
        var (shown, data, fields) = (entry, entry.data, entry.editedFields)
        shown.body?.text = newest.body?.text ?? Bytes()
        if let later = try edit(at: state.dataEdit, after: entry, load) { data = later.data }
        if let later = try edit(at: state.mentionsEdit, after: entry, load) {
            shown.body?.mentions = later.body?.mentions ?? []
            fields.insert(.mentions)
        }
        if let later = try edit(at: state.mentionsAllEdit, after: entry, load) {
            shown.body?.mentionsAll = later.body?.mentionsAll ?? false
            fields.insert(.mentionsAll)
        }
        if let later = try edit(at: state.attachmentsEdit, after: entry, load) {
            shown.body?.attachments = later.body?.attachments ?? []
            fields.insert(.attachments)
        }
        shown.details.removeAll(where: \.followsEdits)
        if let data { shown.details.append(.data(data)) }
        if entry.kind == .edit, !fields.isEmpty { shown.details.append(.replaces(fields)) }
        if let ciphertext = newest.ciphertext { shown.details.append(.ciphertext(ciphertext)) }
        // `changed` says that the app's check has replaced the content. `bodyHash` is the hash of
        // the original content, from which the chat's chain is calculated.
        if newest.isChanged { shown.details.append(.changed) }
        shown.details += [.edited(newest.seq), .bodyHash(EntryDigest.bodyHash(of: entry))]
        return shown
    }

    private mutating func edit(
        at seq: SequenceNumber?, after entry: ChatEntry, _ load: ChunkLoader
    ) throws(FlushedPlace) -> ChatEntry? {
        guard let seq, seq > entry.seq else { return nil }
        return try edits.entry(at: seq, load)
    }
}
