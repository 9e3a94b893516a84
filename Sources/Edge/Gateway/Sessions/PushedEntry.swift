import Base

/// Describes an entry that is pushed to a session, so that the push can be replaced by a `gap` if
/// its text is edited, is deleted or expires before the client has it.
struct PushedEntry: Hashable, Sendable {
    let chat: ChatID
    let seq: SequenceNumber
    /// The message whose text the entry carries: the target of an edit, and otherwise `seq`.
    let message: SequenceNumber
    var expires: WallTime?

    func hasExpired(at now: WallTime) -> Bool { expires.map { $0 <= now } == true }

    /// The push that replaces this entry when its text is outdated. It makes the client fetch the
    /// message's present state.
    var gap: ClientSession.Push { .gap(chat: chat, head: seq) }
}

/// Texts that earlier pushes must no longer bring to a client.
struct OutdatedTexts: Sendable {
    let chat: ChatID
    /// The message that was edited or deleted. Nil means all messages of the chat: after a gap, any
    /// of them may have been edited or deleted.
    let message: SequenceNumber?

    func includes(_ entry: PushedEntry) -> Bool {
        entry.chat == chat && (message == nil || entry.message == message)
    }

    /// Whether this entry is older than the outdated message, so that a search backwards through
    /// the pushes can stop here.
    func begins(after entry: PushedEntry) -> Bool {
        entry.chat == chat && entry.seq < message ?? .zero
    }
}

extension ClientSession.Push {
    /// Nil unless the push carries an entry. The case `described` is for edits and for entries that
    /// expire, and `entry` for all others.
    var pushedEntry: PushedEntry? {
        switch self {
        case .entry(let chat, let seq, _): PushedEntry(chat: chat, seq: seq, message: seq)
        case .described(_, _, _, let entry): entry
        case .gap, .change: nil
        }
    }

    /// The gap that takes the place of an entry whose text has expired while it waited.
    func replacement(at now: WallTime) -> ClientSession.Push? {
        guard case .described(_, _, _, let entry) = self, entry.hasExpired(at: now) else {
            return nil
        }
        return entry.gap
    }
}
