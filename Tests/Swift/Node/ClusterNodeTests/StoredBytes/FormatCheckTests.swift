import Base
import ChatTypes
import MessageWire
import Testing

@Suite("Bytes of the check before publishing in format 4")
struct FormatCheckTests {
    static let changed = FormatValues.with(
        Posted(
            seq: FormatValues.seq, ord: 2, time: FormatValues.time, isDuplicate: true,
            recipients: [FormatValues.ben])
    ) { $0.isChanged = true }

    private static let post = FormatValues.with(
        Post(
            chat: FormatValues.chat, sender: FormatValues.anna, clientID: FormatValues.clientID(1),
            body: MessageBody(text: "changed"))
    ) { $0.extras = FormatValues.with(MessageExtras(type: "t", data: "1")) { $0.isChanged = true } }

    @Test("cases are read and written the same")
    func cases() throws {
        let command = MessageCommand.post(Self.post)
        var recording = FormatRecording()
        recording.tags = 190...199
        try recording.add(cases: "command", [command])
        try recording.add(cases: "entryDetail", [EntryDetail.changed])
        try recording.add(cases: "query", [MessageQuery.dryRun(Self.post)])
        try recording.add(cases: "reply", [MessageReply.posted(Self.changed)])
        try recording.add(
            cases: "answer", [MessageAnswer.dryRun(nil), .dryRun(.refused(.notAllowed))])
        try recording.compare(with: "check-cases.txt", of: .fourth)
    }
}
