import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("The index of amendments")
struct AmendmentIndexTests {
    /// What a request takes: blocks and bytes that it loads, and bytes that the leader adds to it.
    private struct Work {
        var blocks = 0
        var bytes = 0

        init(of response: MachineResponse?, in group: TestGroup) throws {
            switch response {
            case nil: break
            case .now(let result)?: bytes = result.count
            case .reading(let reading)?:
                let result = try reading.run { (place) throws(FlushedPlace) in
                    let chunks = group.chunks.filter {
                        $0.chat == place.chat && $0.contains(place.seq)
                    }
                    blocks += 1
                    return chunks
                }
                bytes = result.count
            }
        }
    }

    private static func action(_ random: inout SeededRandom) -> Amendment.Action {
        switch random.below(40) {
        case 0: .delete
        case 1..<5: .pin(isOn: random.chance(0.5))
        case 5..<15: .edit
        default: .react(emoji: Bytes("\(random.below(3))"), isOn: random.chance(0.7))
        }
    }

    /// The model stays in format 2 and never flushes, so it has only records in memory.
    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `gives what records give, wherever flushes and the upgrade lie`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var model = try TestGroup(users: [1, 2, 3])
        var group = model
        let upgrade = Int(seed % 3) * 90
        for step in 0..<320 {
            if step == upgrade { group = TestGroup(upgrading: group) }
            group.now += 1
            model.now = group.now
            let (user, id) = (UInt64(1 + random.below(3)), model.freshID())
            let target = SequenceNumber(UInt64(random.below(random.chance(0.4) ? 12 : step + 2)))
            let amendment = Amendment(Self.action(&random), of: target)
            let data: Bytes? = random.chance(0.3) ? Bytes("\(step)") : nil
            let extras = random.chance(0.3) ? nil : MessageExtras(amendment: amendment, data: data)
            let body = MessageBody(text: Bytes("text \(step)"))
            #expect(
                try group.send(body, extras, by: user, id: id)
                    == model.send(body, extras, by: user, id: id))
            if random.chance(0.05) { group.flush() }
            if random.chance(0.05) { group.writeRun() }
            if random.chance(0.02) { try group.restart(isFlushed: false) }
            guard step % 40 == 39 else { continue }
            for anchor in [PageAnchor.newest, .after(.zero)] {
                #expect(try group.page(of: user, anchor) == model.page(of: user, anchor))
            }
        }
    }

    /// Entry 70 is flushed, and shares its node of the index with open entries. The only open
    /// amendment changes another node.
    @Test func `shows flushed reactions on a page that begins in memory`() throws {
        var group = TestGroup(upgrading: try TestGroup(users: [1, 2]))
        for _ in 2...70 { _ = try group.post(by: 1) }
        _ = try group.amend(70, .react(emoji: "+", isOn: true), by: 2)
        try group.restart(isFlushed: true)
        for _ in 72...74 { _ = try group.post(by: 1) }
        _ = try group.amend(63, .react(emoji: "+", isOn: true), by: 2)
        let page = try #require(try group.page(of: 1, .newest, limit: 20))
        let amended = page.filter { $0.kind == .message && !$0.details.isEmpty }
        #expect(amended.map(\.seq.rawValue) == [63, 70])
    }

    @Test func `leaves only pages with flushed entries to a worker`() throws {
        var group = try group(rounds: 1, flushesEvery: 1)
        let open = try (0..<8).map { _ in SequenceNumber(try group.post(by: 1).seq) }
        for anchor in open.flatMap({ [PageAnchor.at($0), .before($0), .after($0)] }) {
            for limit in 1...UInt16(10) {
                let query = MessageQuery.page(
                    chat: TestGroup.chat, user: UserID(1), anchor: anchor, limit: limit)
                guard case .reading = group.machine.respond(to: query.encoded()) else { continue }
                #expect(group.loadsCount(of: query) > 0)
            }
        }
    }

    /// Entries 2 to 21 are messages. Each round edits the first, and reacts to it and to a new one.
    private func group(rounds: Int, flushesEvery: Int) throws -> TestGroup {
        var group = TestGroup(upgrading: try TestGroup(users: [1, 2]))
        for _ in 0..<20 { _ = try group.post(by: 1) }
        for round in 1...rounds {
            _ = try group.amend(2, .edit, by: 1, text: "edited")
            _ = try group.amend(2, .react(emoji: "+", isOn: round % 2 == 1), by: 2)
            _ = try group.amend(try group.post(by: 1).seq, .react(emoji: "+", isOn: true), by: 2)
            if round % flushesEvery == 0 { try group.restart(isFlushed: true) }
        }
        return group
    }

    private func work(in group: inout TestGroup) throws -> [Work] {
        let pages = try [PageAnchor.after(.zero), .after(SequenceNumber(21)), .newest].map {
            let query = MessageQuery.page(
                chat: TestGroup.chat, user: UserID(1), anchor: $0, limit: 20)
            return try Work(of: group.machine.respond(to: query.encoded()), in: group)
        }
        let actions: [(UInt64, Amendment.Action)] = [
            (2, .edit), (2, .react(emoji: "-", isOn: true)), (3, .react(emoji: "-", isOn: true)),
        ]
        return try pages
            + actions.map { seq, action in
                var post = Post(
                    chat: TestGroup.chat, sender: UserID(1),
                    clientID: group.freshID(), body: MessageBody(text: ""))
                post.extras = MessageExtras(amendment: Amendment(action, of: SequenceNumber(seq)))
                let lookup = group.machine.lookUp(
                    before: MessageCommand.post(post).encoded(),
                    at: WallTime(milliseconds: group.now))
                return try Work(of: lookup, in: group)
            }
    }

    @Test func `ten times the amendments at most double the work, and the row stays small`() throws
    {
        var few = try group(rounds: 60, flushesEvery: 30)
        var many = try group(rounds: 600, flushesEvery: 30)
        for (small, large) in zip(try work(in: &few), try work(in: &many)) {
            #expect(small.blocks > 0)
            #expect(large.blocks <= 2 * small.blocks && large.bytes <= 2 * small.bytes)
        }
        #expect(many.machine.rowBytes < few.machine.rowBytes + 16)
    }

    @Test func `a new message is amended and shown without runs, once its path is loaded`() throws {
        var group = try group(rounds: 2, flushesEvery: 2)
        let (first, second) = (try group.post(by: 1).seq, try group.post(by: 1).seq)
        _ = try group.amend(first, .edit, by: 1, text: "bus")
        group.chunks = []
        #expect(try group.amend(second, .react(emoji: "+", isOn: true), by: 2).seq > second)
        #expect(try group.page(of: 1, .newest, limit: 4)?.first?.body?.text == "bus")
        #expect(try group.amend(2, .delete, by: 1) == .refused(.unreadable))
    }

    @Test func `an import adds reactions to a flushed tree`() throws {
        var group = try group(rounds: 1, flushesEvery: 1)
        let like = Amendment(.react(emoji: "+", isOn: true), of: SequenceNumber(2))
        let entry = ImportedEntry(
            source: "a", time: WallTime(milliseconds: group.now), from: UserID(1),
            body: MessageBody(text: ""), extras: MessageExtras(amendment: like))
        _ = try group.apply(
            .importEntries(EntryImport(chat: TestGroup.chat, isDryRun: false, entries: [entry])))
        try group.restart(isFlushed: true)
        #expect(try group.shownReactions(of: 2).map(\.count) == [2])
        #expect(try group.shownEntry(2).body?.text == "edited")
    }
}
