import Base
import ChatTypes
import MessageWire
import Testing

@Suite("Sealed chats")
struct CiphertextTests {
    private static let phone = CommitWelcome.Recipient(user: UserID(2), device: DeviceID(5))
    private var group = TestGroup(upgrading: TestGroup())

    init() throws {
        let members = [
            ChatMember(user: UserID(1), role: .owner), ChatMember(user: UserID(2), role: .member),
        ]
        try group.decide(
            .create(kind: .group, history: .all, title: "", members: members, isSealed: true))
    }

    private mutating func send(
        _ content: Ciphertext, by user: UInt64 = 1, id: ClientMessageID? = nil,
        editing: UInt64? = nil
    ) throws -> MessageReply {
        var extras = MessageExtras(
            amendment: editing.map { Amendment(.edit, of: SequenceNumber($0)) })
        extras.ciphertext = content
        return try group.send(MessageBody(text: ""), extras, by: user, id: id)
    }

    @Test(arguments: [false, true])
    mutating func `take only ciphertext, which other chats refuse`(isFlushed: Bool) throws {
        #expect(try send(Ciphertext("first")).seq == 2)
        try group.restart(isFlushed: isFlushed)
        #expect(try group.post(by: 1) == .refused(.invalidField("text")))
        #expect(try group.amend(2, .edit, by: 1, text: "plain") == .refused(.invalidField("text")))
        #expect(try send(Ciphertext("second"), editing: 2).seq == 3)
        try group.purge()
        #expect(try group.shownEntry(2).details.contains(.ciphertext(Ciphertext("second"))))
        #expect(group.stored("first", "second") == ["second"])
        group = try TestGroup.current()
        #expect(try send(Ciphertext("first")) == .refused(.invalidField("sealed")))
    }

    @Test(arguments: [false, true])
    mutating func `accept one commit for each epoch`(isFlushed: Bool) throws {
        let id = group.freshID()
        #expect(try send(Ciphertext("a", epoch: 0), id: id).seq == 2)
        try group.restart(isFlushed: isFlushed)
        for epoch in [0, 2] as [UInt64] {
            #expect(
                try send(Ciphertext("b", epoch: epoch), by: 2)
                    == .refused(.wrongEpoch(commitsCount: 1)))
        }
        #expect(try send(Ciphertext("b", epoch: 1), by: 2).seq == 3)
        #expect(try send(Ciphertext("a", epoch: 0), id: id).seq == 2)
    }

    @Test mutating func `keep commits through silences, deletions, erasures and expiry`() throws {
        group.setRetention(seconds: 1)
        try group.setExpiry(seconds: 1)
        try group.decide(.silence(UserID(2), until: WallTime(milliseconds: .max)))
        let commit = Ciphertext("commit", epoch: 0)
        #expect(try send(commit, by: 2).seq == 4 && group.ringing(for: 1) == nil)
        #expect(try group.amend(4, .delete, by: 1) == .refused(.invalidField("seq")))
        _ = try [send(Ciphertext("message")), group.apply(.erase(UserID(2)))]
        group.wait(seconds: 9)
        try group.purge()
        #expect(try send(Ciphertext("x"), editing: 4) == .refused(.invalidField("seq")))
        #expect(try group.shownEntry(4).details == [.ciphertext(commit)])
        #expect(group.stored("commit", "message") == ["commit"])
    }

    @Test mutating func `give a device its newest welcomes while its user is a member`() throws {
        func commit(_ epoch: UInt64) -> Ciphertext {
            Ciphertext(
                "a", epoch: epoch, welcomes: [CommitWelcome(Bytes("w\(epoch)"), to: [Self.phone])])
        }
        for epoch in 0..<UInt64(4) { _ = try send(commit(epoch)) }
        try group.restart(isFlushed: true)
        let own = MessageQuery.welcomes(chat: TestGroup.chat, for: Self.phone)
        let newest = [3, 2, 1].map { (epoch: UInt64) in
            ReceivedWelcome(seq: SequenceNumber(epoch + 2), epoch: epoch, bytes: Bytes("w\(epoch)"))
        }
        #expect(try group.ask(own) == .welcomes(newest))
        let laptop = CommitWelcome.Recipient(user: UserID(2), device: DeviceID(6))
        #expect(try group.ask(.welcomes(chat: TestGroup.chat, for: laptop)) == .welcomes([]))
        try group.decide(.leave(UserID(2)))
        #expect(try send(commit(4)) == .refused(.invalidField("welcomes")))
        try group.decide(.join([ChatMember(user: UserID(2), role: .member)]))
        #expect(try group.ask(own) == .welcomes([]))
    }
}
