internal import Base
internal import ChatTypes
internal import MessageWire

/// An amendment without the text of an edit. Before format 3 a chat's index is a list of these.
struct AmendmentRecord: Sendable {
    let seq: SequenceNumber
    let user: UserID
    let amendment: Amendment
    /// Whether an edit replaces `data` too.
    let hasData: Bool
    var fields: EditedFields = []
}

extension AmendmentRecord {
    init?(_ entry: borrowing ChatEntry, at seq: SequenceNumber) {
        guard var amendment = entry.amendment else { return nil }
        // The bytes are a part of a command or a snapshot, which the record must not keep alive.
        if case .react(let emoji, let isOn) = amendment.action {
            amendment.action = .react(emoji: emoji.detached(), isOn: isOn)
        }
        self.init(
            seq: seq, user: entry.from, amendment: amendment, hasData: entry.data != nil,
            fields: entry.editedFields)
    }
}

/// What follows from a chat's amendments up to some position. They are numbered from 1, in the
/// order of their entries. Each change of a thread counts as one more.
struct AmendmentPosition: Hashable, Sendable {
    var count: UInt64 = 0
    /// The entry of the last one.
    var last = SequenceNumber.zero
    /// The last seal with some of them; 0 before the first.
    var flush: UInt64 = 0
    /// The number from which they go into an `AmendmentTree`; 0 while the index has only records.
    private var firstInTree: UInt64 = 0
    /// The entry of the one before that.
    private var lastBeforeTree = SequenceNumber.zero

    var hasTree: Bool { firstInTree > 0 }
    /// How many the index has as records.
    var recordedCount: UInt64 { hasTree ? firstInTree - 1 : count }
    /// The entry of the last of these.
    var lastRecorded: SequenceNumber { hasTree ? lastBeforeTree : last }

    /// The next amendment and all later ones go into the tree.
    mutating func beginTree() {
        if !hasTree { (firstInTree, lastBeforeTree) = (count + 1, last) }
    }

    /// The tree begins where that of a later position does.
    mutating func beginTree(as later: AmendmentPosition) {
        (firstInTree, lastBeforeTree) = (later.firstInTree, later.lastBeforeTree)
    }
}

/// In a `ChatPosition`. No chat has more records than entries, so a higher count says that there
/// is a tree, and other chats keep the bytes of format 2.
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
