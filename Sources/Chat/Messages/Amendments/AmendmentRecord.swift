internal import Base
internal import ChatTypes
internal import MessageWire

/// An amendment (an edit, a deletion, a reaction or a pin), without the text of an edit. Before
/// format 3, a chat's index of amendments is a list of these records.
struct AmendmentRecord: Sendable {
    let seq: SequenceNumber
    let user: UserID
    let amendment: Amendment
    /// Whether an edit also replaces the message's `data`, the app's own JSON.
    let hasData: Bool
    /// The other fields that an edit replaces besides the text, such as the mentions.
    var fields: EditedFields = []
}

extension AmendmentRecord {
    init?(_ entry: borrowing ChatEntry, at seq: SequenceNumber) {
        guard var amendment = entry.amendment else { return nil }
        // The emoji is a slice of a command or a snapshot. Copying it lets that buffer be freed.
        if case .react(let emoji, let isOn) = amendment.action {
            amendment.action = .react(emoji: emoji.detached(), isOn: isOn)
        }
        self.init(
            seq: seq, user: entry.from, amendment: amendment, hasData: entry.data != nil,
            fields: entry.editedFields)
    }
}

/// The counters of a chat's index of amendments, as of some entry in the chat's log. The index
/// finds the amendments of a message. Since format 3 it is a tree (`AmendmentTree`), which also
/// holds the state of each message's thread. Amendments are numbered from 1, in the order of their
/// entries. Each change of a thread's state gets a number too.
struct AmendmentPosition: Hashable, Sendable {
    var count: UInt64 = 0
    /// The `seq` of the last amendment.
    var last = SequenceNumber.zero
    /// The last flush that has written amendments of the chat; 0 if none has.
    var flush: UInt64 = 0
    /// The number of the first amendment that went into an `AmendmentTree`; 0 while the index has
    /// only records.
    private var firstInTree: UInt64 = 0
    /// The `seq` of the last amendment before `firstInTree`.
    private var lastBeforeTree = SequenceNumber.zero

    var hasTree: Bool { firstInTree > 0 }
    /// How many amendments the index has as records.
    var recordedCount: UInt64 { hasTree ? firstInTree - 1 : count }
    /// The `seq` of the last amendment that is stored as a record.
    var lastRecorded: SequenceNumber { hasTree ? lastBeforeTree : last }

    /// The next amendment and all later ones go into the tree.
    mutating func beginTree() {
        if !hasTree { (firstInTree, lastBeforeTree) = (count + 1, last) }
    }

    /// Copies the start of the tree from a later position of the same chat.
    mutating func beginTree(as later: AmendmentPosition) {
        (firstInTree, lastBeforeTree) = (later.firstInTree, later.lastBeforeTree)
    }
}

/// The encoding, which is part of that of a `ChatPosition`. It has no flag for the tree. Instead, a
/// chat with a tree stores its count plus its `head`, the `seq` of its newest entry. A chat without
/// a tree has no more amendments than entries, so a stored count above the head means that there is
/// a tree. Chats without a tree thus keep the bytes of format 2.
extension AmendmentPosition {
    func encode(upTo head: SequenceNumber, into writer: inout ByteWriter) {
        writer.writeVarint(hasTree ? head.rawValue + count : count)
        guard count > 0 else { return }
        writer.writeVarint(head.rawValue - last.rawValue)
        writer.writeVarint(flush)
        guard hasTree else { return }
        writer.writeVarint(recordedCount)
        writer.writeVarint(lastBeforeTree.rawValue)
    }

    init(upTo head: SequenceNumber, from reader: inout ByteReader) throws(DecodeFailure) {
        self.init()
        // An entry raises the count by at most two, as when it deletes a reply and so also changes
        // a thread. With the head added for a tree, the stored count is at most `3 * head`.
        count = try reader.readVarint(upTo: 3 * head.rawValue)
        guard count > 0 else { return }
        last = SequenceNumber(head.rawValue - (try reader.readVarint(upTo: head.rawValue)))
        flush = try reader.readVarint()
        guard count > head.rawValue else { return }
        count -= head.rawValue
        firstInTree = try reader.readVarint(upTo: count - 1) + 1
        lastBeforeTree = try reader.readPosition(after: .zero, upTo: last)
    }
}
