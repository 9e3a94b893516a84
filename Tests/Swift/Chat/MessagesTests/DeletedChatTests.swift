import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

/// Users 1 to 3 have a group chat with a secret in each kind of entry.
@Suite("A deleted chat in its message group")
struct DeletedChatTests {
    private static let chat = TestGroup.chat
    private static let members = [UserID(1), UserID(2), UserID(3)]
    private var group: TestGroup

    init() throws {
        group = try TestGroup.current()
        group.beginFourthFormat()
        group.rules.timelines.begin(
            Timeline(
                id: TimelineID(1), cause: .upgrade, era: .first, shared: .zero,
                time: WallTime(milliseconds: group.now)))
        group.machine.follow(group.rules)
        _ = try group.post("secret text", by: 1)
        _ = try group.reply("secret reply", to: 2, by: 2)
        _ = try group.send(MessageBody(text: "secret edit"), amendment(.edit), by: 1)
        let reaction = amendment(.react(emoji: "secret-emoji", isOn: true))
        _ = try group.send(MessageBody(text: ""), reaction, by: 3)
        try group.decide(.title("secret title"))
        try group.decide(.settings(GroupSettings(about: "secret about")))
        #expect(try entries().count == 7)
    }

    private func amendment(_ action: Amendment.Action) -> MessageExtras {
        MessageExtras(amendment: Amendment(action, of: SequenceNumber(2)))
    }

    private mutating func delete() throws { try group.decide(.delete(members: Self.members)) }

    /// The chat's entries as a hook gets them.
    private func entries() throws -> [ChatEntry] {
        let span = ChatSpan(chat: Self.chat, after: .zero, through: SequenceNumber(100))
        guard case .entries(let found) = try group.ask(.entries([span])) else { return [] }
        return found.map(\.entry)
    }

    private func hasSecret(_ bytes: Bytes) -> Bool {
        bytes.array.firstRange(of: Array("secret".utf8)) != nil
    }

    private func report(by user: UInt64) throws -> ChatEntry? {
        let wanted = WantedReport(
            chat: Self.chat, user: UserID(user), seq: SequenceNumber(2), isRequest: true)
        return if case .reported(let copy) = try group.ask(.reported(wanted)) { copy.entry } else {
            nil
        }
    }

    @Test("lists its files, and does not disturb the release of others")
    mutating func files() throws {
        let claims = [7, 8].map { AttachmentClaim(AttachmentID($0), for: .messages(of: Self.chat)) }
        let bodies = claims.map { MessageBody(text: "", attachments: [$0.attachment.text]) }
        _ = try group.send(bodies[0], nil, by: 1)
        group.setRetention(seconds: 60)
        group.wait(seconds: 60)
        try group.purge()
        #expect(group.machine.expiredFiles?.listed == [claims[0]])
        _ = try group.send(bodies[1], nil, by: 1)
        try delete()
        _ = try group.apply(.expiry(.forgetFiles([claims[0]])))
        #expect(group.machine.expiredFiles?.listed == [claims[1]])
    }

    @Test("loses its members with one entry, which nobody is pushed", arguments: [false, true])
    mutating func members(isFlushed: Bool) throws {
        try delete()
        #expect(group.effects == [.deleted(chat: Self.chat, members: Self.members)])
        try group.restart(isFlushed: isFlushed)
        group.machine.checkInvariants()
        let leave = try #require(try entries().last)
        #expect(leave.kind == .leave && leave.users == Self.members)
        #expect(leave.details == [.chatDeleted])
        #expect(try group.page(of: 1) == nil && group.list(of: 1, limit: 10).isEmpty)
        #expect(try group.post(by: 1) == .refused(.notFound))
        #expect(try group.ask(.describe(chat: Self.chat)) == .refused(.notFound))
        let updates = try group.ask(.updates(user: UserID(2), since: .zero, after: ChatID(0)))
        #expect(updates == .updates([.left(Self.chat)], isDone: true))
    }

    @Test("gives hooks and late events no content, and the same entries after a purge")
    mutating func content() throws {
        let digests = try entries().map(\.digest)
        try delete()
        var late: [DeliveryEvent] = []
        for change in group.changes {
            group.machine.addEvents(of: change, where: { _ in true }, to: &late)
        }
        #expect(late.count > 7 && !late.contains { hasSecret($0.encoded()) })
        let withheld = try entries()
        #expect(withheld.map(\.digest).starts(with: digests))
        #expect(!withheld.contains { hasSecret($0.encoded()) })
        try group.restart(isFlushed: true)
        #expect(group.stored("secret-emoji", "secret title").count == 2)
        try group.purge()
        #expect(group.stored("secret") == [] && !hasSecret(group.machine.snapshot.encode()))
        #expect(try entries() == withheld)
    }

    @Test("leaves the same runs, whether or not another purge came first")
    mutating func orderOfPurges() throws {
        _ = try group.send(MessageBody(text: ""), amendment(.delete), by: 1)
        try group.restart(isFlushed: true)
        let unpurged = group.chunks
        try group.purge()
        try delete()
        var behind = group
        behind.chunks = unpurged
        try group.purge()
        try behind.purge()
        #expect(group.chunks.map(\.bytes) == behind.chunks.map(\.bytes))
    }

    @Test("can be reported by its members, with the text until the purge")
    mutating func reports() throws {
        try delete()
        try group.restart(isFlushed: true)
        #expect(try report(by: 3)?.body?.text == "secret edit" && report(by: 4) == nil)
        // A replica that has not rewritten its history files yet gives the same answer.
        let unpurged = group.chunks
        try group.purge()
        for chunks in [group.chunks, unpurged] {
            group.chunks = chunks
            let copy = try #require(try report(by: 3))
            #expect(copy.from == UserID(1) && copy.body == nil)
        }
    }

    @Test("can be reported by more members than a chat remembers otherwise")
    mutating func largeChat() throws {
        let joining = (4...1_100).map { ChatMember(user: UserID($0), role: .member) }
        try group.decide(.join(joining))
        try delete()
        try group.restart(isFlushed: true)
        #expect(try report(by: 1)?.body != nil)
    }

    @Test("is listed, and its purge waits until the membership groups know of it")
    mutating func listed() throws {
        try delete()
        let found = try group.machine.deletedMessages(from: 0, limit: 10).found
        #expect(found.map(\.chat) == [Self.chat] && found.map(\.seq) == [.zero])
        #expect(group.machine.purgeOfDeletedChats == nil)
        try group.purge()
        let generation = try #require(group.machine.purgeOfDeletedChats)
        _ = try group.apply(.expiry(.forgetDeletedChats(generation: generation - 1)))
        #expect(group.machine.purgeOfDeletedChats == generation)
        _ = try group.apply(.expiry(.forgetDeletedChats(generation: generation)))
        #expect(group.machine.purgeOfDeletedChats == nil)
    }

    private mutating func beginEighthFormat() {
        group.rules.version = MachineRules.newestVersion(in: .eighth)
        group.machine.follow(group.rules)
    }

    @Test("is freed by a purge of format 8, and stays deleted", arguments: [false, true])
    mutating func freed(wasPurgedBefore: Bool) throws {
        try delete()
        if wasPurgedBefore { try group.purge() }
        #expect(!group.machine.hasFreed(Self.chat))
        beginEighthFormat()
        try group.purge()
        group.machine.checkInvariants()
        #expect(group.chunks.isEmpty && group.machine.chatsCount == 0)
        #expect(group.machine.rowBytes == 0)
        #expect(try report(by: 3) == nil)
        let creation = MembershipChange.Action.create(
            kind: .group, history: .all, title: "", members: [])
        #expect(
            try group.change(1, creation) == .changed(seq: SequenceNumber(1), membersVersion: 1))
        #expect(group.machine.chatsCount == 0)
        let listed = try group.machine.deletedMessages(from: 0, limit: 10).found
        #expect(listed.map(\.chat) == [Self.chat])
        guard case .surveyed(let survey) = try group.ask(.survey(.all(after: nil))) else {
            Issue.record("no survey")
            return
        }
        #expect(survey.chats == [ChatDigest(freed: Self.chat)])
        let told = FreedChat(Self.chat, formerMembers: Self.members)
        #expect(group.machine.untoldFreedChats == [told])
        _ = try group.apply(.expiry(.confirmFreed([Self.chat])))
        #expect(group.machine.untoldFreedChats.isEmpty)
    }

    @Test("is told to the membership groups in steps of at most 1,024 users")
    mutating func toldInSteps() throws {
        beginEighthFormat()
        let chats: [ChatID] = [ChatID(101), ChatID(102), ChatID(103)]
        for chat in chats {
            let first: UInt64 = chat.rawValue * 1_000
            let users: [UInt64] = Array(first..<first + 500)
            _ = try group.create(chat, users: users)
            _ = try group.change(2, by: first, .delete(members: users.map { UserID($0) }), in: chat)
        }
        try group.purge()
        let told: [ChatID] = group.machine.untoldFreedChats.map(\.chat)
        #expect(told.count == 2)
        _ = try group.apply(.expiry(.confirmFreed(told)))
        let rest: [ChatID] = group.machine.untoldFreedChats.map(\.chat)
        #expect((told + rest).sorted() == chats)
    }

    @Test("waits for the next purge if a flush has freed 65,536 others", .needsOptimizer)
    mutating func freedInSteps() throws {
        beginEighthFormat()
        let chats: [ChatID] = (100..<70_100).map { ChatID(UInt64($0)) }
        for chat in chats { _ = try group.change(9, .repair(.deleted), in: chat) }
        try group.purge()
        let machine = group.machine
        let freedCount: Int = chats.count(where: { machine.hasFreed($0) })
        #expect(freedCount >= 65_536 && freedCount < 66_000)
        #expect(machine.unpurgedSince != nil)
        try group.purge()
        #expect(group.machine.chatsCount == 1)
    }

    @Test("is freed once the hook that held it is replaced by newer ones")
    mutating func heldByReplacedHook() throws {
        beginEighthFormat()
        _ = try group.apply(.moveHook(reader: Bytes("old"), past: []))
        try delete()
        for number in 1...32 {
            _ = try group.apply(.moveHook(reader: Bytes("\(number)"), past: []))
        }
        try group.purge()
        #expect(group.machine.hasFreed(Self.chat))
    }

    @Test("is gone from the flush on that frees it, also while that flush is not written")
    mutating func freedAtFlush() throws {
        beginEighthFormat()
        try delete()
        _ = try group.apply(.purge)
        group.flush()
        group.machine.checkInvariants()
        #expect(try entries().isEmpty)
        #expect(try group.restored().machine.digest == group.machine.digest)
    }

    @Test("is not freed while a hook is behind, unless that hook is removed")
    mutating func heldByHook() throws {
        beginEighthFormat()
        let hook = Bytes("app/entries")
        _ = try group.apply(.moveHook(reader: hook, past: []))
        try delete()
        try group.purge()
        #expect(try entries().count == 8)
        #expect(group.machine.unpurgedSince == nil)
        #expect(group.machine.moveOfRemovedHook(besides: [hook], round: 0) == nil)
        let move = try #require(group.machine.moveOfRemovedHook(besides: [], round: 7))
        _ = try group.apply(move)
        #expect(group.machine.unpurgedSince != nil)
        try group.purge()
        #expect(group.machine.hasFreed(Self.chat))
    }

    @Test("takes no further change, also no repair")
    mutating func stays() throws {
        try delete()
        let owner = [ChatMember(user: UserID(1), role: .owner)]
        try group.decide(.join(owner))
        try group.decide(
            .repair(ChatImage(kind: .group, history: .all, title: "a", members: owner)))
        #expect(try entries().count == 8 && group.page(of: 1) == nil)
        guard case .surveyed(let survey) = try group.ask(.survey(.all(after: nil))) else {
            Issue.record("no survey")
            return
        }
        #expect(survey.chats.map(\.isDeleted) == [true])
    }

    @Test("is deleted by a repair, also if the group lacks it")
    mutating func repair() throws {
        _ = try group.change(9, .repair(.deleted))
        #expect(group.effects == [.deleted(chat: Self.chat, members: Self.members)])
        _ = try group.change(9, .repair(.deleted), in: ChatID(8))
        let found = try group.machine.deletedMessages(from: 0, limit: 10).found
        #expect(found.map(\.chat) == [Self.chat, ChatID(8)])
        group.machine.checkInvariants()
    }
}
