internal import Base
internal import ChatTypes
internal import MessageWire

/// Makes the copy of a message that goes into an abuse report.
///
/// A sender could escape a report by removing the recipient, or by letting the message expire,
/// deleting it or editing it before the recipient opens the app. So former members can report what
/// they received. And if the recipient had not accepted the chat, the copy includes deleted,
/// expired and replaced texts, until a purge begins to remove them. The deletion of the whole chat
/// is treated like a removal of the recipient, until a purge begins to remove the chat.
///
/// `load` reads from the history files. For an entry that cannot be read, its `FlushedPlace` is
/// thrown.
struct ReportReading: EntryReading {
    /// Whether a message has a deletion or an edit that still waits for a purge.
    private struct Unpurged {
        let hasDeletion: Bool
        let hasEdit: Bool
    }

    /// The edits of a message are looked for among this many entries after it.
    private static let scannedMaximum: UInt64 = 1_000

    var history: ChatHistory
    let wanted: WantedReport
    /// The entries that the user may report.
    let reportable: [Range<SequenceNumber>]
    /// The entries that the user got without having accepted the chat.
    let unaccepted: [Range<SequenceNumber>]
    /// Knows which deletions and edits still wait for a purge.
    let erasures: Erasures

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { unaccepted.isEmpty && !history.isDeleted }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var reading = self
        do throws(DecodeFailure) {
            if history.isDeleted,
                try erasures.awaitsPurge(deletionOf: Erasures.wholeChat, in: history.chat)
            {
                reading.history.isDeleted = false
            }
        } catch {
            return .refused(.unreadable)
        }
        return try reading.copy(load)
    }

    private func copy(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var cursor = EntryCursor(history)
        guard let named = try entry(at: wanted.seq, &cursor, load),
            let message = named.kind == .edit ? try entry(at: named.message, &cursor, load) : named,
            message.kind == .message
        else { return .refused(.invalidField("seq")) }
        var present = PresentEntries(history, to: wanted.user)
        var copy = ReportedEntry(try present.show(message, load))
        guard !history.isDeleted, unaccepted.contains(where: { $0.contains(message.seq) }) else {
            return .reported(copy)
        }
        let unpurged: Unpurged
        do throws(DecodeFailure) {
            unpurged = Unpurged(
                hasDeletion: try erasures.awaitsPurge(deletionOf: message.seq, in: history.chat),
                hasEdit: try erasures.awaitsPurge(editOf: message.seq, in: history.chat))
        } catch {
            return .refused(.unreadable)
        }
        try recover(&copy, unpurged, load)
        return .reported(copy)
    }

    private func entry(
        at seq: SequenceNumber, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> ChatEntry? {
        guard seq > .zero, seq <= history.head, reportable.contains(where: { $0.contains(seq) })
        else { return nil }
        return try cursor.entry(at: seq, load)
    }

    /// Adds deleted, expired and replaced texts to the copy. Texts whose purge has begun stay out,
    /// even if this replica has not rewritten its files yet. So do the texts of erased users, which
    /// an `EntryCursor` never returns.
    private func recover(_ copy: inout ReportedEntry, _ unpurged: Unpurged, _ load: ChunkLoader)
        throws(FlushedPlace)
    {
        let (chat, seq) = (history.chat, copy.entry.seq)
        let unexpired = ChatHistory(
            chat: chat, newest: history.newest, older: history.older, erased: history.erased,
            expiry: Expiry())
        var (cursor, present) = (EntryCursor(unexpired), PresentEntries(unexpired))
        let message = try cursor.entry(at: seq, load)
        let state = try present.amendments.state(of: seq, load)
        guard message.body != nil, message.lifetime.map(history.expiry.isPurged) != true,
            !state.isDeleted || unpurged.hasDeletion
        else { return }
        if copy.entry.body == nil {
            (copy.entry, copy.isRecovered) = (try present.edited(message, by: state, load), true)
        }
        guard let newest = state.edit, unpurged.hasEdit else { return }
        copy.earlierTexts = try texts(of: message, before: newest, &cursor, load)
    }

    /// The earliest texts of a message, and the text of the edit that the report names.
    private func texts(
        of message: ChatEntry, before newest: SequenceNumber, _ cursor: inout EntryCursor,
        _ load: ChunkLoader
    ) throws(FlushedPlace) -> [Bytes] {
        var texts: [Bytes] = []
        func add(_ entry: ChatEntry) {
            guard entry.message == message.seq, let text = entry.body?.text else { return }
            let start = text.prefix(unicodeScalars: ReportedEntry.earlierScalarsMaximum)
            if !start.isEmpty, !texts.contains(start) { texts.append(start) }
        }
        add(message)
        var seq = message.seq.next
        while seq < newest, seq.rawValue - message.seq.rawValue <= Self.scannedMaximum,
            texts.count < ReportedEntry.earlierTextsMaximum - 1
        {
            let stored = try cursor.encoded(at: seq, load)
            if stored.kind == .edit { add(stored.decoded) }
            seq = seq.next
        }
        if wanted.seq < newest { add(try cursor.entry(at: wanted.seq, load)) }
        return texts
    }
}

extension MessageMachine {
    /// Nil if the chat does not exist, or the user is not known to have been a member.
    func reading(for wanted: WantedReport) -> ReportReading? {
        chats.withChat(wanted.chat) { state, _ in
            let ended = state.endedMemberships.all.filter { $0.user == wanted.user }
            var reportable = ended.map(\.entries)
            // A user accepts a chat by writing in it or, in a group chat, by reading. The code
            // calls that answering.
            var unaccepted = ended.filter { !$0.hadAnswered }.map(\.entries)
            if let member = state.memberIndex(of: wanted.user) {
                reportable.append(state.lowestReadable(by: member)..<state.head.next)
                if wanted.isRequest, !state.hasAnswered(member) {
                    unaccepted.append(state.members[member].joined..<state.head.next)
                }
            }
            guard !reportable.isEmpty else { return nil }
            return ReportReading(
                history: chats.history(of: state), wanted: wanted, reportable: reportable,
                unaccepted: unaccepted, erasures: chats.erasures)
        }
    }
}
