import Base
import ChatTypes
import ChatWire
import Testing

@Suite("The fields of expiry, threads and sealed chats")
struct MessageFormTests {
    private static let id = #""client_id":"01912d68-783e-7a03-8467-5661c1243ad4""#

    @discardableResult
    private func roundTrip<Value: Body>(_: Value.Type, _ text: String) throws -> Value {
        let value = try Value(decoding: Bytes(text))
        #expect(value.encoded().text == text)
        return value
    }

    private func refusal<Value: Body>(_: Value.Type, _ text: String) -> String {
        let failure = #expect(throws: FrameFailure.self) { _ = try Value(decoding: Bytes(text)) }
        return failure.map { "\($0.report.code.rawValue) \($0.report.field ?? "")" } ?? ""
    }

    /// A commit of so many bytes, with a welcome of each size. The users get them in turn.
    private func commit(bytes: Int = 1, welcomes: [Int], usersCount: Int = 100) -> String {
        func sealed(_ count: Int) -> String {
            let rest = ["", "AA==", "AAA="][count % 3]
            return #""sealed":"\#(String(repeating: "AAAA", count: count / 3))\#(rest)""#
        }
        let list = welcomes.enumerated().map {
            #"{\#(sealed($1)),"to":[{"user":"\#($0 % usersCount + 1)","device":"5"}]}"#
        }
        .joined(separator: ",")
        return #"{\#(Self.id),\#(sealed(bytes)),"epoch":0,"welcomes":[\#(list)]}"#
    }

    @Test func `bodies are written as they were read`() throws {
        try roundTrip(GroupEditRequest.self, #"{"expire_s":0}"#)
        try roundTrip(GroupEditAnswer.self, #"{"seq":4,"expire_s":60}"#)
        try roundTrip(
            ConversationRequest.self,
            #"{"kind":"group","members":["2"],"history":"all","sealed":true}"#)
        try roundTrip(ConversationAnswer.self, #"{"chat":"7","seq":1,"sealed":true}"#)
        try roundTrip(WelcomesAnswer.self, #"{"welcomes":[{"seq":2,"epoch":0,"sealed":"AQ=="}]}"#)
        try roundTrip(
            GroupInfosAnswer.self,
            #"{"group_infos":[{"seq":2,"epoch":0,"sealed":"AQ==","attachments":["a"]}]}"#)
        for rest in [#""in_epoch":0,"proposal":true"#, #""epoch":0,"group_info":"Ag==""#] {
            try roundTrip(MessageDraft.self, #"{\#(Self.id),"sealed":"AQ==",\#(rest)}"#)
        }
        try roundTrip(KeyPackagesRequest.self, #"{"packages":["AQ=="],"suite":1,"expires":9}"#)
        try roundTrip(ClaimKeysRequest.self, #"{"users":["2"],"suite":1}"#)
        let reply = try roundTrip(MessageDraft.self, #"{\#(Self.id),"sealed":"+/8=","thread":3}"#)
        #expect(reply.extras?.ciphertext?.bytes.array == [0xFB, 0xFF])
    }

    @Test func `a commit welcomes 32 devices of a user at most`() throws {
        let sizes = [Int](repeating: 1, count: 32)
        try roundTrip(MessageDraft.self, commit(welcomes: sizes, usersCount: 1))
        let tooMany = commit(welcomes: sizes + [1], usersCount: 1)
        #expect(refusal(MessageDraft.self, tooMany) == "invalid_field welcomes")
    }

    @Test func `entries keep their fields, and a preview has no ciphertext`() throws {
        var entry = EntryFrame(
            chat: ChatID(1), seq: SequenceNumber(5), ord: 4, time: WallTime(milliseconds: 3),
            from: UserID(2), kind: .message)
        entry.bodyHash = 7
        var (expired, change) = (entry, entry)
        (entry.text, entry.sealed, entry.epoch) = ("", "abc", 0)
        (entry.thread, entry.expires) = (SequenceNumber(2), WallTime(milliseconds: 9))
        (expired.isDeleted, expired.isExpired) = (true, true)
        expired.replies = Replies(count: 2, last: SequenceNumber(8), users: [UserID(3)])
        (change.kind, change.settings) = (.settings, GroupSettings(expireSeconds: 0))
        change.devices = DeviceChange(removed: [DeviceID(4)])
        (entry.isProposal, entry.written) = (true, WallTime(milliseconds: 1))
        let page = EntryPage(entries: [entry, expired, change], head: SequenceNumber(8))
        #expect(try EntryPage(decoding: page.encoded()) == page)
        #expect(entry.preview().sealed == nil && entry.preview().hasMore)
    }

    @Test(arguments: [ThreadFilter.everything, .withoutReplies, .replies(to: SequenceNumber(3))])
    func `a request for a page keeps its filter`(filter: ThreadFilter) throws {
        var get = GetFrame(id: .number(1), chat: ChatID(1), position: .newest, limit: 5)
        get.threads = filter
        var writer = ByteWriter()
        ClientFrame.get(get).encode(into: &writer)
        #expect(try ClientFrame.decode(writer.take()) == .get(get))
    }

    @Test(arguments: [
        (#""thread":"a""#, "thread"), (#""threads":0"#, "threads"),
        (#""thread":2,"threads":false"#, "threads"),
    ])
    func `a wrong filter is refused with its field`(members: String, field: String) {
        let failure = #expect(throws: FrameFailure.self) {
            try ClientFrame.decode(Bytes(#"{"op":"get","id":1,"chat":"1",\#(members)}"#))
        }
        #expect(failure?.report.field == field)
    }

    @Test(arguments: [
        (#""text":"a","thread":-1"#, "thread"), (#""sealed":"""#, "sealed"),
        (#""sealed":"AQ""#, "sealed"), (#""sealed":"-_8=""#, "sealed"),
        (#""sealed":"AAAA\nAAAA""#, "sealed"), (#""sealed":true"#, "sealed"),
        (#""sealed":"AQ==","text":"a""#, "text"), (#""sealed":"AQ==","data":1"#, "data"),
        (#""sealed":"AQ==","type":"a""#, "type"), (#""text":"a","epoch":0"#, "epoch"),
        (#""sealed":"AQ==","epoch":-1"#, "epoch"), (#""sealed":"AQ==","welcomes":[]"#, "welcomes"),
        (#""sealed":"AQ==","group_info":"AQ==""#, "group_info"),
        (#""sealed":"AQ==","proposal":true"#, "proposal"),
        (#""sealed":"AQ==","epoch":0,"proposal":true"#, "proposal"),
        (#""sealed":"AQ==","epoch":0,"in_epoch":0"#, "in_epoch"),
        (#""sealed":"AQ==","epoch":0,"welcomes":[1]"#, "welcomes"),
        (#""sealed":"AQ==","epoch":0,"welcomes":[{"sealed":"AQ==","to":[]}]"#, "welcomes"),
        (#""sealed":"AQ==","epoch":0,"welcomes":[{"sealed":"AQ==","to":[{}]}]"#, "welcomes"),
    ])
    func `a wrong message is refused with its field`(members: String, field: String) {
        #expect(refusal(MessageDraft.self, "{\(Self.id),\(members)}") == "invalid_field \(field)")
    }

    @Test func `each size is accepted up to its limit`() throws {
        let (full, rest, many) = (96 << 10, 64 << 10, [Int](repeating: 1, count: 1_000))
        try roundTrip(MessageDraft.self, commit(bytes: full, welcomes: [full, full, rest]))
        try roundTrip(MessageDraft.self, commit(welcomes: many))
        try roundTrip(MessageDraft.self, commit(bytes: (352 << 10) - 1, welcomes: [1]))
        for (text, expected) in [
            (commit(bytes: (352 << 10) + 1, welcomes: []), "too_large sealed"),
            (commit(bytes: full + 1, welcomes: [full, full, rest]), "too_large sealed"),
            (commit(welcomes: [full + 1]), "too_large welcomes"),
            (commit(welcomes: [full, full, rest + 1]), "too_large welcomes"),
            (commit(welcomes: many + [1]), "invalid_field welcomes"),
        ] {
            let found = refusal(MessageDraft.self, text)
            #expect(found == expected)
        }
    }

    @Test func `wrong settings are refused with their field`() {
        let (expiry, sealed) = ("invalid_field expire_s", "invalid_field sealed")
        for value in ["-1", "1.5", "\(Limits.lifetimeSecondsMaximum + 1)", "4294967296"] {
            #expect(refusal(GroupEditRequest.self, #"{"expire_s":\#(value)}"#) == expiry)
        }
        #expect(refusal(GroupEditRequest.self, #"{"sealed":false}"#) == sealed)
        let direct = #""kind":"direct","user":"2""#
        #expect(refusal(ConversationRequest.self, #"{\#(direct),"sealed":true}"#) == sealed)
        #expect(refusal(ConversationRequest.self, #"{\#(direct),"expire_s":5}"#) == expiry)
    }
}
