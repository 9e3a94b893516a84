internal import Base
internal import ChatTypes
internal import MessageWire

/// What the chat must know of an entry to decide whether a user may edit, delete, pin or react to
/// it.
///
/// Applying a command cannot wait for a disk. So for a flushed entry, the leader reads this from a
/// history file first, and logs it with the command. All that it reads for a command is called the
/// `Findings`.
struct TargetState: Hashable, Sendable {
    /// What expiry, threads and end-to-end encrypted chats need to know of a message.
    struct Facts: Hashable, Sendable {
        /// Nil for an MLS commit or proposal.
        let lifetime: Lifetime?
        /// For a reply, the first message of its thread.
        let thread: SequenceNumber?
        /// Always false in `Findings` from before format 4.
        var isImported = false

        /// Whether the message is an MLS commit or proposal.
        var isHandshake: Bool { lifetime == nil }
    }

    /// Nil if the entry is not a message.
    let author: UserID?
    var isDeleted = false
    /// The emojis with which the acting user has reacted to the message.
    var emojis: [Bytes] = []
    /// Nil in `Findings` from before format 3.
    var facts: Facts?

    init(_ entry: ChatEntry) {
        author = entry.kind == .message ? entry.from : nil
        facts = Facts(lifetime: entry.lifetime, thread: entry.thread, isImported: entry.isImported)
    }

    mutating func adopt(_ summary: AmendmentSummary, for user: UserID) {
        (isDeleted, emojis) = (summary.state.isDeleted, summary.reactions.emojis(of: user))
    }
}

extension TargetState: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        // Each tag marks a newer field, so that a value without that field keeps its old bytes.
        if let facts { writer.write(tag: ByteWriter.additionTag, facts.lifetime, facts.thread) }
        if facts?.isImported == true { writer.write(ByteWriter.additionTag) }
        writer.write(author, isDeleted, emojis)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        if try reader.skipAdditionTag() {
            facts = Facts(
                lifetime: try reader.readOptional(), thread: try reader.readOptional(),
                isImported: try reader.skipAdditionTag())
        }
        (author, isDeleted, emojis) = try reader.readFields()
    }
}

/// A flushed entry that a user wants to edit, delete, pin or react to. The leader reads its
/// `TargetState` before it proposes the command.
struct FlushedTarget: Sendable {
    let seq: SequenceNumber
    let user: UserID
    let history: ChatHistory
    /// Before format 3, the chat's flushed edits, deletions and reactions are a list of records,
    /// which ends here and must be applied to the entry. Nil since format 3, which looks them up
    /// separately in the `AmendmentTree`.
    let end: AmendmentPosition?
    /// Whether the cluster's format allows `isImported` in `Findings`.
    var tellsImports = false

    func state(_ load: ChunkLoader) throws(FlushedPlace) -> TargetState {
        var entries = EntryCursor(history)
        var state = TargetState(try entries.stored(at: seq, load).decoded)
        if !tellsImports { state.facts?.isImported = false }
        guard let end else { return state }
        // Nodes of format 2 could not decode the facts.
        state.facts = nil
        var amendments = RecordCursor(history, asOf: end)
        for record in try amendments.records(of: seq, after: seq, load).reversed() {
            state.follow(record, for: user)
        }
        return state
    }
}
