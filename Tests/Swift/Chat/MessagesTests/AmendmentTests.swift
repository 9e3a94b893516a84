import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

extension TestGroup {
    mutating func amend(
        _ seq: UInt64, _ action: Amendment.Action, by user: UInt64, text: Bytes = "",
        data: Bytes? = nil, id: ClientMessageID? = nil
    ) throws -> MessageReply {
        var post = Post(
            chat: Self.chat, sender: UserID(user), clientID: id ?? freshID(),
            body: MessageBody(text: text))
        post.extras = MessageExtras(
            amendment: Amendment(action, of: SequenceNumber(seq)), data: data)
        return try apply(.post(post))
    }

    fileprivate func entry(_ seq: UInt64, for user: UInt64 = 1) throws -> ChatEntry {
        try #require(try page(of: user, .at(SequenceNumber(seq)), limit: 1)?.first)
    }

    fileprivate func pins() throws -> [UInt64]? {
        guard case .list(_, let rows, _, _) = try ask(.row(chat: Self.chat, user: UserID(1))) else {
            return nil
        }
        return rows.first?.details?.pins.map(\.rawValue)
    }

    fileprivate func search(_ words: Bytes) throws -> [UInt64] {
        let search = Search(user: UserID(1), words: words, chat: nil, before: nil, limit: 9)
        guard case .found(let page) = try ask(.search(search)) else { return [] }
        return page.hits.map(\.entry.seq.rawValue)
    }

    /// Leaves nothing in memory but rows, if `isFlushed`.
    fileprivate mutating func settle(_ isFlushed: Bool) throws {
        if isFlushed {
            flush()
            writeRun()
        }
        self = try restored()
    }
}

/// User 1 owns the group chat, and entry 2 is a message of user 2.
@Suite("Amendments")
struct AmendmentTests {
    private static let like = Amendment.Action.react(emoji: "+", isOn: true)

    private func group(users: UInt64 = 3) throws -> TestGroup {
        var group = try TestGroup(users: Array(1...users))
        _ = try group.post("ferry", by: 2)
        return group
    }

    @Test(arguments: [false, true])
    func `an edit replaces the text, and data only if it has some`(isFlushed: Bool) throws {
        var group = try group()
        let sent = try group.entry(2)
        #expect(try group.amend(2, .edit, by: 2, text: "bus", data: "7").posted?.ord == 1)
        try group.settle(isFlushed)
        _ = try group.amend(2, .edit, by: 2, text: "tram")
        try group.settle(isFlushed)
        let shown = try group.entry(2)
        #expect(shown.body?.text == "tram")
        #expect(shown.details.prefix(2) == [.data("7"), .edited(SequenceNumber(4))])
        #expect(EntryDigest.digest(of: shown, after: try group.entry(1).digest) == sent.digest)
        #expect(try group.head(of: 1)?.unread == 1)
        #expect(try ["ferry", "bus", "tram"].map { try group.search($0) } == [[], [], [2]])
    }

    @Test(arguments: [false, true])
    func `a deletion withholds the message and its edits, and ends its pin`(isFlushed: Bool) throws
    {
        var group = try group()
        _ = try group.amend(2, .edit, by: 2, text: "bus", data: "7")
        _ = try group.amend(2, .pin(isOn: true), by: 1)
        _ = try group.amend(2, Self.like, by: 3)
        try group.settle(isFlushed)
        #expect(try group.pins() == [2])
        #expect(try group.amend(2, .delete, by: 1).seq == 6)
        try group.settle(isFlushed)
        let span = ChatSpan(chat: TestGroup.chat, after: .zero, through: SequenceNumber(3))
        guard case .entries(let posted) = try group.ask(.entries([span])) else { throw Missing() }
        for entry in [try group.entry(2), try group.entry(3)] + posted.dropFirst().map(\.entry) {
            #expect(entry.body == nil && entry.details.contains(.deleted))
            #expect(!entry.details.contains(.data("7")))
            let before = try group.entry(entry.seq.rawValue - 1).digest
            #expect(EntryDigest.digest(of: entry, after: before) == entry.digest)
        }
        #expect(try group.pins() == [] && group.search("bus") == [])
        for action in [.edit, Self.like] {
            #expect(try group.amend(2, action, by: 2) == .refused(.targetMissing))
        }
        #expect(try group.amend(2, .delete, by: 2).posted?.isDuplicate == true)
    }

    private struct Missing: Error {}

    @Test(arguments: [false, true])
    func `reactions count each user once, and name the reader first`(isFlushed: Bool) throws {
        var group = try group(users: 14)
        for user: UInt64 in 1...14 { _ = try group.amend(2, Self.like, by: user) }
        try group.settle(isFlushed)
        let again = try group.amend(2, Self.like, by: 5).posted
        #expect(again?.isDuplicate == true && again?.seq == SequenceNumber(16))
        #expect(try group.amend(2, .react(emoji: "+", isOn: false), by: 1).seq == 17)
        #expect(try group.amend(2, .react(emoji: "-", isOn: false), by: 1).seq == 17)
        let users = ([14] + (2...10)).map { UserID($0) }
        #expect(
            try group.entry(2, for: 14).details
                == [.reactions([Reaction(emoji: "+", count: 13, users: users)])])
    }

    @Test(arguments: [false, true])
    func `authors edit, admins also delete and pin, and all react`(isFlushed: Bool) throws {
        for (action, allowed): (Amendment.Action, [UInt64]) in [
            (.edit, [2]), (.delete, [1, 2]), (.pin(isOn: true), [1]), (Self.like, [1, 2, 3]),
        ] {
            for user: UInt64 in 1...4 {
                var group = try group()
                try group.settle(isFlushed)
                let reply = try group.amend(2, action, by: user)
                if allowed.contains(user) {
                    #expect(reply.seq == 3)
                } else {
                    #expect(reply == .refused(user == 4 ? .notFound : .notAllowed))
                }
            }
        }
    }

    @Test func `in a direct chat both pin, and a blocked user only deletes`() throws {
        var group = TestGroup()
        _ = try group.create(users: [1, 2], kind: .direct)
        _ = try group.post(by: 2)
        #expect(try group.amend(2, .pin(isOn: true), by: 2).seq == 3)
        #expect(try group.amend(2, .delete, by: 1) == .refused(.notAllowed))
        _ = try group.change(2, .mayWrite(UserID(2), false))
        for action in [.edit, Self.like, .pin(isOn: false)] {
            #expect(try group.amend(2, action, by: 2) == .refused(.notAllowed))
        }
        #expect(try group.amend(2, .delete, by: 2).seq == 4)
    }

    @Test func `only a message that the user can read is a target`() throws {
        var group = try TestGroup(users: [1], history: .joined)
        _ = try group.post(by: 1)
        _ = try group.change(2, .join([ChatMember(user: UserID(2), role: .member)]))
        for seq: UInt64 in [0, 2, 3, 4, .max] {
            #expect(try group.amend(seq, Self.like, by: 2) == .refused(.targetMissing))
        }
    }

    @Test(arguments: [false, true])
    func `a repeat gets the first answer and undoes nothing`(isFlushed: Bool) throws {
        var group = try group()
        let id = group.freshID()
        _ = try group.amend(2, Self.like, by: 1, id: id)
        _ = try group.amend(2, .react(emoji: "+", isOn: false), by: 1)
        try group.settle(isFlushed)
        #expect(try group.amend(2, Self.like, by: 1, id: id).seq == 3)
        #expect(try group.amend(2, .delete, by: 1, id: id) == .refused(.clientIDConflict))
        #expect(try group.post("", by: 1, id: id) == .refused(.clientIDConflict))
        #expect(try group.entry(2).details == [])
    }

    @Test func `reactions, pins and pages have bounds`() throws {
        var group = try group()
        for number in 0...40 {
            let action = Amendment.Action.react(emoji: Bytes("\(number)"), isOn: true)
            let reply = try group.amend(2, action, by: number < 20 ? 1 : 2)
            #expect((reply == .refused(.tooManyReactions)) == (number == 40))
        }
        guard case .reactions(let shown)? = try group.entry(2).details.last else { throw Missing() }
        // All of the reader's, and the other user's half of the 20 places.
        #expect(shown.count == 30)
        let seqs = try (0...100).map { _ in try group.post("", by: 1).seq }
        for seq in seqs {
            let reply = try group.amend(seq, .pin(isOn: true), by: 1)
            #expect((reply == .refused(.tooManyPins)) == (seq == seqs.last))
        }
        let long = Bytes(String(repeating: "x", count: 100_000))
        for seq in seqs.prefix(8) { _ = try group.amend(seq, .edit, by: 1, text: long) }
        #expect(try group.page(of: 1, .after(SequenceNumber(seqs[0] - 1)))?.count == 5)
    }

    @Test func `a page of dense data has no more values than a parser accepts`() throws {
        var group = try group()
        let data = Bytes("[" + String(repeating: "0,", count: 8_000) + "0]")
        for _ in 0..<40 { _ = try group.amend(2, .edit, by: 2, data: data) }
        let count = try #require(try group.page(of: 1)).count
        #expect(count > 1 && count * 8_002 < JSONValue.valuesMaximum)
    }

    @Test(.needsOptimizer) func `an old message finds its amendment behind many others`() throws {
        var group = try group()
        _ = try group.post(by: 1)
        for round in 0..<4 {
            for number in 0..<300 {
                _ = try group.amend(3, .react(emoji: "+", isOn: number % 2 == 0), by: 2)
            }
            if round == 1 { _ = try group.amend(2, .edit, by: 2, text: "bus") }
            try group.settle(true)
        }
        #expect(try group.entry(2).body?.text == "bus")
        #expect(group.machine.rowBytes < 150)
        group.chunks.removeAll { $0.chat != TestGroup.chat }
        #expect(try group.page(of: 1, .after(.zero)) == nil)
        #expect(try group.amend(2, .delete, by: 2) == .refused(.unreadable))
    }

    @Test func `the chain covers a reaction's emoji and target`() {
        var entry = ChatEntry(
            seq: SequenceNumber(6), ord: 2, time: WallTime(milliseconds: 5), from: UserID(1),
            kind: .react, digest: 0)
        entry.details = [.amendment(Amendment(Self.like, of: SequenceNumber(2)))]
        let fields: Bytes = "emoji\0\0\0\u{1}+on\0\0\0\u{4}true"
        #expect(
            EntryDigest.bodyHash(of: entry) == XXH64.hash(fields, seed: XXH64.hash("\0" as Bytes)))
        var other = entry
        other.details = [.amendment(Amendment(Self.like, of: SequenceNumber(3)))]
        #expect(EntryDigest.digest(of: entry, after: 0) != EntryDigest.digest(of: other, after: 0))
    }
}
