/// For each chat, the last message that a reader of the `Inbox` has handled.
///
/// Programs store these positions, so later releases must still decode them. The encoding is the
/// JavaScript library's: an object with `"seq-time-digest"` for each chat.
public struct InboxPositions: Hashable, Sendable {
    /// The last handled entry of a chat. `digest` is a hash that identifies it.
    /// If the entry at `seq` has another digest, the cluster was restored from a backup and has
    /// lost the entry. The reader then goes on after `time`.
    struct Position: Hashable, Sendable {
        let seq: SequenceNumber
        let time: WallTime
        let digest: UInt64
    }

    private(set) var chats: [ChatID: Position] = [:]

    public init() {}

    public mutating func advance(past message: ChatMessage) { advance(past: message.entry) }

    mutating func advance(past entry: EntryFrame) {
        chats[entry.chat] = Position(seq: entry.seq, time: entry.time, digest: entry.digest)
    }
}

extension InboxPositions: Codable {
    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        for (key, text) in try container.decode([String: String].self) {
            let parts = text.split(separator: "-", omittingEmptySubsequences: false)
            guard let chat = ChatID(digits: key), parts.count == 3, let seq = UInt64(parts[0]),
                seq > 0, let time = Int64(parts[1]), let digest = UInt64(parts[2], radix: 16)
            else {
                throw DecodingError.dataCorruptedError(
                    in: container,
                    debugDescription: "the position of chat \(key) is not from the inbox: \(text)")
            }
            chats[chat] = Position(
                seq: SequenceNumber(seq), time: WallTime(milliseconds: time), digest: digest)
        }
    }

    public func encode(to encoder: any Encoder) throws {
        var texts: [String: String] = [:]
        for (chat, position) in chats {
            let digits = String(position.digest, radix: 16)
            let digest = String(repeating: "0", count: 16 - digits.count) + digits
            texts[chat.digits] = "\(position.seq.rawValue)-\(position.time.milliseconds)-\(digest)"
        }
        try texts.encode(to: encoder)
    }
}
