internal import Base

/// How far a member has read the main conversation of a chat, or one thread. Together with the
/// chat's list of its newest messages (`RecentMessages`), it says what is unread there.
struct ReadPosition: Sendable {
    static let mentionsMaximum = 64
    /// Besides the newest `mentionsMaximum`, a position keeps this many earlier mentions that
    /// another sender's mentions have pushed out. They count again if the member blocks that
    /// sender, so a flood cannot erase them.
    private static let sparedMentionsMaximum = 16

    private(set) var read: SequenceNumber
    /// The unread messages that mention the member, ascending: the newest, and the spared earlier
    /// ones.
    private(set) var mentions: [SequenceNumber] = []
    /// The member's unread messages that `RecentMessages` no longer has.
    var older: OlderMessages?

    init(at read: SequenceNumber) { self.read = read }

    /// Does nothing unless `seq` lies after `read`.
    mutating func raise(to seq: SequenceNumber) {
        guard seq > read else { return }
        read = seq
        if !mentions.isEmpty { mentions.removeAll { $0 <= seq } }
        older = older?.after(seq)
    }

    /// Records a mention. It need not be the newest, because an edit can add a mention to an
    /// earlier message.
    ///
    /// - Parameter authors: who wrote the chat's messages with mentions. Nil before cluster format
    ///   4, which keeps only the newest `mentionsMaximum`.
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
            // An edit has added a mention that is too old to be among the newest, so it is dropped.
            mentions.remove(at: index)
        } else if authors?.has(mentions[excess - 1], by: message.author) ?? true {
            // The sender pushes out an earlier mention of their own, which is not spared.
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
