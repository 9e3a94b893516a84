import Base
import ChatTypes
import MessageWire
import Testing

@Suite("A change of the members")
struct MembershipInForceTests {
    @Test("that creates a chat is its first entry")
    func creation() throws {
        var group = TestGroup()
        #expect(
            try group.create(users: [1, 2]) == .changed(seq: SequenceNumber(1), membersVersion: 1))
        let entry = try #require(try group.page(of: 2)?.first)
        #expect(entry.kind == .join)
        #expect(entry.users == [UserID(1), UserID(2)])
        #expect(entry.from == UserID(1))
        #expect(entry.ord == 0)
        #expect(
            try group.ask(.members(chat: TestGroup.chat, user: UserID(2)))
                == .members(
                    version: 1,
                    [
                        ChatMember(user: UserID(1), role: .owner),
                        ChatMember(user: UserID(2), role: .member),
                    ]))
    }

    @Test("is applied exactly once: a repeat gets the same seq and changes nothing")
    func repeats() throws {
        var group = try TestGroup(users: [1, 2])
        let join = MembershipChange.Action.join([ChatMember(user: UserID(3), role: .member)])
        _ = try group.post(by: 1)
        #expect(try group.change(2, join) == .changed(seq: SequenceNumber(3), membersVersion: 2))
        #expect(
            try group.change(3, .leave(UserID(3)))
                == .changed(seq: SequenceNumber(4), membersVersion: 3))
        var copy = try group.restored()
        #expect(try copy.change(2, join) == .changed(seq: SequenceNumber(3), membersVersion: 2))
        #expect(copy.effects == [])
        #expect(try copy.post(by: 3) == .refused(.notFound))
        #expect(
            try copy.create(users: [1, 2]) == .changed(seq: SequenceNumber(1), membersVersion: 1))
    }

    @Test("is refused until the ones before it are applied")
    func order() throws {
        var group = TestGroup()
        #expect(try group.change(2, .leave(UserID(1))) == .refused(.outOfOrder(expected: 1)))
        #expect(try group.change(1, .leave(UserID(1))) == .refused(.invalidField("action")))
        _ = try group.create(users: [1])
        #expect(try group.change(3, .leave(UserID(1))) == .refused(.outOfOrder(expected: 2)))
        #expect(try group.change(.max, .leave(UserID(1))) == .refused(.outOfOrder(expected: 2)))
        #expect(try group.change(0, .leave(UserID(1))) == .refused(.invalidField("version")))
        let again = MembershipChange.Action.create(
            kind: .group, history: .all, title: "", members: [])
        #expect(try group.change(2, again) == .refused(.invalidField("action")))
    }

    @Test("that removes a user hides the whole chat from that user")
    func removal() throws {
        var group = try TestGroup(users: [1, 2, 3])
        let id = group.freshID()
        _ = try group.post(by: 2, id: id)
        let reply = try group.change(2, .leave(UserID(2)))
        #expect(reply == .changed(seq: SequenceNumber(3), membersVersion: 2))
        guard case .appended(_, let entry, let readers, let removed) = group.effects.first else {
            Issue.record("no entry for the removal")
            return
        }
        #expect(entry.kind == .leave)
        #expect(entry.users == [UserID(2)])
        #expect(readers == [UserID(1), UserID(3)])
        #expect(removed == UserID(2))
        #expect(try group.post(by: 2) == .refused(.notFound))
        #expect(try group.post(by: 2, id: id) == .refused(.notFound))
        #expect(try group.page(of: 2) == nil)
        #expect(try group.head(of: 2) == nil)
        #expect(
            try group.ask(.members(chat: TestGroup.chat, user: UserID(2))) == .refused(.notFound))
        try group.mark(user: 2, read: 3)
        #expect(group.effects == [])
    }

    @Test(
        "that adds a user again shows what the history setting allows",
        arguments: [(HistoryAccess.all, 1 as UInt64), (.joined, 5)])
    func comingBack(row: (history: HistoryAccess, first: UInt64)) throws {
        var group = try TestGroup(users: [1, 2], history: row.history)
        _ = try group.post(by: 2)
        _ = try group.change(2, .leave(UserID(2)))
        _ = try group.post(by: 1)
        _ = try group.change(3, .join([ChatMember(user: UserID(2), role: .member)]))
        _ = try group.post(by: 1)
        let copy = try group.restored()
        #expect(try group.positions(of: 2) == Array(row.first...6))
        #expect(try copy.positions(of: 2, .after(.zero)) == Array(row.first...6))
        #expect(try copy.positions(of: 2, .before(SequenceNumber(6))) == Array(row.first...5))
        #expect(try group.head(of: 2)?.read == SequenceNumber(5))
        #expect(try group.head(of: 2)?.unread == 1)
        #expect(try group.positions(of: 1, .at(SequenceNumber(1)), limit: 1) == [1])
        #expect(try group.positions(of: 2, .at(SequenceNumber(1)), limit: 1) == [row.first])
    }

    @Test("does not let new members reply to entries that they cannot read")
    func replyBelowJoin() throws {
        var group = try TestGroup(users: [1], history: .joined)
        _ = try group.post(by: 1)
        _ = try group.change(2, .join([ChatMember(user: UserID(2), role: .member)]))
        let body = MessageBody(text: "a", replyTo: SequenceNumber(2))
        let id = group.freshID()
        #expect(
            try group.apply(
                .post(Post(chat: TestGroup.chat, sender: UserID(2), clientID: id, body: body)))
                == .refused(.invalidField("reply_to")))
    }

    @Test("of a role appears in the list of members and in the log")
    func roles() throws {
        var group = try TestGroup(users: [1, 2])
        #expect(try group.change(2, .role(UserID(2), .admin)).seq == 2)
        let entry = try #require(try group.page(of: 1)?.last)
        #expect(entry.kind == .role)
        #expect(entry.role == .admin)
        #expect(entry.users == [UserID(2)])
        guard case .description(let description) = try group.ask(.describe(chat: TestGroup.chat))
        else {
            Issue.record("no description")
            return
        }
        #expect(description.members.map(\.role) == [.owner, .admin])
        #expect(description.membersVersion == 2)
        #expect(description.digest == entry.digest)
        #expect(try group.ask(.describe(chat: ChatID(9))) == .refused(.notFound))
    }

    @Test("that has no effect is still an entry in the log")
    func emptyChanges() throws {
        var group = try TestGroup(users: [1, 2])
        #expect(try group.change(2, .leave(UserID(9))).seq == 2)
        #expect(try group.change(3, .role(UserID(9), .admin)).seq == 3)
        #expect(
            try group.change(4, .join([ChatMember(user: UserID(2), role: .admin)])).seq == 4)
        #expect(try group.head(of: 2)?.read == SequenceNumber(1))
        guard case .appended(_, _, _, let removed) = group.effects.first else {
            Issue.record("no entry")
            return
        }
        #expect(removed == nil)
    }
}
