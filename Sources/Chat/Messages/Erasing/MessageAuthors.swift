internal import Base

/// Who wrote the messages of a chat that are pinned or count as mentions. An erasure ends both, and
/// reads no entry.
///
/// It can have further messages until the next seal.
struct MessageAuthors: Sendable {
    private var messages = SortedMap<UserID, [SequenceNumber]>()

    init() {}

    var isEmpty: Bool { messages.isEmpty }

    mutating func record(_ seq: SequenceNumber, by author: UserID) {
        if messages[author] == nil { messages[author] = [] }
        messages.update(author) { if $0.last != seq { $0.append(seq) } }
    }

    func has(_ seq: SequenceNumber, by author: UserID) -> Bool {
        messages[author]?.lastIndex(of: seq) != nil
    }

    func author(of seq: SequenceNumber) -> UserID? {
        messages.first { $0.value.contains(seq) }?.key
    }

    func hasMessages(of erased: SortedMap<UserID, UInt64>) -> Bool {
        !erased.isEmpty && messages.contains { !$0.value.isEmpty && erased[$0.key] != nil }
    }

    /// The authors stay, so the chat still says that its pins and mentions do not follow from its
    /// entries.
    mutating func takeMessages(of erased: SortedMap<UserID, UInt64>) -> [SequenceNumber] {
        var taken: [SequenceNumber] = []
        for author in messages.keys where erased[author] != nil {
            taken += messages[author] ?? []
            messages[author] = []
        }
        return taken
    }

    func keeping(_ kept: Set<SequenceNumber>) -> MessageAuthors {
        var rest = MessageAuthors()
        for (author, all) in messages {
            for seq in all.filter(kept.contains).sorted() { rest.record(seq, by: author) }
        }
        return rest
    }
}

extension MessageAuthors: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: messages.count)
        for (author, all) in messages {
            writer.writeVarint(author.rawValue)
            writer.writeVarint(count: all.count)
            for seq in all { writer.writeVarint(seq.rawValue) }
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let author = UserID(try reader.readVarint())
            var all: [SequenceNumber] = []
            for _ in 0..<(try reader.readVarintCount()) {
                all.append(SequenceNumber(try reader.readVarint()))
            }
            messages[author] = all
        }
    }
}

extension ChatState {
    /// Ends the pins and mentions of these users' messages.
    mutating func forgetMessages(of erased: SortedMap<UserID, UInt64>) {
        guard authors.hasMessages(of: erased) else { return }
        // Only used for look-ups.
        let gone = Set(authors.takeMessages(of: erased))
        pins.removeAll(where: gone.contains)
        for member in members.indices { members[member].forgetMentions(where: gone.contains) }
    }

    func withoutMessages(of erased: SortedMap<UserID, UInt64>) -> ChatState {
        var chat = self
        chat.forgetMessages(of: erased)
        return chat
    }
}
