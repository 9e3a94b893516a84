internal import Base
internal import ChatTypes
internal import MessageWire

/// What a command needs from history files to add amendments, that is, edits, deletions, reactions
/// and pins. Applying a command reads no files, so the leader looks this up and puts it into the
/// log with the command. Most of it is nodes of the chat's `AmendmentTree`, the index that leads
/// from a message to a summary of its amendments.
struct FlushedAmendments: Hashable, Sendable {
    /// The nodes on the paths to the target messages, unless they have changed since the last flush
    /// and so are in memory. Used only for lookups, so its order does not matter.
    private(set) var nodes: [NodePlace: AmendmentTree] = [:]
    /// The keys of `nodes`, in the order in which they were found.
    private var places: [NodePlace] = []
    /// The summaries of target messages that the tree does not have, because their amendments are
    /// from before format 3. Those are stored as a plain list of records (see `RecordCursor`).
    var recorded: [Recorded] = []
    /// The mentions of the target message. Its first reply needs them, because the mentioned users
    /// begin to follow the thread. An edit needs them if it replaces only one of `mentions` and
    /// `mentionsAll`.
    var mentions: [UserID] = []
    var mentionsAll = false
    /// For a pin in a chat that has no room for it: the pinned messages that have expired.
    var expiredPins: [SequenceNumber] = []

    struct Recorded: Hashable, Sendable {
        let target: SequenceNumber
        let summary: AmendmentSummary
    }

    init() {}

    /// Returns false if the node was added before.
    @discardableResult
    mutating func add(_ node: AmendmentTree, at place: NodePlace) -> Bool {
        guard nodes.updateValue(node, forKey: place) == nil else { return false }
        places.append(place)
        return true
    }
}

extension FlushedAmendments: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeList(places) { writer, place in
            writer.writeVarint(place.number)
            writer.writeVarint(count: place.level)
            nodes[place]?.encode(at: place.level, into: &writer)
        }
        writer.writeList(recorded) { $0.write($1.target, $1.summary) }
        writer.write(list: mentions)
        writer.write(addition: expiredPins.isEmpty ? nil : expiredPins)
        writer.write(mentionsAll)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.read(UInt32.self)) {
            let place = NodePlace(
                number: try reader.readVarint(upTo: 1 << 62),
                level: Int(try reader.readVarint(upTo: UInt64(AmendmentTree.rootLevel))))
            add(try AmendmentTree(at: place, from: &reader), at: place)
        }
        recorded = try reader.readList { (reader) throws(DecodeFailure) in
            Recorded(target: try reader.read(), summary: try reader.read())
        }
        mentions = try reader.readList()
        expiredPins = try reader.readAddition() ?? []
        mentionsAll = try reader.readBool()
    }
}

/// Finds the `FlushedAmendments` for the targets of a command. `load` reads from the history files.
/// For an entry that cannot be read, its `FlushedPlace` is thrown.
struct AmendmentLookup: Sendable {
    /// Once this much is found, the further targets of an import are left out. The import ends
    /// there, and its retry continues.
    private static let bytesMaximum = 1 << 20

    private let history: ChatHistory
    /// The root of the chat's `AmendmentTree`, including the changes since the last flush.
    private let root: AmendmentTree?
    /// The chat's counters at the last flush, such as its newest `seq` and its number of
    /// amendments.
    private let flushed: ChatPosition
    private let targets: [SequenceNumber]
    /// Whether the command needs the mentions of its targets.
    var needsMentions = false
    /// Whether the command needs the mentions of a target that has no thread yet.
    var mayBeginThread = false
    /// Whether the command also changes the threads in which its targets are replies.
    var needsThreads = false
    /// The pinned messages whose expiry must be checked.
    var pins: [SequenceNumber] = []

    /// - Parameter isOpen: whether the entries in `history.newest` are not flushed yet.
    init(of targets: [SequenceNumber], in history: ChatHistory, isOpen: Bool) {
        self.history = history
        self.targets = targets
        flushed = isOpen ? history.newest.base : history.end
        root = isOpen ? history.newest.root : EntryLog(after: flushed).root
    }

    var isNeeded: Bool {
        let needsEntries = needsMentions || mayBeginThread || !pins.isEmpty
        return !targets.isEmpty
            && (flushed.amendments.count > 0 || needsEntries && flushed.head > .zero)
    }

    /// Nil if the command needs nothing from flushed entries.
    func run(_ load: ChunkLoader) throws(FlushedPlace) -> FlushedAmendments? {
        var (found, bytes) = (FlushedAmendments(), 0)
        var cursor = AmendmentCursor(history)
        var records = RecordCursor(history, asOf: flushed.amendments)
        var entries = EntryCursor(history)
        for seq in pins where try entries.entry(at: seq, load).isExpired {
            found.expiredPins.append(seq)
        }
        for target in targets where target > .zero && bytes < Self.bytesMaximum {
            let isInTree = try addPath(to: target, to: &found, counting: &bytes, &cursor, load)
            guard target <= flushed.head else { continue }
            // Only flushed replies need this. For any other reply, the path to its thread is in
            // memory.
            if needsThreads, let first = try entries.entry(at: target, load).thread {
                _ = try addPath(to: first, to: &found, counting: &bytes, &cursor, load)
            }
            let beginsThread = mayBeginThread ? try cursor.thread(of: target, load) == nil : false
            if needsMentions || beginsThread {
                try addMentions(of: target, to: &found, &cursor, load)
            }
            guard !isInTree, flushed.amendments.lastRecorded > target,
                !found.recorded.contains(where: { $0.target == target })
            else { continue }
            let summary = try records.summary(of: target, load)
            found.recorded.append(FlushedAmendments.Recorded(target: target, summary: summary))
            bytes += summary.reactions.bytesEstimate
        }
        return found == FlushedAmendments() ? nil : found
    }

    /// Adds the flushed nodes on the path to `target`. Returns whether the tree has the target.
    private func addPath(
        to target: SequenceNumber, to found: inout FlushedAmendments, counting bytes: inout Int,
        _ cursor: inout AmendmentCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> Bool {
        var next = root
        for level in (0...AmendmentTree.rootLevel).reversed() {
            guard var node = next else { return false }
            let place = NodePlace(number: node.number, level: level)
            // A node has the number of the last amendment below it. If that amendment is flushed,
            // so is the node.
            if node.number <= flushed.amendments.count {
                node = try cursor.node(at: place, toward: target, load)
                if found.add(node, at: place) { bytes += node.bytesEstimate }
            }
            if level > 0 { next = node.child(toward: target, at: level) }
        }
        return true
    }

    private func addMentions(
        of target: SequenceNumber, to found: inout FlushedAmendments,
        _ cursor: inout AmendmentCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) {
        let state = try cursor.state(of: target, load)
        var entries = EntryCursor(history)
        let (users, all) = (state.mentionsEdit ?? target, state.mentionsAllEdit ?? target)
        found.mentions = try entries.entry(at: users, load).body?.mentions ?? []
        found.mentionsAll = try entries.entry(at: all, load).body?.mentionsAll ?? false
    }
}
