import Base
import ChatTypes
import ChatWire
import FaultTesting
import Testing

/// A small correct history, which each test damages.
private struct Sample {
    static let chat = ChatID(1)
    static let anna = UserID(1)
    static let bert = UserID(2)

    var history = History()
    var entries: [EntryFrame] = []

    init() {
        entries = [
            Self.entry(1, .join, users: [Self.anna, Self.bert]), Self.entry(2, .message),
            Self.entry(3, .message), Self.entry(4, .leave, users: [Self.bert]),
            Self.entry(5, .message),
        ]
        for (seq, second) in [(UInt64(2), Int64(1)), (3, 2), (5, 5)] { send(seq, second: second) }
        var removal = History.Change(
            client: 0, kind: .remove(Self.bert), chat: Self.chat, invoked: Self.time(3))
        removal.completed = Self.time(4)
        removal.seq = SequenceNumber(4)
        history.changes = [removal]
        read()
    }

    static func time(_ second: Int64) -> WorldTime {
        WorldTime(nanoseconds: second * 1_000_000_000)
    }

    static func id(_ seq: UInt64) -> ClientMessageID {
        ClientMessageID(time: WallTime(milliseconds: 1_000), random: (seq, seq))
    }

    static func entry(_ seq: UInt64, _ kind: EntryKind, users: [UserID] = []) -> EntryFrame {
        let ord: UInt64 = [0, 0, 1, 2, 2, 3, 3][Int(seq)]
        var entry = EntryFrame(
            chat: chat, seq: SequenceNumber(seq), ord: ord,
            time: WallTime(milliseconds: Int64(seq)), from: anna, kind: kind)
        entry.digest = seq
        entry.users = users
        if kind == .message {
            entry.clientID = id(seq)
            entry.text = Bytes("text \(seq)")
        }
        return entry
    }

    mutating func send(_ seq: UInt64, second: Int64) {
        var send = History.Send(
            client: 0, user: Self.anna, chat: Self.chat, id: Self.id(seq), text: "text \(seq)",
            invoked: Self.time(second))
        send.completed = Self.time(second)
        send.outcome = .accepted(
            seq: SequenceNumber(seq), ord: entries[Int(seq) - 1].ord, isDuplicate: false)
        history.sends.append(send)
    }

    /// Anna reads everything at the end.
    mutating func read() {
        history.finalReadings = [
            History.Reading(
                client: 0, user: Self.anna, chat: Self.chat, times: Self.time(10)...Self.time(11),
                entries: entries, head: entries.last?.seq ?? .zero)
        ]
    }

    /// Bert is shown an entry.
    mutating func show(_ entry: EntryFrame) {
        history.showings.append(
            History.Showing(client: 1, user: Self.bert, entry: entry, at: Self.time(6)))
    }

    /// Anna gets an empty page within a second.
    mutating func read(head: UInt64, second: Int64) {
        history.readings.append(
            History.Reading(
                client: 0, user: Self.anna, chat: Self.chat,
                times: Self.time(second)...Self.time(second + 1), entries: [],
                head: SequenceNumber(head)))
    }

    /// A user gets status 404 within a second.
    mutating func deny(_ user: UserID, second: Int64) {
        history.denials.append(
            History.Denial(
                user: user, chat: Self.chat, times: Self.time(second)...Self.time(second + 1)))
    }

    var violatedRules: Set<String> {
        var violations: [Violation] = []
        HistoryChecker.check(history, into: &violations)
        return Set(violations.map(\.checker))
    }
}

@Suite("Checks of the client protocol's guarantees find")
struct HistoryCheckerTests {
    @Test("nothing in a correct history")
    func right() {
        var sample = Sample()
        sample.show(sample.entries[1])
        sample.show(sample.entries[3])
        #expect(sample.violatedRules.isEmpty)
    }

    @Test("an accepted message that is missing")
    func lost() {
        var sample = Sample()
        sample.entries.removeLast()
        sample.read()
        #expect(sample.violatedRules.contains("AcceptedIsNeverLost"))
    }

    @Test("an accepted message with another text")
    func changed() {
        var sample = Sample()
        sample.entries[1].text = "other words"
        sample.read()
        #expect(sample.violatedRules == ["AcceptedIsNeverLost"])
    }

    @Test("a message that is stored twice")
    func doubled() {
        var sample = Sample()
        var again = Sample.entry(6, .message)
        again.ord = 4
        again.clientID = Sample.id(5)
        sample.entries.append(again)
        sample.read()
        #expect(sample.violatedRules == ["NoDuplicate", "Linearizable"])
    }

    @Test("a stored message whose only attempt was refused")
    func refused() {
        var sample = Sample()
        sample.history.sends[0].outcome = .unknown
        #expect(sample.violatedRules.isEmpty)
        sample.history.sends[0].outcome = .refused(.notFound)
        #expect(sample.violatedRules == ["NoDuplicate"])
    }

    @Test("a gap, and a wrong count of messages")
    func gaps() {
        var gap = Sample()
        gap.entries.remove(at: 2)
        gap.history.sends.remove(at: 1)
        gap.read()
        #expect(gap.violatedRules == ["SequenceIsGapless"])

        var miscounted = Sample()
        miscounted.entries[3].ord = 7
        miscounted.read()
        #expect(miscounted.violatedRules == ["SequenceIsGapless"])
    }

    /// On slow links, all members may leave a chat before any of them has fetched some entry.
    /// Nobody can read the chat at the end, so that entry is not known to be missing.
    @Test("no gap in a chat that all members have left")
    func gapAfterAllLeft() {
        var sample = Sample()
        for place in [0, 1, 3] { sample.show(sample.entries[place]) }
        sample.history.finalReadings = []
        #expect(sample.violatedRules.contains("SequenceIsGapless"))
        sample.history.finalReadings = [
            History.Reading(
                client: 0, user: Sample.anna, chat: Sample.chat,
                times: Sample.time(10)...Sample.time(11), entries: nil, head: .zero)
        ]
        #expect(!sample.violatedRules.contains("SequenceIsGapless"))
    }

    @Test("a device that sees another digest at the same position")
    func digests() {
        var sample = Sample()
        var other = sample.entries[1]
        other.digest = 99
        sample.show(other)
        #expect(sample.violatedRules == ["DigestsAgree"])
    }

    @Test("a removed member who sees later entries, reads the chat, or sends")
    func removed() {
        var shown = Sample()
        shown.show(shown.entries[4])
        #expect(shown.violatedRules == ["RemovedMemberReadsNothing"])

        var reads = Sample()
        reads.history.readings.append(
            History.Reading(
                client: 1, user: Sample.bert, chat: Sample.chat,
                times: Sample.time(6)...Sample.time(7), entries: [], head: SequenceNumber(5)))
        #expect(reads.violatedRules == ["RemovedMemberReadsNothing", "Linearizable"])

        var sends = Sample()
        sends.entries[4].from = Sample.bert
        sends.history.sends.removeLast()
        sends.read()
        #expect(sends.violatedRules == ["RemovedMemberReadsNothing", "Linearizable"])
    }

    @Test("a message before another that was acknowledged earlier")
    func order() {
        var sample = Sample()
        sample.history.sends.swapAt(0, 1)
        var first = History.Send(
            client: 0, user: Sample.anna, chat: Sample.chat, id: Sample.id(2), text: "text 2",
            invoked: Sample.time(9))
        first.completed = Sample.time(9)
        first.outcome = .accepted(seq: SequenceNumber(2), ord: 1, isDuplicate: false)
        sample.history.sends[1] = first
        #expect(sample.violatedRules == ["OrderIsReal", "Linearizable"])
    }

    @Test(
        "a message after the faults of which a connected member hears late",
        arguments: [true, false])
    func late(isLate: Bool) {
        var sample = Sample()
        sample.history.faultsOver = Sample.time(4)
        sample.history.connectedSince[0] = Sample.time(3)
        sample.history.arrivals = [
            History.Arrival(
                client: 0, chat: Sample.chat, through: SequenceNumber(5),
                at: Sample.time(isLate ? 7 : 6))
        ]
        #expect(sample.violatedRules == (isLate ? ["MessagesArriveInTime"] : []))
    }

    @Test("a chat list without a chat, with another user's, or with an old head")
    func lists() {
        func row(_ chat: UInt64, at seq: UInt64) -> ConversationHead {
            ConversationHead(
                chat: ChatID(chat), kind: .group, head: SequenceNumber(seq), ord: 3, read: .zero)
        }
        for (rows, rules) in [
            ([row(1, at: 5)], []), ([], ["ListsAreWhole"]), ([row(1, at: 4)], ["ListsAreWhole"]),
            ([row(1, at: 5), row(2, at: 1)], ["ListsAreWhole"]),
        ] as [([ConversationHead], Set<String>)] {
            var sample = Sample()
            sample.history.finalLists = [History.List(user: Sample.anna, rows: rows)]
            #expect(sample.violatedRules == rules)
        }
    }

    @Test("a page without a message that was acknowledged before the request")
    func staleRead() {
        var sample = Sample()
        sample.history.readings.append(
            History.Reading(
                client: 0, user: Sample.anna, chat: Sample.chat,
                times: Sample.time(8)...Sample.time(9), entries: [], head: SequenceNumber(3)))
        #expect(sample.violatedRules == ["OrderIsReal", "Linearizable"])
    }
}

@Suite("The search for an order of a chat's operations")
struct LinearizableTests {
    private static let found: Set<String> = ["Linearizable"]

    /// The answer to the last message is lost.
    private static var unanswered: Sample {
        var sample = Sample()
        sample.history.sends[2].outcome = .unknown
        return sample
    }

    @Test("lets a message with an unknown outcome take effect late, or never")
    func unknownOutcomes() {
        var sample = Self.unanswered
        sample.read(head: 4, second: 7)
        #expect(sample.violatedRules.isEmpty)
        sample.entries.removeLast()
        sample.read()
        #expect(sample.violatedRules.isEmpty)
    }

    @Test("finds a page that is older than an earlier page")
    func olderPage() {
        var sample = Self.unanswered
        sample.read(head: 5, second: 6)
        sample.read(head: 4, second: 8)
        #expect(sample.violatedRules == Self.found)
    }

    @Test("finds a page without an entry that was pushed before")
    func pageBehindPush() {
        var sample = Self.unanswered
        sample.history.showings.append(
            History.Showing(
                client: 0, user: Sample.anna, entry: sample.entries[4], at: Sample.time(6)))
        sample.read(head: 4, second: 7)
        #expect(sample.violatedRules == Self.found)
    }

    @Test("finds a member who is denied, but not a removed one")
    func denials() {
        var sample = Sample()
        sample.deny(Sample.bert, second: 3)
        #expect(sample.violatedRules.isEmpty)
        sample.deny(Sample.bert, second: 0)
        #expect(sample.violatedRules == Self.found)
    }

    @Test("accepts answers that follow from entries which no client has seen")
    func unseenEnd() {
        var sample = Sample()
        var leave = History.Change(
            client: 0, kind: .remove(Sample.anna), chat: Sample.chat, invoked: Sample.time(7))
        (leave.completed, leave.seq) = (Sample.time(8), SequenceNumber(6))
        sample.history.changes.append(leave)
        sample.history.finalReadings = []
        sample.history.showings = sample.entries.map {
            History.Showing(client: 0, user: Sample.anna, entry: $0, at: Sample.time(6))
        }
        sample.read(head: 5, second: 6)
        sample.deny(Sample.anna, second: 9)
        #expect(sample.violatedRules.isEmpty)
    }

    @Test("is reported if it gives up")
    func bound() {
        var violations: [Violation] = []
        HistoryChecker.check(Sample().history, stepsMaximum: 2, into: &violations)
        #expect(violations.map(\.checker) == ["Linearizable"])
        #expect("\(violations)".contains("gave up after 2 steps"))
    }
}
