internal import Base

/// The authors of a chat's messages that are pinned or are unread mentions. Erasing a user removes
/// the pins and mentions of that user's messages, and with this table it need not read any entry.
///
/// Messages that are no longer pinned or unread stay in the table until the next flush.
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

    /// Whether the table has a message of one of the erased users, who are the keys of `erased`.
    func hasMessages(of erased: SortedMap<UserID, UInt64>) -> Bool {
        !erased.isEmpty && messages.contains { !$0.value.isEmpty && erased[$0.key] != nil }
    }

    /// Removes and returns the messages of these users. The authors stay as keys, so the table does
    /// not become empty. If it did, a snapshot might leave out the chat's pins and mentions and
    /// derive them from its entries, which would bring the removed ones back.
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
    /// Removes the pins and mentions of these erased users' messages.
    mutating func forgetMessages(of erased: SortedMap<UserID, UInt64>) {
        guard authors.hasMessages(of: erased) else { return }
        // Used only for lookups, so its order does not matter.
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
