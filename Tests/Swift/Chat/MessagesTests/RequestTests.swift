import Base
import ChatTypes
import MessageWire
import Messages
import Testing

/// User 1 has added users 2 and 3 to a group chat. Its first entry is their join.
@Suite("Chats that are requests")
struct RequestTests {
    private var group: TestGroup

    init() throws {
        group = try TestGroup.current(history: .joined)
        group.beginFourthFormat()
    }

    private func ringing(
        _ request: WantedNotice.Request, after: UInt64, blocked: [UserID] = [],
        wantsJoin: Bool = false
    ) throws -> NoticeMessage? {
        var wanted = WantedNotice(
            chat: TestGroup.chat, user: UserID(2), after: SequenceNumber(after),
            isMentionsOnly: false, blocked: blocked)
        (wanted.request, wanted.wantsJoin) = (request, wantsJoin)
        let answer = try group.ask(.notices([wanted]))
        guard case .notices(let found) = answer else {
            Issue.record("the answer is \(answer)")
            return nil
        }
        return found[0]
    }

    private func report(_ seq: UInt64, isRequest: Bool = true) throws -> MessageAnswer {
        let wanted = WantedReport(
            chat: TestGroup.chat, user: UserID(2), seq: SequenceNumber(seq), isRequest: isRequest)
        return try group.ask(.reported(wanted))
    }

    /// The texts that the operator gets, the newest last.
    private func texts(_ seq: UInt64, isRequest: Bool = true) throws -> [Bytes]? {
        guard case .reported(let copy) = try report(seq, isRequest: isRequest) else { return nil }
        return copy.earlierTexts + [copy.entry.body?.text].compactMap(\.self)
    }

    private mutating func rejoin() throws {
        try group.decide(.join([ChatMember(user: UserID(2), role: .member)]))
    }

    // MARK: Notifications

    @Test("only the span with the first message rings", arguments: [false, true])
    mutating func oneRing(isFlushed: Bool) throws {
        for _ in 1...2 { _ = try group.post(by: 1) }
        try group.restart(isFlushed: isFlushed)
        let first = try #require(try ringing(.ringsOnce, after: 1))
        #expect(first.entry.seq == SequenceNumber(3) && first.isRequest)
        #expect(try ringing(.ringsOnce, after: 2) == nil)
        #expect(try ringing(.silent, after: 0) == nil)
    }

    @Test(
        "for a reader that wants joins, only the span with the join rings",
        arguments: [false, true])
    mutating func joinRings(isFlushed: Bool) throws {
        try group.restart(isFlushed: isFlushed)
        let join = try #require(try ringing(.ringsOnce, after: 0, wantsJoin: true))
        #expect(join.entry.kind == .join && join.entry.users == [UserID(2)] && join.isRequest)
        #expect(try ringing(.ringsOnce, after: 0) == nil)
        #expect(try ringing(.ringsOnce, after: 0, blocked: [UserID(1)], wantsJoin: true) == nil)
        _ = try group.post(by: 1)
        #expect(try ringing(.ringsOnce, after: 0, wantsJoin: true)?.entry.kind == .message)
        #expect(try ringing(.ringsOnce, after: 1, wantsJoin: true) == nil)
    }

    @Test("a blocked user does not use up the notification")
    mutating func blockedFirst() throws {
        _ = try group.post(by: 3)
        _ = try group.post(by: 1)
        #expect(try ringing(.ringsOnce, after: 2, blocked: [UserID(3)]) != nil)
    }

    @Test("a reply in a thread of others does not use up the notification")
    mutating func replyFirst() throws {
        let first = try group.write(by: 3)
        try group.decide(.leave(UserID(2)))
        try rejoin()
        let reply = try group.write(by: 1, in: first)
        try group.write(by: 1)
        #expect(try ringing(.ringsOnce, after: reply) != nil)
    }

    @Test(
        "a message that is deleted before it can ring does not use up the notification",
        arguments: [1_999, 2_000] as [Int64], [false, true])
    mutating func deletedFirst(afterMilliseconds delay: Int64, isFlushed: Bool) throws {
        let typo = try group.write(by: 1)
        group.now += delay
        try group.remove(typo, by: 1)
        let corrected = try group.write(by: 1)
        try group.restart(isFlushed: isFlushed)
        let rung = try ringing(.ringsOnce, after: corrected - 1)?.entry.seq.rawValue
        #expect(rung == (delay < 2_000 ? corrected : nil))
    }

    @Test("a sender who deletes each message at once gets no further notifications")
    mutating func deletedAgain() throws {
        for _ in 1...2 { try group.remove(try group.write(by: 1), by: 1) }
        let third = try group.write(by: 1)
        #expect(try ringing(.ringsOnce, after: third - 1) == nil)
    }

    @Test("an answered request rings as any chat, before the accounts know of the answer")
    mutating func answered() throws {
        for sender: UInt64 in [1, 2, 1] { _ = try group.post(by: sender) }
        #expect(try ringing(.silent, after: 3)?.isRequest == false)
    }

    // MARK: Reports

    @Test(
        "a former member reports what lies between her join and her leave",
        arguments: [MembershipChange.Action.leave(UserID(2)), .ban(UserID(2))], [false, true])
    mutating func formerMember(exit: MembershipChange.Action, isFlushed: Bool) throws {
        let insult = try group.post("insult", by: 1).seq
        try group.decide(exit)
        let later = try group.post("later", by: 1).seq
        try group.restart(isFlushed: isFlushed)
        #expect(try texts(insult, isRequest: false) == ["insult"])
        for seq in [0, 1, later, 99] {
            #expect(try report(seq) == .refused(.invalidField("seq")))
        }
        try rejoin()
        #expect(try texts(insult) == ["insult"])
        #expect(try texts(later) == nil)
    }

    @Test("adding and removing her again and again does not displace her first membership")
    mutating func manyMemberships() throws {
        let insult = try group.post("insult", by: 1).seq
        _ = try group.amend(insult, .delete, by: 1)
        for _ in 1...9 {
            try group.decide(.leave(UserID(2)))
            try rejoin()
        }
        try group.restart(isFlushed: true)
        #expect(try texts(insult, isRequest: false) == ["insult"])
    }

    @Test("before format 4 a leave stores nothing")
    mutating func earlierFormat() throws {
        group = try TestGroup.current()
        let insult = try group.post(by: 1).seq
        try group.decide(.leave(UserID(2)))
        #expect(try report(insult) == .refused(.notFound))
    }

    @Test("a deleted text is copied until a purge covers it", arguments: [false, true])
    mutating func deleted(isFlushed: Bool) throws {
        let threat = try group.post("threat", by: 1).seq
        _ = try group.amend(threat, .edit, by: 1, text: "nothing")
        _ = try group.amend(threat, .delete, by: 1)
        try group.restart(isFlushed: isFlushed)
        #expect(try texts(threat) == ["threat", "nothing"])
        #expect(try texts(threat, isRequest: false) == [])
        #expect(try group.shownEntry(threat, to: 2).body == nil)
        // This replica has not rewritten its history files yet.
        _ = try group.apply(.purge)
        try group.restart(isFlushed: true)
        #expect(try texts(threat) == [])
    }

    @Test("an expired text is copied until a purge covers it")
    mutating func expired() throws {
        try group.setExpiry(seconds: 4)
        let threat = try group.post("threat", by: 1).seq
        group.wait(seconds: 6)
        #expect(try texts(threat) == ["threat"])
        #expect(try texts(threat, isRequest: false) == [])
        try group.purge()
        #expect(try texts(threat) == [])
    }

    @Test("a report has the first replaced texts, and that of the edit which it names")
    mutating func edited() throws {
        let message = try group.post("0", by: 1).seq
        for number in 1...9 { _ = try group.amend(message, .edit, by: 1, text: Bytes("\(number)")) }
        #expect(try texts(message) == ["0", "1", "2", "3", "4", "9"])
        #expect(try texts(message + 7) == ["0", "1", "2", "3", "4", "7", "9"])
        _ = try group.apply(.purge)
        try group.restart(isFlushed: true)
        #expect(try texts(message) == ["9"])
    }

    @Test("after her answer, a report has only the present state", arguments: [false, true])
    mutating func afterAnswer(isRemoved: Bool) throws {
        let message = try group.post("private", by: 1).seq
        _ = try group.post(by: 2)
        _ = try group.amend(message, .delete, by: 1)
        if isRemoved { try group.decide(.leave(UserID(2))) }
        #expect(try texts(message) == [])
    }

    @Test("the text of an erased user is never copied")
    mutating func erased() throws {
        let message = try group.post("erased", by: 1).seq
        _ = try group.apply(.erase(UserID(1)))
        #expect(try texts(message) == [])
    }
}
