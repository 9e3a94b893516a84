import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import MembershipWire
import MessageWire
import Testing

@Suite("Typing indicators share their queries' frames")
struct TypingTests {
    private func typing(in chat: Int) -> String {
        #"{"op":"typing","chat":"\#(chat)","on":true}"#
    }

    /// The chats whose recipients the gateway has asked for, in that order.
    private func askedChats(_ rig: Rig) -> [ChatID] {
        var chats: [ChatID] = []
        for request in rig.asked {
            if case .query(.recipients, let chat) = request.question { chats.append(chat) }
        }
        return chats
    }

    /// Answers all open questions for a chat of `members`, of whom `blockers` block the sender.
    private func answerAll(_ rig: inout Rig, members: [UserID], blockers: [UserID]) {
        while let question = rig.asked.first?.question {
            if case .query(.recipients, _) = question {
                rig.answer(.page(.recipients(members)))
            } else if case .lookUp(.privacy(.withheld)) = question {
                rig.answer(.found(.withheld([blockers], privateReaders: [])))
            } else {
                Issue.record("unexpected question: \(question)")
                return
            }
        }
    }

    @Test func `a lone indicator leaves at once`() throws {
        var rig = Rig()
        let connection = try rig.session(Rig.user(0))
        rig.text(typing(in: 1), on: connection)
        #expect(askedChats(rig) == [ChatID(1)])
        rig.pass(.milliseconds(100))
        rig.text(typing(in: 2), on: connection)
        #expect(askedChats(rig) == [ChatID(1), ChatID(2)])
    }

    @Test func `later ones leave in their order when the interval ends`() throws {
        var rig = Rig()
        let connection = try rig.session(Rig.user(0))
        for chat in [1, 3, 2] { rig.text(typing(in: chat), on: connection) }
        rig.pass(.milliseconds(99))
        #expect(askedChats(rig) == [ChatID(1)])
        rig.pass(.milliseconds(1))
        #expect(askedChats(rig) == [ChatID(1), ChatID(3), ChatID(2)])
    }

    @Test func `64 indicators wait no longer`() throws {
        var rig = Rig()
        // One socket would exceed its rate limit.
        let connections = [try rig.session(Rig.user(0)), try rig.session(Rig.user(1))]
        for chat in 1...64 { rig.text(typing(in: chat), on: connections[chat % 2]) }
        #expect(askedChats(rig).count == 1)
        rig.text(typing(in: 65), on: connections[1])
        #expect(askedChats(rig).count == 65)
    }

    @Test func `a signal does not wait, and follows the typing of its connection`() throws {
        var rig = Rig()
        let connection = try rig.session(Rig.user(0))
        let other = try rig.session(Rig.user(1))
        for chat in [1, 2] { rig.text(typing(in: chat), on: connection) }
        rig.text(typing(in: 4), on: other)
        rig.text(#"{"op":"signal","chat":"3","name":"call/offer"}"#, on: connection)
        #expect(askedChats(rig) == [ChatID(1), ChatID(2), ChatID(3)])
        rig.pass(.milliseconds(100))
        #expect(askedChats(rig) == [ChatID(1), ChatID(2), ChatID(3), ChatID(4)])
    }

    @Test func `a block that is made while an indicator waits withholds it`() throws {
        var rig = Rig()
        let members = [Rig.user(0), Rig.user(1), Rig.user(2)]
        let sender = try rig.session(members[0])
        let blocker = try rig.session(members[1])
        let other = try rig.session(members[2])
        for connection in [blocker, other] { _ = try rig.frames(on: connection) }
        let indicator = ServerFrame.typing(chat: ChatID(1), user: members[0], isOn: true)

        // Both indicators are in one chat, so a cache of its blocks would let the second one pass.
        rig.text(typing(in: 1), on: sender)
        answerAll(&rig, members: members, blockers: [])
        #expect(try rig.frames(on: blocker) == [indicator])
        #expect(try rig.frames(on: other) == [indicator])

        rig.text(typing(in: 1), on: sender)
        rig.pass(.milliseconds(99))
        #expect(rig.asked.isEmpty, "nothing is read while the indicator waits")
        #expect(try rig.frames(on: other).isEmpty)

        // The block is committed now, so all later answers have it.
        rig.pass(.milliseconds(1))
        #expect(askedChats(rig) == [ChatID(1)])
        answerAll(&rig, members: members, blockers: [members[1]])
        #expect(try rig.frames(on: blocker).isEmpty)
        #expect(try rig.frames(on: other) == [indicator])
    }
}
