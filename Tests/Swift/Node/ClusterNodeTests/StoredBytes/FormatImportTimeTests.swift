import Base
import ChatTypes
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes of the time that an import gives to a change")
struct FormatImportTimeTests {
    @Test("commands and the outbox are read and written the same")
    func bytes() throws {
        let (anna, ben, chat) = (FormatValues.anna, FormatValues.ben, FormatValues.chat)
        var removal = GroupCommand(.removeMember(ben), in: chat, by: anna)
        removal.importTime = FormatValues.time
        let change = MembershipChange(
            chat: chat, version: 7, actor: anna, importTime: FormatValues.time, action: .leave(ben))

        var recording = FormatRecording()
        recording.tags = 200...209
        let byKey = FormatValues.with(removal) { $0.isByKey = true }
        try recording.add(cases: "groupCommand", tagOffset: 16, [removal, byKey])
        try recording.add(cases: "command", [MessageCommand.change(change)])
        try recording.add(cases: "accountAnswer", [MembershipAnswer.outbox([change])])
        try recording.compare(with: "import-time.txt", of: .fourth)
    }
}
