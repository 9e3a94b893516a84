import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire
import Testing

@Suite("What a session receives")
struct PushesAreWholeTests {
    struct Sequence: CustomTestStringConvertible, Sendable {
        var testDescription: String
        var frames: [ServerFrame]
        var isWhole = true
    }

    private static let chat = ChatID(4)

    private static func entry(_ push: UInt64, _ seq: UInt64) -> ServerFrame {
        var entry = EntryFrame(
            chat: chat, seq: SequenceNumber(seq), ord: seq, time: WallTime(milliseconds: 1),
            from: UserID(1), kind: .message)
        entry.clientID = ClientMessageID(high: 0x7000, low: 1 << 63 | seq)
        entry.text = "x"
        return .entry(push: push, entry)
    }

    private static func gap(_ push: UInt64, _ head: UInt64) -> ServerFrame {
        .gap(push: push, chat: chat, head: SequenceNumber(head))
    }

    private static func list(_ head: UInt64) -> ServerFrame {
        let row = ConversationHead(
            chat: chat, kind: .group, head: SequenceNumber(head), ord: head, read: .zero)
        let page = ConversationPage(chats: [row], cursor: "c", isDone: true)
        return .ok(id: .number(1), .conversations(page))
    }

    private static func settings(_ push: UInt64) -> ServerFrame {
        .change(push: push, .chat(ConversationChange(chat: chat, change: .settings)))
    }

    static let sequences = [
        Sequence(
            testDescription: "the chat list is older than a push and a change",
            frames: [entry(1, 7), settings(2), list(6), entry(3, 8)]),
        Sequence(
            testDescription: "an entry is missing after an older chat list",
            frames: [entry(1, 7), settings(2), list(6), entry(3, 9)], isWhole: false),
        Sequence(testDescription: "one after the other", frames: [entry(1, 7), entry(2, 8)]),
        Sequence(
            testDescription: "an entry is missing", frames: [entry(1, 7), entry(2, 9)],
            isWhole: false),
        Sequence(
            testDescription: "a gap tells of it",
            frames: [entry(1, 7), gap(2, 8), entry(3, 9)]),
        Sequence(
            testDescription: "the gap comes too late",
            frames: [entry(1, 7), entry(2, 9), gap(3, 8)], isWhole: false),
        Sequence(
            testDescription: "a push is missing", frames: [entry(1, 7), entry(3, 8)],
            isWhole: false),
        Sequence(
            testDescription: "the user was away from the chat",
            frames: [
                entry(1, 7),
                .change(push: 2, .chat(ConversationChange(chat: chat, change: .removed))),
                .change(push: 3, .chat(ConversationChange(chat: chat, change: .added))),
                entry(4, 12),
            ]),
    ]

    @Test("must have no untold gap", arguments: sequences)
    func checks(sequence: Sequence) {
        var session = PushesAreWhole(client: 0)
        var violations: [Violation] = []
        var writer = ByteWriter()
        writer.writeRaw(HTTPResponse(status: 101).encoded())
        for frame in sequence.frames {
            WebSocketEncoder.writeText(into: &writer) { frame.encode(into: &$0) }
        }
        session.receive(writer.take(), at: .start, isRecorded: false, into: &violations)
        #expect(violations.isEmpty == sequence.isWhole, "\(violations)")
    }
}
