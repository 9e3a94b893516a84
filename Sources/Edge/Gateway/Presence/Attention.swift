import Base

/// What one session knows about whether a person is using it.
///
/// A user who is looking at the app needs no push notification, but an open socket does not prove
/// that. A **sign** does: a message, typing, a ping with `front: true`, or a mark that moves the
/// read position. This type keeps the session's marks until the chat reports whether they have
/// moved the position.
///
/// The time of the last sign is kept in `ClientConnection` instead, because the gateway looks that
/// up for each `send` frame anyway.
///
/// An answer to a WebSocket ping is no sign, because browsers answer pings by themselves.
///
/// If it is unclear whether a mark has moved the position, the session counts as absent, which
/// costs one needless notification.
struct Attention: Sendable {
    private struct ReadMark: Sendable {
        let chat: ChatID
        let read: SequenceNumber
        let sentAt: Instant
    }

    /// How long a sign counts.
    static let signLifetime: Duration = .seconds(60)
    /// The most marks that are kept. A further one replaces the oldest.
    private static let marksMaximum = 16

    /// Whether the session's last ping with `front` said that the app is in the foreground.
    var isInFront = false
    /// The session's newest mark for each chat, the oldest first. Only the chat's message group
    /// knows which of them move the read position.
    private var marks: [ReadMark] = []

    mutating func marked(_ chat: ChatID, read: SequenceNumber, at now: Instant) {
        let earlier = marks.firstIndex { $0.chat == chat }.map { marks.remove(at: $0).read }
        if marks.count == Self.marksMaximum { marks.removeFirst() }
        marks.append(ReadMark(chat: chat, read: max(read, earlier ?? read), sentAt: now))
    }

    /// The user's read position has moved. Returns when this session sent the mark that moved it;
    /// nil if it was not this session's.
    mutating func moved(_ chat: ChatID, to read: SequenceNumber) -> Instant? {
        guard let place = marks.firstIndex(where: { $0.chat == chat }) else { return nil }
        let mark = marks.remove(at: place)
        return read <= mark.read ? mark.sentAt : nil
    }
}
