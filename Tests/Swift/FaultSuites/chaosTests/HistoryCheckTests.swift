import Base
import chaos
import ChatWire
import Testing

/// A small history without violations, which tests then damage.
struct History {
    var messages: [SentMessage] = []
    var readings: [ChatReading] = []

    static let chat = ChatID(7)
    static let author = UserID(5)

    /// A join and `count` messages. Each was sent after the previous one had been acknowledged.
    init(messages count: Int) {
        var join = EntryFrame(
            chat: Self.chat, seq: SequenceNumber(1), ord: 0, time: WallTime(milliseconds: 1_000),
            from: Self.author, kind: .join)
        join.users = [UserID(4), Self.author]
        var entries = [join]
        for number in 1...count {
            let (message, entry) = Self.message(number)
            messages.append(message)
            entries.append(entry)
        }
        let head = SequenceNumber(UInt64(entries.count))
        let reading = ChatReading(
            chat: Self.chat, node: NodeID(1), entries: Self.withDigests(entries), head: head)
        readings = [reading]
        for node in [2, 3] as [UInt16] {
            readings.append(
                ChatReading(
                    chat: Self.chat, node: NodeID(node), entries: reading.entries, head: head))
        }
    }

    private static func message(_ number: Int) -> (SentMessage, EntryFrame) {
        let start = Instant(nanoseconds: Int64(number) * 1_000_000)
        let time = WallTime(milliseconds: 1_000 + Int64(number))
        let id = ClientMessageID(time: time, random: (UInt64(number), 9))
        let receipt = SendReceipt(
            seq: SequenceNumber(UInt64(number) + 1), ord: UInt64(number), time: time)
        var message = SentMessage(
            chat: chat, from: author, id: id, text: Bytes("text \(number)"), sentAt: start)
        message.outcome = .acknowledged(receipt, at: start + .microseconds(400))
        var entry = EntryFrame(
            chat: chat, seq: receipt.seq, ord: receipt.ord, time: time, from: author,
            kind: .message)
        entry.clientID = id
        entry.text = message.text
        return (message, entry)
    }

    static func withDigests(_ entries: [EntryFrame]) -> [EntryFrame] {
        entries.map { entry in
            var entry = entry
            entry.digest = XXH64.hash(entry.seq.rawValue)
            return entry
        }
    }

    /// Changes the entries on all nodes alike, as a fault in the state machine would, and
    /// recomputes their digests.
    mutating func changeEverywhere(_ change: (inout [EntryFrame]) -> Void) {
        for index in readings.indices {
            change(&readings[index].entries)
            readings[index].entries = Self.withDigests(readings[index].entries)
            readings[index].head = readings[index].entries.last?.seq ?? .zero
        }
    }

    var found: Set<LoadViolation.Kind> { Set(HistoryCheck.check(messages, readings).map(\.kind)) }
}

/// One way to damage a history, and the violation that must be found.
struct Damage: CustomTestStringConvertible, Sendable {
    let testDescription: String
    let kind: LoadViolation.Kind
    let make: @Sendable (inout History) -> Void

    init(
        _ testDescription: String, _ kind: LoadViolation.Kind,
        _ make: @escaping @Sendable (inout History) -> Void
    ) {
        self.testDescription = testDescription
        self.kind = kind
        self.make = make
    }

    /// Renumbers `seq` and `ord` after entries were removed or inserted.
    private static func renumber(_ entries: inout [EntryFrame]) {
        var ord: UInt64 = 0
        for index in entries.indices {
            entries[index].seq = SequenceNumber(UInt64(index) + 1)
            if entries[index].kind == .message { ord += 1 }
            entries[index].ord = ord
        }
    }

    static let all: [Damage] = [
        Damage("the last message is missing on all nodes", .lost) { history in
            history.changeEverywhere { $0.removeLast() }
        },
        Damage("a message is missing and the later ones have moved up", .lost) { history in
            history.changeEverywhere { entries in
                entries.remove(at: 3)
                renumber(&entries)
            }
        },
        Damage("a message has another text", .lost) { history in
            history.changeEverywhere { $0[2].text = Bytes("other") }
        },
        Damage("a message has another author", .lost) { history in
            history.changeEverywhere { $0[2].from = UserID(4) }
        },
        Damage("a message is not at its acknowledged position", .lost) { history in
            history.changeEverywhere { entries in
                (entries[2].clientID, entries[3].clientID) =
                    (entries[3].clientID, entries[2].clientID)
                (entries[2].text, entries[3].text) = (entries[3].text, entries[2].text)
            }
        },
        Damage("a message is in the log twice", .doubled) { history in
            history.changeEverywhere { entries in
                entries.append(entries[2])
                entries[entries.count - 1].time = entries[entries.count - 2].time
                renumber(&entries)
            }
        },
        Damage("a position is missing", .gap) { history in
            history.changeEverywhere { entries in
                for index in 3..<entries.count { entries[index].seq = entries[index].seq.next }
            }
        },
        Damage("the log does not begin at 1", .gap) { history in
            history.changeEverywhere { entries in
                for index in entries.indices { entries[index].seq = entries[index].seq.next }
            }
        },
        Damage("a message is not counted", .gap) { history in
            history.changeEverywhere { $0[4].ord -= 1 }
        },
        Damage("time goes back", .gap) { history in
            history.changeEverywhere { $0[4].time = WallTime(milliseconds: 0) }
        },
        Damage("pages end before the head", .gap) { history in
            history.readings[1].head = history.readings[1].head.next
        },
        Damage("one node has another digest", .difference) { history in
            history.readings[2].entries[3].digest ^= 1
        },
        Damage("one node has fewer entries", .difference) { history in
            history.readings[2].entries.removeLast()
            history.readings[2].head = history.readings[2].entries.last?.seq ?? .zero
        },
        Damage("two entries have the same digest on all nodes", .difference) { history in
            for index in history.readings.indices {
                history.readings[index].entries[3].digest = XXH64.hash(UInt64(1))
            }
        },
        Damage("a message was never sent", .invented) { history in history.messages.remove(at: 1)
        },
        Damage("a message is before one that was acknowledged earlier", .disorder) { history in
            (history.messages[1].outcome, history.messages[3].outcome) =
                (history.messages[3].outcome, history.messages[1].outcome)
        },
    ]
}

@Suite struct HistoryCheckTests {
    @Test func `A history without violations passes`() {
        let history = History(messages: 6)
        #expect(HistoryCheck.check(history.messages, history.readings).isEmpty)
    }

    @Test(arguments: Damage.all)
    func `Each damage is found`(_ damage: Damage) {
        var history = History(messages: 6)
        damage.make(&history)
        #expect(history.found.contains(damage.kind))
    }

    @Test func `A message with an unknown outcome may be in the log or not`() {
        var history = History(messages: 6)
        history.messages[5].outcome = .unknown
        #expect(history.found.isEmpty)
        history.changeEverywhere { $0.removeLast() }
        #expect(history.found.isEmpty)
    }

    @Test func `Concurrent messages may be in any order`() {
        var history = History(messages: 2)
        for index in 0..<2 {
            let message = history.messages[index]
            guard let receipt = history.messages[1 - index].receipt else { return }
            history.messages[index] = SentMessage(
                chat: message.chat, from: message.from, id: message.id, text: message.text,
                sentAt: Instant(nanoseconds: 0))
            history.messages[index].outcome = .acknowledged(
                receipt, at: Instant(nanoseconds: 5_000_000))
        }
        #expect(HistoryCheck.orderIsReal(history.messages).isEmpty)
    }
}
