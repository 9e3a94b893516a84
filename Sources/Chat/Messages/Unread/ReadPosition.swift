internal import Base

/// How far a member has read one column of a chat: the main column or a thread. With
/// `RecentMessages` it says what is unread there.
struct ReadPosition: Sendable {
    static let mentionsMaximum = 64
    /// A position keeps so many earlier mentions as well, unless their own sender displaces them.
    /// They count again if the sender of the later ones is blocked.
    private static let sparedMentionsMaximum = 16

    private(set) var read: SequenceNumber
    /// The newest and the spared messages of others after `read` that mention her, ascending.
    private(set) var mentions: [SequenceNumber] = []
    /// Her unread messages that `RecentMessages` no longer has.
    var older: OlderMessages?

    init(at read: SequenceNumber) { self.read = read }

    /// Does nothing unless `seq` lies after `read`.
    mutating func raise(to seq: SequenceNumber) {
        guard seq > read else { return }
        read = seq
        if !mentions.isEmpty { mentions.removeAll { $0 <= seq } }
        older = older?.after(seq)
    }

    /// An edit can add the mention of an earlier message.
    ///
    /// - Parameter authors: the senders of the chat's mentions. Nil before format 4, which spares
    ///   none.
    mutating func recordMention(in message: RecentMessage, among authors: MessageAuthors?) {
        let seq = message.seq
        guard seq > read else { return }
        let place = mentions.lastIndex { $0 <= seq }
        guard place.map({ mentions[$0] }) != seq else { return }
        let index = place.map { $0 + 1 } ?? 0
        mentions.insert(seq, at: index)
        let excess = mentions.count - Self.mentionsMaximum
        guard excess > 0 else { return }
        if index < excess {
            // An edit's mention that is not among the newest is not spared.
            mentions.remove(at: index)
        } else if authors?.has(mentions[excess - 1], by: message.author) ?? true {
            mentions.remove(at: excess - 1)
        } else if excess > Self.sparedMentionsMaximum {
            mentions.removeFirst()
        }
    }

    mutating func forgetMentions(where isGone: (SequenceNumber) -> Bool) {
        if mentions.contains(where: isGone) { mentions.removeAll(where: isGone) }
    }

    /// Writes each mention as its distance from the one before.
    func packMentions(into writer: inout ByteWriter) {
        writer.writeVarint(count: mentions.count)
        var last = read
        for seq in mentions {
            writer.writeVarint(seq.rawValue - last.rawValue)
            last = seq
        }
    }

    mutating func unpackMentions(
        from reader: inout ByteReader, upTo head: SequenceNumber
    ) throws(DecodeFailure) {
        let maximum = Self.mentionsMaximum + Self.sparedMentionsMaximum
        for _ in 0..<(try reader.readVarint(upTo: UInt64(maximum))) {
            mentions.append(try reader.readPosition(after: mentions.last ?? read, upTo: head))
        }
    }
}
