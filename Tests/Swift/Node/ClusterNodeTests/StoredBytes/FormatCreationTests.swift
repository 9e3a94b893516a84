import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Bytes of a group that is created with settings")
struct FormatCreationTests {
    @Test("they are read and written the same, and only format 5 takes the command")
    func bytes() throws {
        var group = CreateGroup(actor: FormatValues.anna, title: "", members: [])
        (group.isSealed, group.isByKey) = (true, true)
        group.settings = GroupSettings(posting: .admins, slowSeconds: 30)
        let command = MembershipCommand.createGroup(group)
        let action = MembershipChange.Action.create(
            kind: .group, history: .joined, title: "", members: [], isSealed: true,
            settings: group.settings)
        let image = ChatImage(kind: .group, history: .joined, title: "", members: [])

        var recording = FormatRecording()
        recording.tags = 235...235
        try recording.add(cases: "command", [command])
        try recording.add(cases: "action", [action])
        try recording.add(cases: "query", [MembershipQuery.image(of: FormatValues.chat)])
        try recording.add(cases: "answer", [MembershipAnswer.image(image)])
        try recording.compare(with: "creation.txt", of: .fifth)
    }
}
