import Base
import ChatTypes
import MessageWire
import Messages
import Testing

/// Users 1 to 3 share a sealed chat in format 4. New members cannot read its earlier entries.
@Suite("Proposals, epochs, welcomes and GroupInfos")
struct HandshakeTests {
    private static let phone = CommitWelcome.Recipient(user: UserID(3), device: DeviceID(5))
    private var group = TestGroup()
    private var commitsCount: UInt64 = 0

    init() throws {
        group.beginFourthFormat()
        let members = (1...3).map { ChatMember(user: UserID($0), role: $0 == 1 ? .owner : .member) }
        try group.decide(
            .create(kind: .group, history: .joined, title: "", members: members, isSealed: true))
    }

    private mutating func send(
        _ bytes: Bytes, inEpoch: UInt64?, isProposal: Bool = false, by user: UInt64 = 2,
        id: ClientMessageID? = nil, editing: UInt64? = nil
    ) throws -> MessageReply {
        var extras = MessageExtras(
            amendment: editing.map { Amendment(.edit, of: SequenceNumber($0)) })
        extras.ciphertext = Ciphertext(bytes)
        extras.ciphertext?.inEpoch = inEpoch
        extras.ciphertext?.isProposal = isProposal
        return try group.send(MessageBody(text: ""), extras, by: user, id: id)
    }

    @discardableResult
    private mutating func commit(
        by user: UInt64, welcoming devices: [CommitWelcome.Recipient] = [], groupInfo: Bytes? = nil,
        file: UInt64? = nil
    ) throws -> UInt64 {
        var extras = MessageExtras()
        extras.ciphertext = Ciphertext(
            "commit", epoch: commitsCount,
            welcomes: devices.isEmpty ? [] : [CommitWelcome("welcome", to: devices)])
        extras.ciphertext?.groupInfo = groupInfo
        let body = MessageBody(text: "", attachments: file.map { [AttachmentID($0).text] } ?? [])
        commitsCount += 1
        return try #require(try group.send(body, extras, by: user).posted).seq.rawValue
    }

    private func found(_ query: MessageQuery) throws -> [ReceivedWelcome]? {
        if case .welcomes(let all) = try group.ask(query) { all } else { nil }
    }

    private func welcomed() throws -> [UInt64]? {
        try found(.welcomes(chat: TestGroup.chat, for: Self.phone))?.map(\.seq.rawValue)
    }

    private func readableFiles(by user: UInt64) throws -> [UInt64] {
        try (1...4).filter { file in
            let query = AttachmentQuery.isReadable(
                AttachmentID(file), in: TestGroup.chat, by: UserID(user))
            return try group.ask(.attachment(query)) == .attachment(.readable)
        }
    }

    @Test(arguments: [false, true])
    mutating func `refuse what a commit has overtaken, but answer a repeat`(isFlushed: Bool) throws
    {
        let id = group.freshID()
        #expect(try send("a", inEpoch: 0, id: id).seq == 2)
        try commit(by: 1)
        try group.restart(isFlushed: isFlushed)
        let late = MessageReply.refused(.notInEpoch(commitsCount: 1))
        #expect(try send("b", inEpoch: 0) == late && send("b", inEpoch: 2) == late)
        #expect(try send("b", inEpoch: 0, isProposal: true) == late)
        #expect(try send("b", inEpoch: 0, editing: 2) == late)
        #expect(try send("a", inEpoch: 0, id: id).seq == 2)
        #expect(try send("a", inEpoch: 1, isProposal: true, id: id) == .refused(.clientIDConflict))
        #expect(try send("b", inEpoch: 1, editing: 2).seq == 4)
        #expect(try group.shownEntry(2).ciphertext == Ciphertext("b"))
    }

    @Test mutating func `keep a proposal through silences, deletions, erasures and expiry`() throws
    {
        group.setRetention(seconds: 1)
        try group.setExpiry(seconds: 1)
        try group.decide(.silence(UserID(2), until: WallTime(milliseconds: .max)))
        #expect(try send("proposal", inEpoch: 0, isProposal: true).seq == 4)
        #expect(try group.ringing(for: 1) == nil && group.head(of: 1)?.unread == 0)
        #expect(try group.amend(4, .delete, by: 1) == .refused(.invalidField("seq")))
        #expect(
            try send("x", inEpoch: nil, isProposal: true) == .refused(.invalidField("proposal")))
        _ = try [send("message", inEpoch: 0, by: 1), group.apply(.erase(UserID(2)))]
        group.wait(seconds: 9)
        try group.purge()
        #expect(try group.shownEntry(4).ciphertext?.isProposal == true)
        #expect(group.stored("proposal", "message") == ["proposal"])
    }

    @Test mutating func `keep the welcomes of others, whatever one member sends`() throws {
        let real = try (0..<3).map { _ in try commit(by: 1, welcoming: [Self.phone]) }
        try group.restart(isFlushed: true)
        let junk = try (0..<5).map { _ in try commit(by: 2, welcoming: [Self.phone]) }
        #expect(try welcomed() == (real + junk.suffix(3)).reversed())
        for round in 1...UInt64(9) {
            let invented = (0..<32).map {
                CommitWelcome.Recipient(user: Self.phone.user, device: DeviceID(round * 100 + $0))
            }
            try commit(by: 2, welcoming: invented)
        }
        #expect(try welcomed() == real.reversed())
    }

    @Test mutating func `give a newcomer the GroupInfos of the last two senders, and their files`()
        throws
    {
        let real = try commit(by: 1, groupInfo: "real", file: 1)
        try commit(by: 2, groupInfo: "junk", file: 2)
        let junk = try commit(by: 2, groupInfo: "junk", file: 3)
        try commit(by: 2, welcoming: [Self.phone], file: 4)
        var extras = MessageExtras()
        extras.ciphertext = Ciphertext("names the tree")
        let body = MessageBody(text: "", attachments: [AttachmentID(1).text])
        #expect(try group.send(body, extras, by: 2).posted != nil)
        let query = MessageQuery.groupInfos(chat: TestGroup.chat, user: UserID(4))
        #expect(try group.ask(query) == .refused(.notFound))
        try group.decide(.join([ChatMember(user: UserID(4), role: .member)]))
        try group.restart(isFlushed: true)
        let expected =
            [(junk, 2, "junk", 3), (real, 0, "real", 1)] as [(UInt64, UInt64, Bytes, UInt64)]
        let infos = expected.map {
            ReceivedWelcome(
                seq: SequenceNumber($0), epoch: $1, bytes: $2, attachments: [AttachmentID($3).text])
        }
        #expect(try found(query) == infos)
        #expect(try readableFiles(by: 4) == [1, 3] && readableFiles(by: 3) == [1, 3, 4])
    }

    @Test mutating func `keep a commit's files exactly as long as its welcome`() throws {
        group.setRetention(seconds: 1)
        try group.setExpiry(seconds: 1)
        for file in 1...UInt64(4) { try commit(by: 1, welcoming: [Self.phone], file: file) }
        group.wait(seconds: 9)
        try group.purge()
        #expect(try readableFiles(by: 2) == [2, 3, 4])
        let laptop = CommitWelcome.Recipient(user: Self.phone.user, device: DeviceID(6))
        try commit(by: 2, welcoming: [Self.phone, laptop], file: 1)
        try group.restart(isFlushed: true)
        let removal = MembershipChange(
            chat: TestGroup.chat, version: group.machine.membersVersion(of: TestGroup.chat) + 1,
            actor: Self.phone.user, action: .devices(DeviceChange(removed: [Self.phone.device])))
        #expect(try group.apply(.change(removal)).seq > 0)
        #expect(try readableFiles(by: 2) == [1] && welcomed() == [])
        group.machine.checkInvariants()
        try group.decide(.leave(Self.phone.user))
        #expect(try readableFiles(by: 2) == [])
        group.machine.checkInvariants()
    }

    @Test mutating func `tell of devices by an entry that is not unread`() throws {
        let change = DeviceChange(added: [DeviceID(6)], removed: [DeviceID(5)])
        try group.decide(.devices(change))
        try group.restart(isFlushed: true)
        let entry = try group.shownEntry(2)
        #expect(entry.kind == .settings && entry.details == [.devices(change)])
        #expect(try group.ringing(for: 2) == nil && group.head(of: 2)?.unread == 0)
    }
}
