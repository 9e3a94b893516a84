import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("Search")
struct SearchTests {
    /// All pages.
    private func pages(
        _ words: String, by user: UInt64 = 1, limit: UInt16 = 30, in group: TestGroup
    ) throws -> [[FoundEntry]] {
        var search = Search(
            user: UserID(user), words: Bytes(words), chat: nil, before: nil, limit: limit)
        var pages: [[FoundEntry]] = []
        while case .found(let page) = try group.ask(.search(search)) {
            pages.append(page.hits)
            search.before = page.reached
            if page.reached == nil { break }
        }
        return pages
    }

    @Test(arguments: [0, 3, 5, 9] as [UInt64], [false, true])
    func `leaves out what the user has cleared`(through: UInt64, isFlushed: Bool) throws {
        var group = try TestGroup(users: [1])
        for _ in 2...5 { _ = try group.post("ferry", by: 1) }
        try group.restart(isFlushed: isFlushed)
        var search = Search(user: UserID(1), words: "ferry", chat: nil, before: nil, limit: 30)
        search.cleared = [ClearedChat(chat: TestGroup.chat, through: SequenceNumber(through))]
        var found: [UInt64]?
        if case .found(let page) = try group.ask(.search(search)) {
            found = page.hits.map(\.entry.seq.rawValue)
        }
        let all: [UInt64] = [5, 4, 3, 2]
        #expect(found == all.filter { $0 > through })
    }

    @Test(arguments: [
        ("The FERRY leaves.", "leaves ferry", true), ("The ferry leaves", "ferry stays", false),
        ("ferryman", "ferry", true), ("the ferryman", "ferry the", false), ("ferry", "erry", false),
        ("at 9:10, sharp", "9:10", true), ("10 to 9", "9:10", false), ("a a a b", "a-a-b", true),
        ("Fähre", "FAHRE", true), ("Fa\u{308}hre", "fähre", true), ("Straße", "STRASSE", true),
        ("Łódź", "lodz", true), ("İstanbul", "istanbul", true),
        ("ΟΔΌΣ", "οδος", true), ("«Паром»", "паром", true), ("пароход", "пар", true),
        ("مَرْحَبًا بك", "مرحبا", true),
        ("שָׁלוֹם", "שלום", true),

        ("नमस्ते दुनिया", "दुनिया", true),
        ("दिन", "दान", false), ("我们坐渡轮去", "渡轮", true), ("轮渡", "渡轮", false),
        ("明日フェリーに乗る", "フェリー", true),
        ("用iPhone拍", "ＩＰＨＯＮＥ", true), ("학교에 갑니다", "학교", true), ("เรือออกตอนเช้า", "ออก", true),
        ("yes👍🏽", "👍", true), ("I ❤️ it", "❤", true),
        ("\u{1112}\u{1161}\u{11A8}\u{1100}\u{116D}", "학교", true), ("학교", "하교", false),
        ("학교", "하", true), ("학교bus", "bus", true), ("ﾍﾟｰｼﾞ", "ページ", true),
        ("كتـــاب", "کتاب", true), ("علي", "علی", true), ("١٢٣", "۱۲۳", true), ("ﻻ", "لا", true),
        ("one\u{200B}two", "two", true), ("ﬁne 𝐁𝐨𝐥𝐝", "bold fine", true),
        ("Acme™ co", "acme co", true),
    ])
    func `compares words of any script without case and accents`(
        text: String, words: String, isFound: Bool
    ) throws {
        var group = try TestGroup(users: [1])
        _ = try group.post(Bytes(text), by: 1)
        #expect(try pages(words, in: group).map(\.count) == [isFound ? 1 : 0])
    }

    @Test(arguments: [(3, false), (5, true)])
    func `wants a flush when it has often scanned many open entries`(
        count: Int, wantsFlush: Bool
    ) throws {
        var group = try TestGroup(users: [1])
        group.rules.version = MachineRules.newestVersion(in: .oldestServed)
        let text = Bytes(Array(repeating: UInt8(ascii: "a"), count: 4_000))
        for _ in 0..<count { _ = try group.post(text, by: 1) }
        let search = MessageQuery.search(
            Search(user: UserID(1), words: "ferry", chat: nil, before: nil, limit: 30))
        for _ in 0..<100 { _ = group.machine.serve(search.encoded()) }
        #expect(!group.machine.wantsFlush)
        for _ in 0..<12_000 { _ = group.machine.serve(search.encoded()) }
        #expect(group.machine.wantsFlush == wantsFlush)
        group.flush()
        #expect(!group.machine.wantsFlush)
    }

    @Test(arguments: ["x", "FERRY", "Férry", "Donaudampfschifffahrt"])
    func `finds a word at each place of a text`(word: String) throws {
        var group = try TestGroup(users: [1])
        for before in 0..<34 {
            for after in [0, 1, 7, 8, 20] {
                let (left, right) = (
                    String(repeating: ".", count: before), String(repeating: " ", count: after)
                )
                _ = try group.post(Bytes(left + word + right), by: 1)
            }
        }
        #expect(try pages(word, in: group).joined().count == 34 * 5)
    }

    @Test func `takes 1 to 8 words of 256 bytes`() throws {
        let group = try TestGroup(users: [1])
        for words in ["a b c d e f g h", String(repeating: "a", count: 256)] {
            #expect(try pages(words, in: group).count == 1)
            #expect(try pages(words + (words.count < 256 ? " i" : "a"), in: group).isEmpty)
        }
        #expect(try pages(" ?! ", in: group).isEmpty)
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `finds each hit of all chats once, the newest first`(seed: UInt64) throws {
        var (group, random) = (TestGroup(), SeededRandom(seed: seed))
        for chat in 1...9 as ClosedRange<UInt64> {
            _ = try group.create(ChatID(chat), users: chat < 9 ? [1, 2] : [2])
        }
        var expected: [EntryPlace] = []
        for _ in 0..<400 {
            group.now += Int64(random.below(2))
            let (chat, isHit) = (ChatID(UInt64(1 + random.below(9))), random.chance(0.3))
            let posted = try #require(
                try group.post(isHit ? "a ferry" : "a bus", by: 2, in: chat).posted)
            if isHit, chat != ChatID(9) {
                expected.append(EntryPlace(time: posted.time, chat: chat, seq: posted.seq))
            }
        }
        #expect(
            try pages("ferry", limit: 7, in: group).joined().map(\.place) == expected.sorted(by: >))
    }

    @Test func `finds nothing from before a join that hides it, or after a removal`() throws {
        var group = try TestGroup(users: [1], history: .joined)
        _ = try group.post("ferry", by: 1)
        _ = try group.change(2, .join([ChatMember(user: UserID(2), role: .member)]))
        _ = try group.post("ferry", by: 1)
        #expect(try pages("ferry", by: 2, in: group).joined().map(\.entry.seq.rawValue) == [4])
        _ = try group.change(3, .leave(UserID(2)))
        #expect(try pages("ferry", by: 2, in: group) == [[]])
    }

    @Test func `ends a page after 512 KiB, also without hits`() throws {
        var group = try TestGroup(users: [1])
        _ = try group.post("ferry", by: 1)
        for _ in 0..<12 { _ = try group.post(Bytes(String(repeating: "ä ", count: 33_334)), by: 1) }
        #expect(try pages("ferry", in: group).map(\.count) == [0, 0, 1])
    }

    @Test func `flushed entries that are ruled out count towards the end of a page`() throws {
        var group = try TestGroup(users: [1])
        for text: Bytes in ["bus", "ferry", "bus", "ferry", "bus"] {
            _ = try group.post(text, by: 1)
        }
        for _ in 0..<8 { _ = try group.post(Bytes(String(repeating: "a ", count: 50_000)), by: 1) }
        try group.restart(isFlushed: true)
        let found = try pages("ferry", limit: 1, in: group)
        #expect(found.map { $0.map(\.entry.seq.rawValue) } == [[], [5], [3], []])
    }

    @Test func `old entries are read from a view that later commands leave alone`() throws {
        var group = try TestGroup(users: [1])
        for _ in 0..<100 { _ = try group.post(by: 1) }
        try group.restart(isFlushed: true)
        for _ in 0..<10 { _ = try group.post(by: 1) }
        let queries = [PageAnchor.newest, .after(SequenceNumber(101)), .after(SequenceNumber(100))]
            .map {
                MessageQuery.page(
                    chat: TestGroup.chat, user: UserID(1), anchor: $0, limit: $0 == .newest ? 5 : 15
                )
                .encoded()
            }
        var loads = 0
        let responses = queries.map(group.machine.respond)
        let answer = group.resolve(responses[2], counting: &loads).0
        _ = try group.post(by: 1)
        let read: [Bytes?] = responses.map { response in
            guard case .reading = response else { return nil }
            return group.resolve(response, counting: &loads).0
        }
        #expect(read == [nil, nil, answer])
    }
}
