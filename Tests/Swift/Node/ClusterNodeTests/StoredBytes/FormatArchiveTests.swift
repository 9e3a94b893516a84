import Base
import ChatTypes
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes that format 5 adds for archiving and following")
struct FormatArchiveTests {
    private static let (anna, ben, chat) = (FormatValues.anna, FormatValues.ben, FormatValues.chat)

    @Test("settings and queries are read and written the same")
    func archiving() throws {
        var recording = FormatRecording()
        func add<Value: ByteCodable & Equatable>(_ name: String, _ value: Value) throws {
            #expect(try Value(decoding: value.encoded()) == value)
            recording.add(name, value.encoded())
        }
        var (change, settings) = (ChatSettingsChange(), ChatSettings())
        (change.isArchived, change.archivedAt) = (true, ActivityPoint(time: FormatValues.laterTime))
        let point = ActivityPoint(time: FormatValues.time, seq: FormatValues.seq)
        change.returnedAt = point
        settings.apply(change)
        try add("change", change)
        try add("settings", settings)
        var recipient = PushRecipient(
            user: Self.anna, devices: [], muted: [], mentionsOnly: [], uncounted: [Self.chat])
        recipient.archived = [ArchivedChat(chat: FormatValues.otherChat, point: point)]
        try add("recipient", recipient)
        try add(
            "counted",
            CountedChats(user: Self.anna, except: [Self.chat], archived: recipient.archived))
        try recording.compare(with: "archive-cases.txt", of: .fifth)
    }

    @Test("a row with a mention in a first message is read and written the same")
    func row() throws {
        var replica = RecordedReplica(
            rules: MachineRules(version: MachineRules.newestVersion(in: .fifth)))
        let members = [Self.anna, Self.ben].map { ChatMember(user: $0, role: .member) }
        let creation = MembershipChange(
            chat: Self.chat, version: 1, actor: Self.anna,
            action: .create(kind: .group, history: .all, title: "", members: members))
        try replica.apply(.change(creation))
        var posts = [[Self.ben], []].map { named in
            Post(
                chat: Self.chat, sender: Self.anna,
                clientID: ClientMessageID(
                    time: FormatValues.time, random: (1, UInt64(named.count))),
                body: MessageBody(text: "hello", mentions: named))
        }
        posts[1].extras = MessageExtras()
        posts[1].extras?.thread = SequenceNumber(2)
        for post in posts {
            try replica.apply(.post(post))
            try replica.flush()
        }
        try replica.recording.compare(with: "first-mention-rows.txt", of: .fifth)
    }
}
