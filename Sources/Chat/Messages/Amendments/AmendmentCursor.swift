internal import Base
internal import ChatTypes
internal import MessageWire

/// Looks up the edits, deletions, reactions and threads of a chat's messages in its
/// `AmendmentTree`. It caches the nodes that it has read, because neighbouring messages share most
/// of their path.
///
/// An amendment is an edit, a deletion, a reaction or a pin, and a chat numbers them from 1. Each
/// node of the tree has the number of the last amendment below it. A leaf, at level 0, is the
/// summary of one message's amendments. The newest nodes are in the chat's `EntryLog`s in memory,
/// and the others in history files, where they form the chat's *index* of amendments. `load` reads
/// from the history files. If something cannot be read, the methods throw where it is stored
/// (`FlushedPlace`).
struct AmendmentCursor {
    let history: ChatHistory
    /// Finds the amendments from before format 3, which are a list of records and not in the tree.
    private var records: RecordCursor
    /// The chunks of the index that were last loaded from a history file.
    private var block: [EntryChunk] = []
    /// Used only for lookups, so its order does not matter.
    private var nodes: [NodePlace: AmendmentTree] = [:]
    /// The node of level 1 that `isUntouched` found last, or an empty node. It is the parent of the
    /// leaves of 64 consecutive entries, so the next call can often reuse it.
    private var parent = AmendmentTree(number: 0)
    /// The search that found `parent`: its message, and the number up to which it ignored
    /// amendments. A search that needs earlier amendments cannot reuse `parent`.
    private var parentSearch = (target: SequenceNumber.zero, earlier: UInt64.max)

    init(_ history: ChatHistory) {
        self.history = history
        records = RecordCursor(history, asOf: history.end.amendments)
    }

    /// The effect of the edits and the deletion of the message `target`.
    ///
    /// - Parameter seq: the caller does not need amendments up to this entry, so the result may
    ///   lack them. If this entry is in memory, no file is read.
    mutating func state(
        of target: SequenceNumber, after seq: SequenceNumber? = nil, _ load: ChunkLoader
    ) throws(FlushedPlace) -> AmendedState {
        let seq = seq ?? target
        guard hasAmendments(after: seq) else { return AmendedState() }
        if let summary = try summary(of: target, after: seq, load) { return summary.state }
        return try records.records(of: target, after: seq, load).reversed()
            .reduce(into: AmendedState()) { $0.follow($1) }
    }

    /// The reactions as `reader` sees them.
    mutating func reactions(
        of target: SequenceNumber, to reader: UserID, _ load: ChunkLoader
    ) throws(FlushedPlace) -> [Reaction] {
        guard hasAmendments(after: target) else { return [] }
        if let summary = try summary(of: target, after: target, load) {
            return summary.reactions.shown(to: reader)
        }
        return try records.summary(of: target, load).reactions.shown(to: reader)
    }

    /// The thread whose first message is `first`; nil if it has had no reply.
    mutating func thread(of first: SequenceNumber, _ load: ChunkLoader) throws(FlushedPlace)
        -> MessageThread?
    {
        hasAmendments(after: first) ? try summary(of: first, after: first, load)?.thread : nil
    }

    /// Whether the message has no amendments and no thread.
    mutating func isUntouched(_ target: SequenceNumber, _ load: ChunkLoader) throws(FlushedPlace)
        -> Bool
    {
        guard hasAmendments(after: target) else { return true }
        let earlier = history.amendmentsCount(beforeLogWith: target)
        if earlier < parentSearch.earlier || !AmendmentTree.areSiblings(target, parentSearch.target)
        {
            let found = try descend(to: 1, toward: target, newerThan: earlier, load)
            (parent, parentSearch) = (found ?? AmendmentTree(number: 0), (target, earlier))
        }
        if parent.hasLeaf(for: target) { return false }
        guard history.end.amendments.lastRecorded > target else { return true }
        return try records.records(of: target, after: target, load).isEmpty
    }

    private func hasAmendments(after seq: SequenceNumber) -> Bool {
        history.end.amendments.last > seq
    }

    /// Nil if the tree does not have the message. It may also be nil if the message has no
    /// amendment after `seq`.
    private mutating func summary(
        of target: SequenceNumber, after seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> AmendmentSummary? {
        let earlier = history.amendmentsCount(beforeLogWith: seq)
        return try descend(to: 0, toward: target, newerThan: earlier, load)?.summary
    }

    /// The node of level `lowest` on the path to `target`. Nil if there is none, or if it has not
    /// changed after the amendment with the number `earlier`.
    @inline(never) private mutating func descend(
        to lowest: Int, toward target: SequenceNumber, newerThan earlier: UInt64,
        _ load: ChunkLoader
    ) throws(FlushedPlace) -> AmendmentTree? {
        var next = history.newest.root
        for level in (0...AmendmentTree.rootLevel).reversed() {
            guard var node = next, node.number > earlier else { break }
            if !node.isLoaded {
                node = try self.node(
                    at: NodePlace(number: node.number, level: level), toward: target, load)
            }
            guard level > lowest else { return node }
            next = node.child(toward: target, at: level)
        }
        return nil
    }

    /// A node on the path to `target`: from the `EntryLog` that has written it if that is in
    /// memory, and otherwise from a history file.
    mutating func node(
        at place: NodePlace, toward target: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> AmendmentTree {
        if let known = nodes[place] { return known }
        let log = history.log(withAmendment: place.number)
        if let held = log?.tree?.node(at: place.level, toward: target) { return held }
        let node = try read(at: place, load) { (bytes) throws(DecodeFailure) in
            var reader = ByteReader(bytes)
            return try AmendmentTree(at: place, from: &reader)
        }
        guard let node else { throw history.place(ofAmendment: place.number) }
        nodes[place] = node
        return node
    }

    /// Reads copies of flushed replies. The index stores a thread's short replies side by side, in
    /// bundles (`ReplyCopies`), so that a page of the thread needs few reads. The result includes
    /// the other replies of the same bundles. `replies` and the result are ascending.
    mutating func copies(of replies: [MessageThread.Reply], _ load: ChunkLoader)
        throws(FlushedPlace)
        -> [EncodedEntry]
    {
        var (copies, last) = ([EncodedEntry](), UInt64(0))
        let flushedHead = history.flushedEnd.head
        copies.reserveCapacity(replies.count)
        // The newest first, because each history file points only to the previous one.
        for reply in replies.reversed() where reply.seq <= flushedHead && reply.bundle != last {
            last = reply.bundle
            let place = NodePlace(number: last, level: ReplyCopies.level)
            copies += (try read(at: place, load, as: ReplyCopies.unpack) ?? []).reversed()
        }
        copies.reverse()
        return copies
    }

    /// Reads a node or a bundle from a history file. Nil if the file has no item at this place.
    private mutating func read<Value>(
        at place: NodePlace, _ load: ChunkLoader, as decode: (Bytes) throws(DecodeFailure) -> Value
    ) throws(FlushedPlace) -> Value? {
        let flushed = history.place(ofAmendment: place.number)
        if !block.contains(where: { $0.contains(flushed.seq) }) { block = try load(flushed) }
        guard let chunk = block.first(where: { $0.contains(flushed.seq) }) else { throw flushed }
        do throws(DecodeFailure) {
            return try chunk.item(at: place).map(decode)
        } catch {
            throw flushed
        }
    }
}

extension ChatHistory {
    /// The log in memory that has the amendment with this number; nil if only history files have
    /// it.
    func log(withAmendment number: UInt64) -> EntryLog? {
        newest.base.amendments.count < number
            ? newest : older.first { $0.base.amendments.count < number }
    }

    /// Where history files keep the nodes that this amendment has written. They store the index
    /// like a chat of its own, with the amendment's number as `seq`.
    func place(ofAmendment number: UInt64) -> FlushedPlace {
        FlushedPlace(
            chat: chat.amendmentIndex, seq: SequenceNumber(number),
            flush: flushedEnd.amendments.flush)
    }

    /// The number of amendments before the log in memory that contains `seq`; 0 if that entry is
    /// not in memory.
    @inline(__always)
    fileprivate func amendmentsCount(beforeLogWith seq: SequenceNumber) -> UInt64 {
        if newest.base.head < seq { return newest.base.amendments.count }
        for log in older.indices where older[log].base.head < seq {
            return older[log].base.amendments.count
        }
        return 0
    }
}
