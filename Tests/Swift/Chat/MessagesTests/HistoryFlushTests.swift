import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Flushes of history")
struct HistoryFlushTests {
    /// The same commands go to a group that keeps everything in memory and to two that flush. These
    /// write their history files at different times, and one is restored now and then.
    struct Shadow {
        static let chats = [ChatID(1), ChatID(2)]
        static let users = (1...4).map { UserID($0) }

        var random: SeededRandom
        var groups = [TestGroup(), TestGroup(), TestGroup()]
        var posts: [Post] = []
        var versions: [UInt64] = [0, 0]

        init(seed: UInt64) { random = SeededRandom(seed: seed) }

        mutating func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }

        mutating func position(in chat: ChatID) throws -> SequenceNumber {
            guard case .description(let found) = try groups[0].ask(.describe(chat: chat)) else {
                return .zero
            }
            return SequenceNumber(random.below(found.head.rawValue + 3))
        }

        mutating func apply(_ command: MessageCommand) throws {
            let reply = try groups[0].apply(command)
            for index in 1...2 {
                #expect(try groups[index].apply(command) == reply)
                #expect(groups[index].effects == groups[0].effects)
            }
        }

        mutating func step() throws {
            let (chat, user) = (pick(Self.chats), pick(Self.users))
            switch random.below(40) {
            case 0..<18: try post(in: chat, by: user)
            case 18..<23 where !posts.isEmpty:
                var post = pick(posts)
                if random.chance(0.2) { post.body.text = "another text" }
                try apply(.post(post))
            case 23..<27: try change(chat, for: user)
            case 27..<31:
                try apply(.mark([Mark(chat: chat, user: user, read: try position(in: chat))]))
            case 31..<33:
                let step = pick([1, 900, 30_000, 30_000, 86_400_000, -86_400_000] as [Int64])
                for index in groups.indices { groups[index].now += step }
            case 33..<35:
                _ = groups[0].apply(bytes: [99])
                for index in 1...2 { groups[index].flush() }
            case 35..<38: groups[1 + random.below(2)].writeRun()
            case 38:
                while groups[2].writeRun() {}
                groups[2] = try groups[2].restored()
            default: break
            }
        }

        mutating func post(in chat: ChatID, by user: UserID) throws {
            // The clocks of the users are off by different times.
            let skew = pick([0, 0, -3, 45_000, -10_800_000] as [Int64])
            var post = Post(
                chat: chat, sender: user, clientID: groups[0].freshID(at: groups[0].now + skew),
                body: MessageBody(
                    text: Bytes(pick(["ferry", "bus", String(repeating: "x", count: 900)]))))
            if random.chance(0.2) { post.body.mentions = [pick(Self.users)] }
            if random.chance(0.1) { post.body.replyTo = try position(in: chat) }
            if random.chance(0.1) { post.body.attachments = ["a/17"] }
            if random.chance(0.1) { post.seen = try position(in: chat) }
            if random.chance(0.1), !posts.isEmpty { post.follows = pick(posts).clientID }
            if random.chance(0.4) { post.extras = try extras(in: chat) }
            posts.append(post)
            try apply(.post(post))
        }

        mutating func extras(in chat: ChatID) throws -> MessageExtras {
            let react = Amendment.Action.react(emoji: pick(["+", "-"]), isOn: random.chance(0.7))
            let action = pick([nil, .edit, .edit, .delete, react, react, .pin(isOn: true)])
            let target = random.chance(0.5) ? try position(in: chat) : SequenceNumber(pick([3, 5]))
            return MessageExtras(
                amendment: action.map { Amendment($0, of: target) }, type: pick([nil, "a/b"]),
                data: pick([nil, "1", "[2]"]))
        }

        mutating func change(_ chat: ChatID, for user: UserID) throws {
            let index = Int(chat.rawValue) - 1
            let member = ChatMember(user: user, role: .member)
            let action: MembershipChange.Action =
                versions[index] == 0
                ? .create(
                    kind: .group, history: index == 0 ? .all : .joined, title: "", members: [member]
                )
                : pick([.join([member]), .join([member]), .leave(user), .role(user, .admin)])
            versions[index] += 1
            let change = MembershipChange(
                chat: chat, version: versions[index], actor: user, action: action)
            for _ in 0...random.below(2) { try apply(.change(change)) }
        }

        mutating func check() throws {
            #expect(groups[1].machine.snapshot.encode() == groups[2].machine.snapshot.encode())
            var queries: [MessageQuery] = []
            for (chat, user) in Self.chats.flatMap({ chat in Self.users.map { (chat, $0) } }) {
                let seq = try position(in: chat)
                let span = ChatSpan(chat: chat, after: seq, through: try position(in: chat))
                let anchor = pick([PageAnchor.newest, .after(seq), .before(seq), .at(seq)])
                let time = WallTime(milliseconds: groups[0].now - Int64(random.below(60_000)))
                let before = pick([nil, EntryPlace(time: time, chat: chat, seq: seq)])
                queries += [
                    .page(chat: chat, user: user, anchor: anchor, limit: pick([1, 15, 200])),
                    .start(chat: chat, user: user), .positions(chat: chat, user: user),
                    .list(user: user, since: .zero, before: nil, limit: 5), .describe(chat: chat),
                    .totals([CountedChats(user: user, except: [])]), .entries([span]),
                    .unread([span]), .row(chat: chat, user: user),
                    .updates(user: user, since: .zero, after: ChatID(0)),
                    .search(
                        Search(user: user, words: "ferry", chat: nil, before: before, limit: 9)),
                ]
            }
            for query in queries {
                let answer = try groups[0].ask(query)
                #expect(try groups[1].ask(query) == answer, "\(query)")
                #expect(try groups[2].ask(query) == answer, "\(query)")
            }
        }
    }

    @Test("change no reply, effect or answer", .needsOptimizer, arguments: Workload.seeds(1...20))
    func shadow(seed: UInt64) throws {
        var shadow = Shadow(seed: seed)
        for step in 1...600 {
            try shadow.step()
            if step % 60 == 0 { try shadow.check() }
        }
        #expect(shadow.groups[2].machine.lastFlush.number > 10)
        #expect(shadow.groups[2].loadsCount > 0)
    }

    /// The chat of `TestGroup` with nothing in memory but its row.
    private func idle(_ fill: (inout TestGroup) throws -> Void) throws -> TestGroup {
        var group = try TestGroup(users: [1, 2])
        try fill(&group)
        group.flush()
        group.writeRun()
        return try group.restored()
    }

    @Test func `a new message to an idle chat reads no run, whatever the clocks of others`() throws
    {
        var group = try idle { _ = try $0.post(by: 2, id: $0.freshID(at: $0.now + 59_000)) }
        #expect(
            try group.post(by: 1, id: group.freshID(at: group.now - 3_600_000), seen: 2).seq == 3)
        #expect(group.loadsCount == 0)
    }

    @Test func `a member who returns gets the first answer for an old message`() throws {
        let id = ClientMessageID(
            time: WallTime(milliseconds: TestGroup.start + 50_000), random: (1, 1))
        var group = try idle { group in
            _ = try group.post(by: 2, id: id)
            _ = try group.change(2, .leave(UserID(2)))
        }
        #expect(try group.post(by: 2, id: id) == .refused(.notFound))
        _ = try group.change(3, .join([ChatMember(user: UserID(2), role: .member)]))
        let posted = try group.post(by: 2, id: id).posted
        #expect(posted?.isDuplicate == true && posted?.seq == SequenceNumber(2))
    }

    @Test func `own messages move the read position without a run`() throws {
        var group = try idle { group in
            for version: UInt64 in 2...9 {
                _ = try group.post(by: 1)
                _ = try group.change(version, .role(UserID(2), .admin))
                _ = try group.post(by: 2)
            }
        }
        group.now += 1
        for _ in 0..<60 { _ = try group.post(by: 1) }
        #expect(group.loadsCount == 0)
        // The read position has passed four of the eight rounds, up to the own message.
        #expect(try group.head(of: 1)?.unread == 5)
    }

    @Test func `entries that nobody can read are refused, not left out`() throws {
        var group = try idle { _ = try $0.post(by: 1) }
        let page = MessageQuery.page(
            chat: TestGroup.chat, user: UserID(1), anchor: .newest, limit: 9)
        group.chunks = []
        #expect(try group.ask(page) == .refused(.unreadable))
        #expect(try group.post(by: 1) == .refused(.unreadable))
    }

    @Test
    func `an idle chat of two takes less than 100 bytes, and a message less than its text and 24`()
        throws
    {
        var group = TestGroup()
        for chat: UInt64 in 1...500 {
            _ = try group.create(ChatID(chat), users: [chat, chat + 1], kind: .direct)
            for number: UInt64 in 0..<10 {
                group.now += 700
                _ = try group.post(by: chat + number % 2, seen: .max, in: ChatID(chat))
            }
        }
        group.flush()
        group.writeRun()
        #expect(group.machine.rowBytes < 500 * 100)
        #expect(group.machine.openBytes == 0)
        #expect(group.chunks.reduce(0) { $0 + $1.bytes.count } < 5_500 * ("hello".count + 24))
    }

    @Test func `large chats are the same packed and unpacked`() throws {
        var group = try TestGroup(users: Array(1...300))
        _ = try group.post(by: 7)
        let totals = MessageQuery.totals([CountedChats(user: UserID(300), except: [])])
        for version: UInt64 in 2...3 {
            group.flush()
            group.writeRun()
            group = try group.restored()
            #expect(try group.ask(totals) == .totals([UnreadTotals(messages: 1, chats: 1)]))
            _ = try group.change(version, .leave(UserID(version)))
        }
    }

    @Test(
        "leave snapshots and chunks that are restored or refused", .needsOptimizer,
        arguments: Array<UInt64>(1...8))
    func damage(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        var whole = try TotalityTests.full()
        whole.flush()
        whole.writeRun()
        _ = try whole.post(by: 2)
        let bytes = whole.machine.snapshot.encode()
        let used = bytes.array.indices.filter { bytes[$0] != 0 }
        var restoredCount = 0
        for _ in 0..<150 {
            var damaged = bytes.array
            damaged[used[values.random.below(used.count)]] = UInt8(values.random.below(256))
            guard let machine = TotalityTests.restore(Bytes(damaged)) else { continue }
            restoredCount += 1
            var group = whole
            group.machine = machine
            group.chunks = whole.chunks.map {
                EntryChunk(
                    chat: $0.chat, first: $0.first, count: $0.count, previousFlush: 0,
                    bytes: values.damaged($0.bytes))
            }
            for user: UInt64 in 1...3 {
                _ = try group.post(by: user, seen: 5)
                _ = try group.page(of: user)
                _ = try group.list(of: user, limit: 9)
            }
            group.flush()
            group.writeRun()
        }
        #expect(restoredCount > 0)
    }
}
