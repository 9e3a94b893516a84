import Base
import ChatWire
import Testing
import chatbench

@Suite("The check of single pages")
struct PageCheckTests {
    private var ledger = MessageLedger(
        seed: 1,
        start: Moment(monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 1_000)),
        text: BenchText(bytes: 20))
    /// Two chats with the positions 1 to 6.
    private var chats: [[EntryFrame]] = []

    init() {
        for conversation in 0..<2 {
            var entries = [Self.entry(1, .join)]
            for seq in UInt64(2)...6 {
                let number = ledger.add(
                    conversation: conversation, connection: 0, at: Instant(nanoseconds: 0))
                _ = ledger.acknowledge(number, seq: seq)
                var entry = Self.entry(seq, .message)
                (entry.clientID, entry.text) = (
                    ledger.clientID(of: number), ledger.text(of: number)
                )
                entries.append(entry)
            }
            chats.append(entries)
        }
    }

    private static func entry(_ seq: UInt64, _ kind: EntryKind) -> EntryFrame {
        EntryFrame(
            chat: ChatID(1), seq: SequenceNumber(seq), ord: seq - 1,
            time: WallTime(milliseconds: 1_000), from: UserID(1), kind: kind)
    }

    private func fault(
        _ entries: some Sequence<EntryFrame>, before: UInt64? = nil, head: UInt64 = 6
    ) -> String? {
        PageCheck(ledger, conversations: 2).fault(
            in: EntryPage(entries: Array(entries), head: SequenceNumber(head)),
            for: .init(conversation: 0, before: before, limit: 3))
    }

    @Test("accepts the newest page, an older one, and a short one at the start")
    func accepts() {
        #expect(fault(chats[0][3...]) == nil)
        #expect(fault(chats[0][1...3], before: 5) == nil)
        #expect(fault(chats[0][...1], before: 3) == nil)
    }

    @Test("finds an old head, a missing entry and the wrong page")
    func findsGaps() {
        #expect(fault(chats[0][2...4], head: 5) == "its head is 5, not 6")
        #expect(fault(chats[0][4...]) == "its 2 entries are not those from 4 to 6")
        #expect(fault(chats[0][3...], before: 5) == "its 3 entries are not those from 2 to 4")
    }

    @Test("finds entries of another chat, another position or with another text")
    func findsChanges() {
        #expect(fault(chats[1][3...]) == "entry 4 is not what was sent")
        var (moved, changed, emptied) = (chats[0], chats[0], chats[0])
        (moved[4].clientID, moved[4].text) = (chats[0][1].clientID, chats[0][1].text)
        changed[4].text = "other"
        emptied[4].clientID = nil
        for entries in [moved, changed, emptied] {
            #expect(fault(entries[3...]) == "entry 5 is not what was sent")
        }
    }
}

@Suite("The command line of history")
struct HistoryRunSettingsTests {
    private func command(_ line: String) throws(BenchFailure) -> Invocation.Command {
        try Invocation(["history"] + line.split(separator: " ").map(String.init)).command
    }

    @Test("chooses sizes and parts")
    func reads() throws {
        var settings = HistoryRunSettings()
        #expect(try command("") == .history(settings))
        (settings.joinBytes, settings.measuresLoad) = (1 << 29, false)
        #expect(try command("--join 0.5") == .history(settings))
        var catchingUp = settings
        (catchingUp.joinBytes, catchingUp.catchUpBytes) = (nil, 1 << 30)
        #expect(try command("--catch-up 1") == .history(catchingUp))
        settings = HistoryRunSettings()
        (settings.messages, settings.chats, settings.seconds) = (5_000, 20_000, 1)
        settings.joinBytes = nil
        #expect(
            try command("--messages 5000 --chats 20000 --seconds 1 --no-join") == .history(settings)
        )
    }

    @Test(
        "with a mistake is rejected with an explanation",
        arguments: [
            ("--join", "needs a value"), ("--join nan", "from 0.01 to 1000"),
            ("--join 1 --no-join", "exclude"), ("--no-join --join 1", "exclude"),
            ("--catch-up 1 --join 1", "excludes"), ("--no-join --catch-up 1", "excludes"),
            ("--chats 0", "from 1 to"), ("--at home", "unknown option \"--at\""),
        ])
    func refuses(_ line: String, _ what: String) {
        let error = #expect(throws: BenchFailure.self) { try command(line) }
        #expect(error?.message.contains(what) == true)
    }
}
