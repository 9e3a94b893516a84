import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("Messages that expire")
struct ExpiryTests {
    private static let file = AttachmentID(77)

    private func row(of user: UInt64, in group: TestGroup) throws -> ChatHead? {
        let query = MessageQuery.shownRow(chat: TestGroup.chat, user: UserID(user), cleared: .zero)
        guard case .listIn(_, _, let rows, _, _) = try group.ask(query) else { return nil }
        return rows.first
    }

    private func showsFile(_ group: TestGroup) throws -> Bool {
        let query = AttachmentQuery.isReadable(Self.file, in: TestGroup.chat, by: UserID(2))
        return try group.ask(.attachment(query)) == .attachment(.readable)
    }

    @Test(arguments: [false, true])
    func `lose text, edits, pin and mention without a command`(isFlushed: Bool) throws {
        var group = try TestGroup.current()
        _ = try group.post("lasting", by: 1)
        try group.setExpiry(seconds: 60)
        let body = MessageBody(text: "ferry", mentions: [UserID(2)])
        let (id, end) = (group.freshID(), WallTime(milliseconds: group.now + 60_000))
        #expect(try group.send(body, nil, by: 1, id: id).seq == 4)
        try group.restart(isFlushed: isFlushed)
        group.wait(seconds: 30)
        _ = try group.amend(4, .pin(isOn: true), by: 1)
        _ = try group.amend(4, .edit, by: 1, text: "bicycle")
        #expect(try [4, 6].map { try group.shownEntry($0).storedLifetime?.end } == [end, end])
        let before = try #require(try row(of: 2, in: group)?.details)
        #expect(before.mentions == 1 && before.pins.count == 1)
        let digests = try group.page(of: 1)?.map(\.digest)

        group.wait(seconds: 30)
        let (page, after) = (try #require(try group.page(of: 1)), try row(of: 2, in: group))
        #expect(page.compactMap(\.body?.text) == ["lasting"] && page.map(\.digest) == digests)
        #expect(after?.details?.mentions == 0 && after?.details?.pins == [])
        #expect(after?.last?.body == nil && after?.details?.lastMessage?.body == nil)
        #expect(try group.ringing(for: 2) == 2)
        #expect(try group.amend(4, .edit, by: 1, text: "tram") == .refused(.targetMissing))

        try group.purge()
        #expect(group.stored("lasting", "ferry", "bicycle") == ["lasting"])
        #expect(try group.page(of: 1) == page)
        #expect(try group.send(body, nil, by: 1, id: id).posted?.isDuplicate == true)
        #expect(group.machine.firstUnpurgedExpiry == nil)
    }

    @Test func `leave a kept row of the chat list`() throws {
        var group = try TestGroup.current()
        try group.lengthenLists(of: [1, 2])
        try group.setExpiry(seconds: 5)
        _ = try group.post("ferry", by: 1)
        let shown = ShownChats(CountedChats(user: UserID(2), except: []))
        let query = MessageQuery.shownList(shown, since: .zero, before: nil, limit: 9).encoded()
        for (seconds, isShown) in [(0, true), (4, true), (1, false)] {
            group.wait(seconds: Int64(seconds))
            var loads = 0
            let response = group.machine.serve(query)
            let answer = group.resolve(response, counting: &loads).0.array
            #expect((answer.firstRange(of: Array("ferry".utf8)) != nil) == isShown)
        }
    }

    @Test func `take no memory, and some 25 bytes after a purge`() throws {
        var group = try TestGroup.current()
        try group.setExpiry(seconds: 5)
        try group.restart(isFlushed: true)
        let emptyBytes = group.machine.snapshot.encode().count
        for _ in 1...500 { _ = try group.post(Bytes(String(repeating: "a", count: 100)), by: 1) }
        try group.restart(isFlushed: true)
        #expect(group.machine.snapshot.encode().count < emptyBytes + 200)
        group.wait(seconds: 5)
        try group.purge()
        #expect(group.chunks.reduce(0) { $0 + $1.bytes.count } < 500 * 25)
    }

    @Test func `are destroyed only as far as both log time and the clocks have come`() throws {
        var group = try TestGroup.current()
        try group.setExpiry(seconds: 60)
        _ = try group.post("ferry", by: 1)
        let start = group.now
        try group.purge(through: start + 3_600_000)
        group.wait(seconds: 3_600)
        try group.purge(through: start + 59_999)
        #expect(group.stored("ferry") == ["ferry"])
        try group.purge(through: start + 60_000)
        #expect(group.stored("ferry") == [])
    }

    @Test(arguments: [false, true])
    func `wait after a jump of over a day, for the operator or a correction`(isRight: Bool) throws {
        var group = try TestGroup.current()
        try group.setExpiry(seconds: 60)
        _ = try group.post("ferry", by: 1)
        group.wait(seconds: 90_000)
        try group.purge()
        #expect(group.stored("ferry") == ["ferry"] && group.machine.timeBeforeJump != nil)
        if isRight {
            _ = try group.apply(.expiry(.acceptTime))
        } else {
            group.wait(seconds: -90_000)
        }
        try group.purge()
        #expect(group.machine.timeBeforeJump == nil)
        #expect(group.stored("ferry").isEmpty == isRight)
        #expect((try group.shownEntry(3).body == nil) == isRight)
    }

    @Test func `are purged after quiet days, because the leader ticks`() throws {
        var group = try TestGroup.current()
        #expect(!group.machine.wantsTick(at: WallTime(milliseconds: group.now + 86_400_000)))
        try group.setExpiry(seconds: 3 * 86_400)
        _ = try group.post("ferry", by: 1)
        for _ in 1...36 {
            group.wait(seconds: 7_200)
            #expect(group.machine.wantsTick(at: WallTime(milliseconds: group.now)))
            _ = try group.apply(.expiry(.tick))
        }
        try group.purge()
        #expect(group.stored("ferry") == [])
    }

    @Test func `are spared by an earlier purge from a time that was set back`() throws {
        var group = try TestGroup.current()
        try group.setExpiry(seconds: 60)
        _ = try group.post("ferry", by: 1)
        group.wait(seconds: 3_600)
        try group.purge()
        group.wait(seconds: -3_600)
        _ = try group.post("tram", by: 1)
        try group.purge()
        #expect(try group.page(of: 1)?.compactMap(\.body?.text) == ["tram"])
        group.wait(seconds: 60)
        try group.purge()
        #expect(group.stored("ferry", "tram") == [])
    }

    /// A group in which entry 2 was written while the clocks were ahead, by default by 40 days.
    private func groupAfterFastClock(
        seconds: Int64 = 40 * 86_400, format: ClusterFormat = .eighth
    ) throws -> TestGroup {
        var group = try TestGroup.current()
        group.rules = MachineRules(version: MachineRules.newestVersion(in: format))
        group.machine.follow(group.rules)
        group.wait(seconds: seconds)
        #expect(try group.post("ferry", by: 1).seq == 2)
        group.wait(seconds: -seconds)
        return group
    }

    @Test(arguments: [false, true])
    func `end with the retention after a clock was ahead`(isFlushed: Bool) throws {
        var group = try groupAfterFastClock()
        let written = WallTime(milliseconds: group.now)
        #expect(try group.post("tram", by: 1).seq == 3)
        try group.restart(isFlushed: isFlushed)
        group.setRetention(seconds: 60)
        group.wait(seconds: 59)
        let (ahead, later) = (try group.shownEntry(2), try group.shownEntry(3))
        #expect(ahead.written == nil && later.written == written && later.time == ahead.time)
        #expect(later.storedLifetime?.end == WallTime(milliseconds: written.milliseconds + 60_000))
        #expect(try row(of: 2, in: group)?.details?.news?.active == ahead.time)
        #expect(try row(of: 2, in: group)?.unread == 2)

        group.wait(seconds: 1)
        #expect(try row(of: 2, in: group)?.unread == 1)
        #expect(try group.page(of: 1)?.compactMap(\.body?.text) == ["ferry"])
        try group.purge()
        #expect(group.stored("ferry", "tram") == ["ferry"])
    }

    @Test func `leave the count of a thread before a reply from a clock that was ahead`() throws {
        var group = try groupAfterFastClock()
        group.wait(seconds: 40 * 86_400)
        #expect(try group.reply(to: 2, by: 2).seq == 3)
        group.wait(seconds: -40 * 86_400)
        #expect(try group.reply(to: 2, by: 2).seq == 4)
        group.setRetention(seconds: 60)
        group.wait(seconds: 60)
        #expect(try group.shownEntry(2).shownReplies?.count == 1)
    }

    @Test func `start the wait of slow mode when they are written`() throws {
        var group = try groupAfterFastClock()
        try group.decide(.settings(GroupSettings(slowSeconds: 30)))
        #expect(try group.post("tram", by: 2).posted != nil)
        #expect(try group.post("bus", by: 2) == .refused(.tooSoon(afterMilliseconds: 30_000)))
    }

    @Test func `store no lifetime for a lead of a minute, or in format 7`() throws {
        let groups = [
            try groupAfterFastClock(seconds: 60), try groupAfterFastClock(format: .seventh),
        ]
        for var group in groups {
            #expect(try group.post("tram", by: 1).seq == 3)
            #expect(try group.shownEntry(3).details.isEmpty)
        }
    }

    @Test func `return when a retention is undone before its first purge`() throws {
        var group = try TestGroup.current()
        _ = try group.post("ferry", by: 1)
        for grace in [600, nil] as [UInt32?] {
            group.wait(seconds: 100)
            group.setRetention(seconds: 30)
            #expect(try group.shownEntry(2).details.contains(.expired))
            try group.purge(graceSeconds: grace)
            group.setRetention(seconds: 0)
            #expect(try group.shownEntry(2).body?.text == (grace == nil ? nil : "ferry"))
        }
        let old = ImportedEntry(
            source: "1", time: try group.shownEntry(2).time, from: UserID(1),
            body: MessageBody(text: "tram"))
        _ = try group.apply(
            .importEntries(EntryImport(chat: TestGroup.chat, isDryRun: false, entries: [old])))
        try group.purge()
        #expect(group.stored("ferry", "tram") == ["tram"])
    }

    @Test func `include the edits and files of format 2 under a retention`() throws {
        var old = try TestGroup(users: [1, 2])
        let body = MessageBody(text: "ferry", attachments: [Self.file.text])
        let entry = ImportedEntry(
            source: "1", time: WallTime(milliseconds: old.now), from: UserID(1), body: body)
        _ = try old.apply(
            .importEntries(EntryImport(chat: TestGroup.chat, isDryRun: false, entries: [entry])))
        old.wait(seconds: 50)
        #expect(try old.amend(2, .edit, by: 1, text: "bicycle").seq == 3)
        var group = TestGroup(upgrading: old)
        group.setRetention(seconds: 60)
        #expect(group.machine.wantsFlush)
        try group.restart(isFlushed: true)
        _ = try group.apply(.expiry(.tick))
        group.wait(seconds: 0)
        #expect(try showsFile(group))
        group.wait(seconds: 10)
        #expect(try !showsFile(group) && group.page(of: 1)?.compactMap(\.body) == [])
        try group.purge()
        let claim = AttachmentClaim(Self.file, for: .messages(of: TestGroup.chat))
        #expect(group.machine.expiredFiles?.unused.claims == [claim])
    }

    /// Without its message, an expired file would be an unused upload again, which its owner can
    /// download and which purges spare.
    @Test func `keep their files hidden when they are deleted, also without the retention`() throws
    {
        var group = try TestGroup.current()
        _ = try group.send(MessageBody(text: "ferry", attachments: [Self.file.text]), nil, by: 1)
        group.setRetention(seconds: 60)
        group.wait(seconds: 60)
        #expect(try group.amend(2, .delete, by: 1).seq == 3)
        group.setRetention(seconds: 0)
        try group.restart(isFlushed: false)
        let place = AttachmentPlace.messages(of: TestGroup.chat)
        let forOwner = try group.ask(.attachment(.isUnexpired(Self.file, in: [place])))
        #expect(try !showsFile(group) && forOwner == .attachment(.notShown(elsewhere: [])))
        try group.purge()
        #expect(group.machine.expiredFiles?.listed == [AttachmentClaim(Self.file, for: place)])
    }

    @Test func `can be repeated when their file is gone, but not sent anew`() throws {
        var group = try TestGroup.current()
        try group.setExpiry(seconds: 60)
        let (body, id) = (
            MessageBody(text: "ferry", attachments: [Self.file.text]), group.freshID()
        )
        _ = try group.send(body, nil, by: 1, id: id)
        group.wait(seconds: 60)
        var extras = MessageExtras()
        extras.unseenAttachment = Self.file
        for _ in 1...2 {
            #expect(try group.send(body, extras, by: 1, id: id).posted?.isDuplicate == true)
            #expect(try group.send(body, extras, by: 1) == .refused(.attachmentUnseen(Self.file)))
            try group.purge()
        }
    }

    @Test(arguments: [false, true], [false, true])
    func `give their pins' places to other messages`(isRetained: Bool, isFlushed: Bool) throws {
        var group = try isRetained ? TestGroup(users: [1, 2]) : TestGroup.current()
        if !isRetained { try group.setExpiry(seconds: 60) }
        for _ in 0..<Amendment.pinsMaximum {
            _ = try group.amend(try group.post(by: 1).seq, .pin(isOn: true), by: 1)
        }
        if isRetained {
            group = TestGroup(upgrading: group)
            group.setRetention(seconds: 60)
        }
        group.wait(seconds: 59)
        let seq = try group.post(by: 1).seq
        #expect(try group.amend(seq, .pin(isOn: true), by: 1) == .refused(.tooManyPins))
        try group.restart(isFlushed: isFlushed)
        group.wait(seconds: 1)
        #expect(try group.amend(seq, .pin(isOn: true), by: 1).seq == seq + 1)
        try group.restart(isFlushed: false)
        #expect(try row(of: 1, in: group)?.details?.pins == [SequenceNumber(seq)])
    }
}
