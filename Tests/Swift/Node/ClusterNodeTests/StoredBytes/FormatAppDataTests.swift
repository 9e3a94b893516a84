import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Bytes of the data of chats and users in format 4")
struct FormatAppDataTests {
    private static let data = AppData(["order": "A-1042"])

    private static var commands: [MembershipCommand] {
        let (anna, other) = (UserID(1), UserID(2))
        var direct = AppChat(.direct(actor: anna, other: other), external: nil)
        direct.data = data
        var group = AppChat(.group(CreateGroup(actor: anna, title: "", members: [])), external: "a")
        group.replacesEmptyGroup = true
        var user = AppUser(external: "4711")
        user.data = data
        let edit = GroupEdit(settings: GroupSettings(data: data))
        return [
            .app(direct.command), .app(group.command), .app(.editData(anna, data)),
            .app(.createUser(user, name: "", hash: Bytes())),
            .group(GroupCommand(.edit(edit), in: ChatID(3), by: anna)),
        ]
    }

    @Test("commands, changes and look-ups are read and written the same")
    func bytes() throws {
        var recording = FormatRecording()
        for command in Self.commands {
            recording.add("command", command.encoded())
            #expect(try MembershipCommand(decoding: command.encoded()) == command)
        }
        let creation = MembershipChange.Action.create(
            kind: .group, history: .joined, title: "", members: [], isSealed: true,
            settings: GroupSettings(data: Self.data))
        recording.tags = 170...179
        try recording.add(cases: "action", [creation])
        var chat = AppChat(.direct(actor: UserID(1), other: UserID(2)), external: "a")
        (chat.time, chat.data) = (FormatValues.time, Self.data)
        try recording.add(cases: "appCommand", [chat.command, .editData(UserID(1), Self.data)])
        let queries: [AppQuery] = [
            .owners(users: ["4711"], chats: ["a"]),
            .externalIDs(users: [UserID(1)], chats: [ChatID(3)]),
        ]
        try recording.add(cases: "appQuery", queries)
        let answer = AppAnswer.externalIDs(
            users: [ExternalID("4711", of: UserID(1))], chats: [ExternalID("a", of: ChatID(3))])
        try recording.add(cases: "appAnswer", [answer])
        try recording.compare(with: "app-data.txt", of: .fourth)
    }
}
