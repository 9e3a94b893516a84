import Base
import ChatTypes
import ChatWire
import Testing

@Suite("Bodies of calls about groups")
struct GroupBodyTests {
    private func check<Value: Body>(_ value: Value, _ text: String) throws {
        #expect(value.encoded().text == text)
        #expect(try Value(decoding: Bytes(text)) == value)
    }

    @Test("expected bytes")
    func bytes() throws {
        let time = WallTime(milliseconds: 9)
        let settings = GroupSettings(avatar: "a-1", about: "", posting: .admins, slowSeconds: 0)
        try check(
            GroupEditRequest(GroupEdit(title: "T", settings: settings)),
            #"{"title":"T","avatar":"a-1","about":"","post":"admins","slow_s":0}"#)
        try check(GroupEditAnswer(seq: SequenceNumber(4)), #"{"seq":4}"#)
        try check(MemberRequest(silencedUntil: time), #"{"silenced_until":9}"#)
        var members = MembersAnswer(
            members: [ChatMember(user: UserID(2), role: .member)], membersVersion: 3)
        members.silences[UserID(2)] = time
        try check(
            members,
            #"{"members":[{"user":"2","role":"member","silenced_until":9}],"members_version":3}"#)
        try check(InviteRequest(uses: 2, expires: time), #"{"uses":2,"expires":9}"#)
        try check(
            InvitesAnswer(invites: [InviteAnswer(code: "a", uses: 1), InviteAnswer(code: "b")]),
            #"{"invites":[{"invite":"a","uses":1},{"invite":"b"}]}"#)
        try check(
            InvitedGroupAnswer(chat: ChatID(7), title: "T", avatar: nil, membersCount: 5),
            #"{"chat":"7","title":"T","members_count":5}"#)
    }
}
