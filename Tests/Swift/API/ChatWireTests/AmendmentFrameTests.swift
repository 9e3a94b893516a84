import Base
import ChatTypes
import ChatWire
import Testing

@Suite("Amendments and the content of apps")
struct AmendmentFrameTests {
    private func decode(_ members: String) throws(FrameFailure) -> ClientFrame {
        let id = "018bcfe5-6801-7000-8000-00000000002a"
        return try ClientFrame.decode(
            Bytes(#"{"id":1,"chat":"7","client_id":"\#(id)",\#(members)}"#))
    }

    @Test(
        arguments: [
            (#""op":"edit","seq":4,"text":"a","data":[1]"#, .edit, "[1]"),
            (
                #""op":"edit","seq":4,"text":"","mentions":[],"attachments":[]"#,
                .edit, nil
            ),
            (#""op":"edit","seq":4,"text":"","mentions":["2"],"mention_all":false"#, .edit, nil),
            (
                #""op":"react","seq":4,"emoji":"+","on":false,"user":"2""#,
                .react(emoji: "+", isOn: false), nil
            ),
            (#""op":"delete","seq":4,"text":7,"data":1"#, .delete, nil),
            (#""op":"react","seq":4,"emoji":"👍","on":true"#, .react(emoji: "👍", isOn: true), nil),
            (#""op":"pin","seq":4,"on":false"#, .pin(isOn: false), nil),
            (#""op":"send","text":"","type":"a/b","data":{ "x": null }"#, nil, #"{"x":null}"#),
        ] as [(String, Amendment.Action?, Bytes?)])
    func `are read and written`(members: String, action: Amendment.Action?, data: Bytes?) throws {
        let frame = try decode(members)
        guard case .send(let send) = frame else { throw FrameFailure.notJSON }
        #expect(send.draft.extras?.amendment?.action == action && send.draft.extras?.data == data)
        var writer = ByteWriter()
        frame.encode(into: &writer)
        #expect(try ClientFrame.decode(writer.take()) == frame)
        #expect(try MessageDraft(decoding: send.draft.encoded()) == send.draft)
    }

    @Test(arguments: [
        (#""op":"edit","seq":4"#, "text"), (#""op":"delete""#, "seq"),
        (#""op":"pin","seq":4"#, "on"),
        (#""op":"react","seq":4,"emoji":"+","on":true,"user":"2""#, "user"),
        (#""op":"react","seq":4,"emoji":"","on":true"#, "emoji"),
        (
            #""op":"react","seq":4,"emoji":"\#(String(repeating: "x", count: 65))","on":true"#,
            "emoji"
        ),
        (#""op":"send","text":"","type":"""#, "type"),
        (#""op":"send","text":"","data":[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]"#, "data"),
        (#""op":"send","text":"","data":"\#(String(repeating: "x", count: 16_383))""#, "data"),
    ])
    func `that do not fit are refused with the field`(members: String, field: String) {
        let failure = #expect(throws: FrameFailure.self) { try decode(members) }
        #expect(failure?.report.field == field)
    }

    @Test func `a message of the default type is a plain one`() throws {
        #expect(
            try decode(#""op":"send","text":"a","type":"text""#)
                == decode(#""op":"send","text":"a""#))
    }

    @Test func `an entry is read back with its present state`() throws {
        var entry = EntryFrame(
            chat: ChatID(7), seq: SequenceNumber(2), ord: 1, time: WallTime(milliseconds: 5),
            from: UserID(1), kind: .message)
        (entry.type, entry.data, entry.bodyHash) = ("a/b", #"{"x":1}"#, 9)
        entry.reactions = [Reaction(emoji: "+", count: 12, users: [UserID(3)])]
        entry.settings = GroupSettings(about: "", posting: .admins, slowSeconds: 0)
        (entry.isBanned, entry.silencedUntil) = (true, WallTime(milliseconds: 8))
        let page = EntryPage(entries: [entry], head: entry.seq)
        #expect(try EntryPage(decoding: page.encoded()) == page)
        #expect(entry.preview().data == nil)
    }
}
