import Base
import ChatTypes
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes that format 4 adds for requests")
struct FormatRequestTests {
    private static let (anna, ben, chat) = (FormatValues.anna, FormatValues.ben, FormatValues.chat)
    private static let rules = MachineRules(version: MachineRules.newestVersion(in: .fourth))

    @Test("queries and answers are read and written the same")
    func cases() throws {
        var recording = FormatRecording()
        recording.tags = 140...149
        let (seq, time) = (FormatValues.seq, FormatValues.time)
        var notice = WantedNotice(
            chat: Self.chat, user: Self.anna, after: seq, isMentionsOnly: false, blocked: [Self.ben]
        )
        notice.request = .silent
        let report = WantedReport(chat: Self.chat, user: Self.anna, seq: seq, isRequest: true)
        let joins = [nil, WantedNotice.Request.ringsOnce].map { request in
            var join = notice
            (join.request, join.wantsJoin) = (request, true)
            return join
        }
        try recording.add(
            cases: "query", [MessageQuery.reported(report), .notices([notice] + joins)])

        let entry = ChatEntry(seq: seq, ord: 2, time: time, from: Self.ben, kind: .join, digest: 3)
        var copy = ReportedEntry(entry)
        (copy.isRecovered, copy.earlierTexts) = (true, ["earlier"])
        let ringing = NoticeMessage(entry, chatTitle: "Title", isRequest: true)
        var joined = UnreadMessage(chat: Self.chat, user: Self.anna, seq: seq, mention: nil)
        joined.isOnlyJoin = true
        try recording.add(
            cases: "answer",
            [MessageAnswer.reported(copy), .notices([nil, ringing]), .unread([joined])])

        var recipient = FilteringRecipient(
            PushRecipient(user: Self.anna, devices: [], muted: [], mentionsOnly: [], uncounted: []))
        recipient.requests = RequestedChats(ringing: [Self.chat], silent: [FormatValues.otherChat])
        recipient.requests.addingFriends = [Self.ben]
        try recording.add(
            cases: "accountAnswer", [MembershipAnswer.filteringRecipients([recipient])])
        try recording.compare(with: "requests-cases.txt", of: .fourth)
    }

    @Test("a silent request and its sender's time are read and written the same")
    func accounts() throws {
        var recording = FormatRecording()
        var privacy = UserPrivacy()
        let requests = (1...2).map { _ in privacy.takeRequest(from: Self.ben, at: FormatValues.time)
        }
        #expect(requests.map(\.isSilent) == [false, true])
        #expect(try ChatRequest(decoding: requests[1].encoded()) == requests[1])
        #expect(try UserPrivacy(decoding: privacy.encoded()) == privacy)
        recording.add("request", requests[1].encoded())
        recording.add("privacy", privacy.encoded())
        var asked = UserPrivacy()
        let rings = (1...2).map { _ in
            asked.takeFriendRequest(from: Self.ben, at: FormatValues.time)
        }
        #expect(rings == [true, false])
        #expect(try UserPrivacy(decoding: asked.encoded()) == asked)
        recording.add("friendRequest", asked.encoded())
        try recording.compare(with: "requests-accounts.txt", of: .fourth)
    }

    @Test("a row with an ended membership is read and written the same")
    func row() throws {
        var replica = RecordedReplica(rules: Self.rules)
        let members = [Self.anna, Self.ben].map { ChatMember(user: $0, role: .member) }
        let actions: [MembershipChange.Action] = [
            .create(kind: .group, history: .all, title: "", members: members), .ban(Self.ben),
        ]
        for (version, action) in zip(UInt64(1)..., actions) {
            let change = MembershipChange(
                chat: Self.chat, version: version, actor: Self.anna, action: action)
            try replica.apply(.change(change))
        }
        try replica.recordSnapshot("open")
        try replica.flush()
        try replica.recording.compare(with: "requests-rows.txt", of: .fourth)
    }
}
