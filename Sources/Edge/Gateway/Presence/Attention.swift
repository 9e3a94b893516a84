import Base

/// What a session has said about its person, until it is known to be a sign of her.
///
/// The time of the last sign is in `ClientConnection`, which a `send` reads anyway.
struct Attention: Sendable {
    private struct ReadMark: Sendable {
        let chat: ChatID
        let read: SequenceNumber
        let sentAt: Instant
    }

    /// How long a sign counts.
    static let signLifetime: Duration = .seconds(60)
    /// One more replaces the oldest.
    private static let marksMaximum = 16

    /// Whether the last `front` of this session was true.
    var isInFront = false
    /// The newest for each chat, the oldest first. Only the chat's group knows which of them move
    /// `read`.
    private var marks: [ReadMark] = []

    mutating func marked(_ chat: ChatID, read: SequenceNumber, at now: Instant) {
        let earlier = marks.firstIndex { $0.chat == chat }.map { marks.remove(at: $0).read }
        if marks.count == Self.marksMaximum { marks.removeFirst() }
        marks.append(ReadMark(chat: chat, read: max(read, earlier ?? read), sentAt: now))
    }

    /// The user's position has moved. Returns when this session asked for that, if it did.
    mutating func moved(_ chat: ChatID, to read: SequenceNumber) -> Instant? {
        guard let place = marks.firstIndex(where: { $0.chat == chat }) else { return nil }
        let mark = marks.remove(at: place)
        return read <= mark.read ? mark.sentAt : nil
    }
}
