import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension TestGroup {
    fileprivate init(in format: ClusterFormat) throws {
        self.init()
        begin(format)
        _ = try create(users: [1, 2, 3])
    }

    fileprivate mutating func begin(_ format: ClusterFormat) {
        rules.version = MachineRules.newestVersion(in: format)
        machine.follow(rules)
    }

    /// Adds entries of each stored form, with `word` in their content.
    fileprivate mutating func chat(saying word: Bytes) throws {
        let imported = ImportedEntry(
            source: Bytes(word.array + Array("\(index)".utf8)), time: WallTime(milliseconds: now),
            from: UserID(1), body: MessageBody(text: word))
        let batch = EntryImport(chat: Self.chat, isDryRun: false, entries: [imported])
        let head = try entries().count
        _ = try apply(.importEntries(batch))
        let first = try post(word, by: 1).seq
        let deleted = try send(MessageBody(text: word, mentions: [UserID(2)]), nil, by: 1).seq
        _ = try reply(word, to: first, by: 2)
        _ = try amend(first, .edit, by: 1, text: word)
        _ = try amend(deleted, .delete, by: 1)
        try decide(.title(try #require(word.text)))
        // Enough for several chunks.
        for _ in 1...3 { _ = try post(Bytes(String(repeating: "x", count: 1_500)), by: 3) }
        _ = try post(word, by: 3)
        #expect(try entries().count == head + 11)
    }

    fileprivate func entries() throws -> [ChatEntry] { try #require(try page(of: 2)) }

    fileprivate func digests() throws -> [UInt64] { try entries().map(\.digest) }

    /// The digest that replicas compare.
    fileprivate func chain() throws -> UInt64? {
        guard case .description(let chat) = try ask(.describe(chat: Self.chat)) else { return nil }
        return chat.digest
    }

    /// The digests of the entries as the leader pushes them.
    fileprivate var pushedDigests: [UInt64: UInt64] {
        var (events, digests) = ([DeliveryEvent](), [UInt64: UInt64]())
        for change in changes { machine.addEvents(of: change, where: { _ in true }, to: &events) }
        for case .appended(_, let entry, _, _) in events {
            digests[entry.seq.rawValue] = entry.digest
        }
        return digests
    }

    /// Checks that pages, lists, threads, searches and hooks all show these digests.
    fileprivate func expectEverywhere(_ expected: [UInt64], word: Bytes) throws {
        #expect(try digests() == expected)
        let span = ChatSpan(
            chat: Self.chat, after: .zero, through: SequenceNumber(UInt64(expected.count)))
        let search = Search(user: UserID(2), words: word, chat: nil, before: nil, limit: 50)
        guard case .entries(let posted) = try ask(.entries([span])),
            case .found(let found) = try ask(.search(search))
        else { throw DecodeFailure.invalid(what: "answer", offset: 0) }
        #expect(posted.map(\.entry.digest) == expected)
        let threads: [ChatEntry] = try entries().compactMap(\.thread).flatMap {
            try #require(try entries(of: Self.query(PageFilter(threads: .replies(to: $0)))))
        }
        let last: ChatEntry = try #require(try listed(for: 2).last)
        #expect(!found.hits.isEmpty && !threads.isEmpty)
        for entry in found.hits.map(\.entry) + threads + [last] {
            #expect(entry.digest == expected[Int(entry.seq.rawValue) - 1], "\(entry.seq)")
        }
    }

    /// Checks the digests in memory, and after a restart, a flush, a split and a purge.
    fileprivate mutating func expectForEver(_ expected: [UInt64], word: Bytes) throws {
        try expectEverywhere(expected, word: word)
        try restart(isFlushed: false)
        try expectEverywhere(expected, word: word)
        flush()
        try expectEverywhere(expected, word: word)
        try restart(isFlushed: false)
        try expectEverywhere(expected, word: word)
        let isLow: Bool = PartitionID.of(chat: Self.chat).rawValue < 512
        let half: PartitionRange = isLow ? 0..<512 : 512..<1_024
        machine = machine.successor(GroupShare(machine.group, partitions: half))
        machine.follow(rules)
        try expectEverywhere(expected, word: word)
        #expect(try apply(.purge) == .marked)
        try purge()
        try expectEverywhere(expected, word: word)
    }
}

@Suite("The digests that clients see")
struct HeaderDigestTests {
    @Test func `are the same for entries that differ only in their content`() throws {
        var (one, other) = (try TestGroup(in: .eighth), try TestGroup(in: .eighth))
        try one.chat(saying: "ferry")
        try other.chat(saying: "tram")
        let digests = try one.digests()
        #expect(Set(digests).count == digests.count)
        #expect(one.pushedDigests == other.pushedDigests && one.pushedDigests.count == 11)
        #expect(one.pushedDigests.allSatisfy { digests[Int($0.key) - 1] == $0.value })
        try one.expectForEver(digests, word: "ferry")
        try other.expectForEver(digests, word: "tram")
        #expect(try one.chain() != other.chain())
    }

    @Test(arguments: [false, true])
    func `stay as they were for entries from before the upgrade`(isFlushed: Bool) throws {
        var one = try TestGroup(in: .seventh)
        try one.chat(saying: "ferry")
        let old = try one.digests()
        #expect(try one.chain() == old.last)
        try one.restart(isFlushed: isFlushed)
        var (other, outdated) = (one, one)
        one.begin(.eighth)
        other.begin(.eighth)
        try one.expectEverywhere(old, word: "ferry")

        try one.chat(saying: "ferry")
        try other.chat(saying: "tram")
        try outdated.chat(saying: "ferry")
        let digests = try one.digests()
        #expect(digests.starts(with: old))
        #expect(try Set(digests).intersection(outdated.digests()) == Set(old))
        #expect(try one.chain() == outdated.chain())
        try one.expectForEver(digests, word: "ferry")
        try other.expectForEver(digests, word: "tram")
    }

    @Test func `stay when their messages expire`() throws {
        var group = try TestGroup(in: .seventh)
        try group.setExpiry(seconds: 60)
        _ = try group.post("ferry", by: 1)
        group.begin(.eighth)
        _ = try group.post("tram", by: 1)
        let digests = try group.digests()
        group.wait(seconds: 61)
        try group.purge()
        #expect(try group.stored("ferry", "tram") == [] && group.digests() == digests)
    }

    @Test func `reveal that a lost message was sent again`() throws {
        var group = try TestGroup(in: .eighth)
        // A client makes its id before the message arrives.
        let id = group.freshID(at: group.now - 1)
        var (later, another) = (group, group)
        later.now += 1
        _ = try group.post(by: 1, id: id)
        _ = try later.post(by: 1, id: id)
        _ = try another.post(by: 1)
        #expect(try Set([group, later, another].map { try $0.digests()[1] }).count == 3)
    }

    /// Devices store these values. An independent program calculated them.
    @Test func `follow the test vectors`() throws {
        var group = try TestGroup(in: .eighth)
        group.now += 1
        let id = try #require(ClientMessageID("018bcfe5-6801-7000-8000-00000000002a"))
        _ = try group.post("Hi", by: 1, id: id)
        let earlier = try #require(ClientMessageID("018bcfe5-6800-7000-8000-00000000002a"))
        _ = try group.post("Hi", by: 1, id: earlier)
        let expected: [UInt64] = [
            0x2468_cd01_820e_3a78, 0xd655_5ef8_b87e_34b2, 0x0935_4b2b_9645_9d09,
        ]
        #expect(try group.digests() == expected)
        #expect(try group.entries().map { EntryDigest.headerDigest(of: $0) } == expected)
    }
}
