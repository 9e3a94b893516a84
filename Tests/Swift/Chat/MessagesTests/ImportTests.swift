import Base
import ChatTypes
import MessageWire
import TestSupport
import Testing

@Suite("An import")
struct ImportTests {
    private static let began = TestGroup.start - 1_000_000_000_000

    private func group() throws -> TestGroup {
        var group = TestGroup()
        let members = [UserID(1), UserID(2)].map { ChatMember(user: $0, role: .member) }
        let time = WallTime(milliseconds: Self.began)
        _ = try group.change(
            1, .create(kind: .group, history: .all, title: "", members: members, time: time))
        return group
    }

    /// Three entries share each time.
    private func entry(
        _ number: Int64, from user: UInt64 = 1, _ action: Amendment.Action? = nil,
        of seq: UInt64 = 2
    ) -> ImportedEntry {
        ImportedEntry(
            source: Bytes("s\(number)"), time: WallTime(milliseconds: Self.began + number / 3),
            from: UserID(user), body: MessageBody(text: Bytes("text \(number)")),
            extras: MessageExtras(amendment: action.map { Amendment($0, of: SequenceNumber(seq)) }))
    }

    private func add(
        _ entries: [ImportedEntry], to group: inout TestGroup, isDryRun: Bool = false
    ) throws -> [ImportResult] {
        let batch = EntryImport(chat: TestGroup.chat, isDryRun: isDryRun, entries: entries)
        guard case .imported(let results, _) = try group.apply(.importEntries(batch)) else {
            return []
        }
        return results
    }

    private func stored(_ seqs: some Sequence<Int64>) -> [ImportResult] {
        seqs.map { .stored(SequenceNumber(UInt64($0))) }
    }

    @Test func `keeps times and authors, tells nobody, and leaves nothing unread`() throws {
        var group = try group()
        #expect(try add([entry(0), entry(9, from: 2)], to: &group) == stored([2, 3]))
        #expect(group.effects.isEmpty)
        let page = try #require(try group.restored().page(of: 1))
        #expect(page.map { $0.time.milliseconds - Self.began } == [0, 0, 3])
        #expect(
            page.map(\.from.rawValue) == [1, 1, 2] && page.map(\.isImported) == [false, true, true])
        #expect(try group.head(of: 1)?.unread == 0 && group.head(of: 2)?.unread == 0)
    }

    @Test func `takes entries of former members, who still cannot read`() throws {
        var group = try group()
        let entries = [
            entry(0, from: 3), entry(1, from: 3, .react(emoji: "+", isOn: true)), entry(2, from: 4),
        ]
        var batch = EntryImport(chat: TestGroup.chat, isDryRun: false, entries: entries)
        batch.formerMembers = [UserID(3)]
        let command = MessageCommand.importEntries(batch)
        let results = stored([2, 3]) + [.refused(.invalidField("from"))]
        #expect(try group.apply(command) == .imported(results, head: SequenceNumber(3)))
        group = try group.restored()
        #expect(try group.apply(command) == .imported(results, head: SequenceNumber(3)))
        #expect(try group.page(of: 1)?.map(\.from.rawValue) == [1, 3, 3])
        #expect(try group.head(of: 3) == nil)
    }

    @Test(
        "adds nothing twice, wherever it begins again", .needsOptimizer,
        arguments: Array<UInt64>(1...10))
    func repeats(seed: UInt64) throws {
        var (group, random, next) = (try group(), SeededRandom(seed: seed), Int64(0))
        for _ in 0..<30 {
            let start = Int64(random.below(Int(next) + 1))
            let numbers = start..<max(next, start) + Int64(random.below(20))
            let entries = numbers.map { number in
                entry(number, number % 5 == 4 ? .react(emoji: "+", isOn: number % 10 == 4) : nil)
            }
            #expect(try add(entries, to: &group) == stored(numbers.map { $0 + 2 }))
            next = numbers.upperBound
            if random.chance(0.4) { group.flush() }
            if random.chance(0.4) { group.writeRun() }
        }
        #expect(try group.head(of: 1)?.head == SequenceNumber(UInt64(next) + 1))
        #expect(group.loadsCount > 0)
    }

    @Test func `stops at the first refusal, and a dry run shows all without a change`() throws {
        var group = try group()
        var future = entry(7)
        future.time = WallTime(milliseconds: TestGroup.start + 1)
        let entries = [
            entry(6), entry(0), future, entry(8, from: 3), entry(9, .pin(isOn: true), of: 1),
            entry(10, .pin(isOn: false)), entry(11, .delete), entry(12, .pin(isOn: true)),
        ]
        let refusals: [MessageRefusal] = [
            .invalidField("time"), .invalidField("time"), .invalidField("from"), .targetMissing,
            .invalidField("on"), .invalidField("kind"),
        ]
        let expected = stored([2]) + refusals.map { .refused($0) } + stored([3])
        #expect(try add(entries, to: &group, isDryRun: true) == expected)
        #expect(try group.positions(of: 1) == [1])
        #expect(try add(entries, to: &group) == Array(expected.prefix(2)))
        #expect(try group.positions(of: 1) == [1, 2])
    }
}
