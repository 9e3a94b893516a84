internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

/// What flushed entries say about a command, such as whether it is a retry. `apply` cannot wait for
/// a disk. So the leader reads the history files first, and writes these findings into the same log
/// entry as the command.
struct Findings: Sendable {
    /// The entry that an earlier attempt of a post has added.
    struct Original: Sendable {
        /// Whether the post has the same content as that entry.
        enum Match: UInt8, ByteCodable {
            case different = 0, same = 1
            /// The app's check has changed the entry.
            case changed = 2
        }

        let seq: SequenceNumber
        let ord: UInt64
        let time: WallTime
        let match: Match
    }

    /// For a `seq` that the command marks as read, its `ord`: the number of messages in the chat up
    /// to and including that entry.
    struct Ordinal: Sendable {
        let chat: ChatID
        let seq: SequenceNumber
        let ord: UInt64
    }

    /// A log entry that begins with this tag has findings, and then the bytes of a
    /// `MessageCommand`.
    static let commandTag: UInt8 = 6
    /// Like `commandTag`, with the field `amendments` after the other findings.
    static let amendmentsTag: UInt8 = 97

    var original: Original?
    /// Whether the sender's previous message, which a post names in `follows`, was found among the
    /// flushed entries.
    var hasPrevious = false
    /// The message that a post edits, deletes, pins or reacts to, or the first message of its
    /// thread, if that message is flushed.
    @OnHeap var target: TargetState?
    /// What the history files have about the earlier edits, reactions and replies of that message.
    /// Most of it is nodes of the chat's `AmendmentTree`.
    @OnHeap var amendments: FlushedAmendments?
    /// One item for each entry of an import, or empty.
    var imported: [Imported] = []
    /// Ascending.
    var ordinals: [Ordinal] = []

    func ord(of chat: ChatID, at seq: SequenceNumber) -> UInt64? {
        let index = ordinals.indices.lowerBound {
            (ordinals[$0].chat, ordinals[$0].seq) < (chat, seq)
        }
        guard index < ordinals.count, (ordinals[index].chat, ordinals[index].seq) == (chat, seq)
        else { return nil }
        return ordinals[index].ord
    }

    /// The command as it goes into the log.
    func prepended(to command: Bytes) -> Bytes {
        guard
            original != nil || hasPrevious || target != nil || !ordinals.isEmpty
                || !imported.isEmpty || amendments != nil
        else {
            return command
        }
        var writer = ByteWriter(reserving: command.count + 64)
        writer.write(tag: amendments == nil ? Self.commandTag : Self.amendmentsTag, self)
        if let amendments { writer.write(amendments) }
        writer.writeRaw(command)
        return writer.take()
    }
}

extension Findings.Original {
    /// Compares a retry with the stored entry. If the app's check has changed either of them, the
    /// client id alone decides. Storing a hash of the original text would allow a comparison, but
    /// would reveal what the check has removed: a phone number, say, can be found by trying all
    /// numbers.
    init(_ entry: ChatEntry, repeatedBy post: Post) {
        var isChanged = entry.isChanged
        if isPlanted(.changedRepeatConflicts) { isChanged = false }
        let match: Match =
            if isChanged {
                .changed
            } else if post.isChanged || entry.hasContent(of: post.entry(at: entry.time)) {
                .same
            } else {
                .different
            }
        self.init(seq: entry.seq, ord: entry.ord, time: entry.time, match: match)
    }
}

extension ChatEntry {
    /// Whether this stored entry had the content of `sent` when it was added.
    fileprivate func hasContent(of sent: ChatEntry) -> Bool {
        if hasBodyHash {
            return kind == sent.kind && amendment == sent.amendment
                && EntryDigest.bodyHash(of: self) == EntryDigest.bodyHash(of: sent)
        }
        let hasSameBody = sent.body.map { body?.isSame(as: $0) == true } ?? true
        return hasSameBody && from == sent.from && comparableDetails == sent.comparableDetails
    }

    /// The details in a form that is equal for an entry and its post. It leaves out variation
    /// selectors in an emoji, and the details that the chat itself adds.
    private var comparableDetails: [EntryDetail] {
        guard let amendment, case .react(let emoji, let isOn) = amendment.action else {
            return details.filter { detail in
                switch detail {
                case .streak, .lifetime: false
                default: true
                }
            }
        }
        let action = Amendment.Action.react(emoji: emoji.withoutVariationSelectors, isOn: isOn)
        return [.amendment(Amendment(action, of: amendment.target))] + Array(details.dropFirst())
    }
}

extension Findings: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeOptional(original) { $0.write($1.seq, $1.ord, $1.time, $1.match) }
        writer.write(hasPrevious, target, imported)
        writer.writeList(ordinals) { $0.write($1.chat, $1.seq, $1.ord) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        original = try reader.readOptional { (reader) throws(DecodeFailure) in
            Original(
                seq: try reader.read(), ord: try reader.read(), time: try reader.read(),
                match: try reader.read())
        }
        (hasPrevious, target, imported) = try reader.readFields()
        ordinals = try reader.readList { (reader) throws(DecodeFailure) in
            Ordinal(chat: try reader.read(), seq: try reader.read(), ord: try reader.read())
        }
    }
}
