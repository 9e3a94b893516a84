internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

/// What sealed entries say about a command. The leader looks it up and puts it in front of the
/// command, so that `apply` never reads a run.
struct Findings: Sendable {
    /// The message that a post repeats.
    struct Original: Sendable {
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

    /// The `ord` at a position that is marked as read.
    struct Ordinal: Sendable {
        let chat: ChatID
        let seq: SequenceNumber
        let ord: UInt64
    }

    /// A command that begins with it has findings, and then the bytes of a `MessageCommand`.
    static let commandTag: UInt8 = 6
    /// The same with `amendments` after the other findings.
    static let amendmentsTag: UInt8 = 97

    var original: Original?
    /// Whether the message that a post follows is sealed.
    var hasPrevious = false
    /// The message of an amendment, or the first one of a thread, if it is sealed.
    @OnHeap var target: TargetState?
    @OnHeap var amendments: FlushedAmendments?
    /// For each entry of an import, or none.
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
    /// If the check has changed either of the two, the id alone decides. A hash of what the sender
    /// gave would tell more, but trying all phone numbers against it would reveal a removed one.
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
    /// Whether this stored entry was added as `sent`.
    fileprivate func hasContent(of sent: ChatEntry) -> Bool {
        if hasBodyHash {
            return kind == sent.kind && amendment == sent.amendment
                && EntryDigest.bodyHash(of: self) == EntryDigest.bodyHash(of: sent)
        }
        let hasSameBody = sent.body.map { body?.isSame(as: $0) == true } ?? true
        return hasSameBody && from == sent.from && unspelledDetails == sent.unspelledDetails
    }

    /// An entry can have another spelling of its emoji than its post, and details that the chat
    /// has added.
    private var unspelledDetails: [EntryDetail] {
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
