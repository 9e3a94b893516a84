internal import Base
internal import ChatTypes
internal import MessageWire

/// What decides about one user's amendment of an entry.
struct TargetState: Hashable, Sendable {
    /// What expiry, threads and sealed chats need to know of a message.
    struct Facts: Hashable, Sendable {
        /// Nil for a commit or a proposal.
        let lifetime: Lifetime?
        /// Of a reply.
        let thread: SequenceNumber?
        /// Findings say it since format 4.
        var isImported = false

        var isHandshake: Bool { lifetime == nil }
    }

    /// Nil if the entry is no message.
    let author: UserID?
    var isDeleted = false
    /// Those that the user has set.
    var emojis: [Bytes] = []
    /// Nil in the findings of earlier formats.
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

/// A sealed entry that a user wants to amend.
struct FlushedTarget: Sendable {
    let seq: SequenceNumber
    let user: UserID
    let history: ChatHistory
    /// The amendments that count: the sealed ones. Nil since format 3, which has a tree.
    let end: AmendmentPosition?
    /// Whether all nodes can read `isImported`.
    var tellsImports = false

    func state(_ load: ChunkLoader) throws(FlushedPlace) -> TargetState {
        var entries = EntryCursor(history)
        var state = TargetState(try entries.stored(at: seq, load).decoded)
        if !tellsImports { state.facts?.isImported = false }
        guard let end else { return state }
        // Programs of format 2 could not read them.
        state.facts = nil
        var amendments = RecordCursor(history, asOf: end)
        for record in try amendments.records(of: seq, after: seq, load).reversed() {
            state.follow(record, for: user)
        }
        return state
    }
}
