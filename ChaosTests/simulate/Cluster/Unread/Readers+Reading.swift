import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire

/// What readers change only for themselves: positions, following, blocks and clearing.
extension Readers {
    /// The head, or an entry that may have left the recent list.
    mutating func somePosition(in chat: Int) -> SequenceNumber {
        let head = chats[chat].head.rawValue
        return SequenceNumber(head - random.below(min(head, random.choice(of: [1, 1, 3, 10]))))
    }

    mutating func mark(_ chat: Int, by reader: Int) throws(Violation) {
        let thread = someThread(in: chat, for: reader).map { ThreadFilter.replies(to: $0) }
        let choices: [ThreadFilter] = [
            .everything, .withoutReplies, .withoutReplies, thread ?? .everything,
            thread ?? .everything,
        ]
        try mark(somePosition(in: chat), in: random.choice(of: choices), of: chat, by: reader)
    }

    mutating func mark(
        _ seq: SequenceNumber, in readScopes: ThreadFilter, of chat: Int, by reader: Int
    ) throws(Violation) {
        var marks = MarksRequest(read: seq)
        marks.threads = readScopes
        let route = APIRoute("PUT", Bytes(chats[chat].path + "/marks"))
        try expect(Request(route, body: marks.encoded()), by: reader)
        chats[chat].mark(seq, in: readScopes, by: reader)
    }

    /// Marks the whole chat as read, as a client without threads does. Sometimes only replies are
    /// still unread at that point.
    mutating func readAtOnce(_ chat: Int, by reader: Int) throws(Violation) {
        if random.chance(0.5) {
            try mark(chats[chat].head, in: .withoutReplies, of: chat, by: reader)
        }
        try mark(chats[chat].head, in: .everything, of: chat, by: reader)
        try checkNothingWaits(in: chat, for: reader, after: "a plain mark")
    }

    /// Marks the whole chat as read, as a client with threads does: each unread thread that the
    /// server lists, and then the main conversation.
    mutating func readEachScope(of chat: Int, by reader: Int) throws(Violation) {
        for row in try threads(of: reader, filter: "&unread=true&chat=\(chats[chat].id.digits)")
            .rows
        {
            try mark(chats[chat].head, in: .replies(to: row.thread), of: chat, by: reader)
        }
        try mark(chats[chat].head, in: .withoutReplies, of: chat, by: reader)
        try checkNothingWaits(in: chat, for: reader, after: "a mark in each column")
    }

    private mutating func checkNothingWaits(
        in chat: Int, for reader: Int, after marks: String
    ) throws(Violation) {
        let row = try row(of: chat, for: reader).row
        guard row.unread + row.repliesUnread + row.mentions + row.repliesMentions == 0,
            !row.hasMoreUnread
        else { throw wrong("\(marks) leaves \(row.counts)", in: chat, for: reader) }
        cluster.count(.chatsReadToTheEnd)
    }

    mutating func changeFollowing(in chat: Int, by reader: Int) throws(Violation) {
        guard let first = someThread(in: chat, for: reader) else { return }
        let isFollowing = random.chance(0.5)
        let request = Request(
            "PUT", chats[chat].path + "/threads/\(first.rawValue)",
            ["following": .bool(isFollowing)])
        if try expect(request, by: reader) { chats[chat].unsettled[reader].append(first) }
        chats[chat].setFollowing(isFollowing, of: first, by: reader)
    }

    /// Lifts a block more often than it begins one, so that most counts are exact.
    mutating func changeBlock(by reader: Int) throws(Violation) {
        let blocked = people.indices.filter { blocks[reader][$0] == .yes }
        let other =
            blocked.isEmpty || random.chance(0.2)
            ? random.below(Self.count) : random.choice(of: blocked)
        let (setting, ends) = (Setting.block(by: reader, of: other), blocked.contains(other))
        guard other != reader, !frozen.contains(setting) else { return }
        // Lets the nodes cache the list. No chat changes before the next request, so only the block
        // can make them renew it.
        try checkList(of: reader)
        let user = people[other].user
        let request = Request(ends ? .unblock(user, block: 0) : .block(user, block: 0))
        if try expect(request, by: reader) { frozen.insert(setting) }
        blocks[reader][other] = Certainty(!ends)
        try checkList(of: reader)
    }

    /// Waits until an unread message has expired, and checks the list again. Only the clock has
    /// changed the counts in between.
    mutating func awaitRecount(of reader: Int) throws(Violation) {
        guard let end = try checkList(of: reader).compactMap(\.recount).min() else { return }
        let milliseconds = end.milliseconds - world.wall.milliseconds + 100
        guard milliseconds <= 1_200 else { return }
        pass(nanoseconds: milliseconds * Nanoseconds.millisecond)
        try checkList(of: reader)
    }

    /// Checks that a message ends an archiving with `until_message`. It must come last in a run,
    /// because the check of totals expects no archived chat.
    mutating func returnFromArchive() throws(Violation) {
        guard let reader = chats[0].readers.last(where: { blocks[$0][Self.owner] == .no }) else {
            return
        }
        let body: JSONValue = ["archived": true, "until_message": true]
        if try expect(Request("PUT", chats[0].path + "/settings", body), by: reader) { return }
        guard try row(of: 0, for: reader).row.settings.isArchived else {
            throw wrong("the chat is not archived", in: 0, for: reader)
        }
        try post(CountedChat.Draft(author: Self.owner), to: 0)
        if try checkList(of: reader).contains(where: \.settings.isArchived) {
            throw wrong("a message leaves the chat archived", in: 0, for: reader)
        }
    }

    mutating func clear(_ chat: Int, by reader: Int) throws(Violation) {
        let (setting, seq) = (Setting.clearing(by: reader, chat: chat), somePosition(in: chat))
        guard !frozen.contains(setting), seq > chats[chat].members[reader]?.cleared ?? seq else {
            return
        }
        let request = Request(
            "PUT", chats[chat].path + "/settings", ["hidden_through": .number(of: seq)])
        if try expect(request, by: reader) { frozen.insert(setting) }
        chats[chat].members[reader]?.cleared = seq
    }
}
