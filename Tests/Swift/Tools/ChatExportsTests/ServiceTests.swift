import Base
import ChatExports
import Testing

@Suite("The exports in JSON")
struct ServiceTests {
    private func slack(_ day: String, in folder: String = "shed") -> [String: Bytes] {
        [
            "x/users.json": #"[{"id":"U1","name":"al"},{"id":"U2","name":"bo"}]"#,
            "x/groups.json": #"[{"id":"G1","name":"shed","creator":"U2","members":["U1"]}]"#,
            "x/\(folder)/2024-01-01.json": Bytes(day),
        ]
    }

    @Test("an invalid address is left out, with a warning")
    func invalidAddresses() throws {
        var files = slack("[]")
        files["x/users.json"] = """
            [{"id":"U1","name":"al","profile":{"email":"al at home"}},
             {"id":"U2","name":"bo","profile":{"email":"bo@example.org"}}]
            """
        let history = try Sample(files).history
        #expect(history.warnings.count { $0.contains("U1 is not valid") } == 1)
        #expect(history.people.compactMap(\.email) == ["bo@example.org"])
    }

    @Test(
        "Slack's messages say what people could read",
        arguments: [
            (
                #""text":"<@U1> <#G1|> <https://a.test|map> &lt;""#,
                "@al #shed map (https://a.test) <"
            ),
            (#""text":":rocket::wave::skin-tone-3: :own: `:x:` a:b:c""#, "🚀👋🏼 :own: `:x:` a:b:c"),
            (#""text":"cut \ud83d""#, "cut \u{FFFD}"),
            (#""attachments":[{"title":"T","fields":[{"title":"a","value":"1"}]}]"#, "T\na: 1"),
            (#""text":"Hi","blocks":[{"type":"section","text":{"text":"Hi all"}}]"#, "Hi all"),
            (#""text":"BROKEN","blocks":[{"text":"OK"}]"#, "BROKEN\nOK"),
            (#""text":"un*believ*able","blocks":[{"text":"unbelievable"}]"#, "un*believ*able"),
            (#""text":"3 of 5","blocks":[{"text":"5 of 5"}]"#, "3 of 5\n5 of 5"),
            (
                #""text":"Run `it` Via X","blocks":[{"type":"rich_text","elements":["Run it"]},"#
                    + #"{"type":"context","elements":["Via X"]},{"text":"More"}]"#,
                "Run `it` Via X\nMore"
            ),
            (
                #""text":"Ticket","blocks":[{"text":"No. 7"},{"type":"rich_text","text":"Help"}]"#,
                "Ticket\nNo. 7\nHelp"
            ),
            (#""files":[{"id":"F1","name":"a.png"}]"#, "[a.png]"),
        ])
    func slackTexts(members: String, text: String) throws {
        let sample = try Sample(slack(#"[{"ts":"1700000000.5","user":"U2",\#(members)}]"#))
        #expect(sample.texts == [text] && sample.entries.map(\.time) == [1_700_000_000_500])
        #expect(
            sample.history.chats.map { [$0.members, $0.former] } == [[["slack:U1"], ["slack:U2"]]])
    }

    @Test func `a refusal names the file, the line and the cause`() {
        #expect(
            Sample.refusal(slack("[\n{\n\"ts\" 1}]")).contains("01.json, line 3: JSON: a comma"))
        #expect(Sample.refusal(slack("[{\"ts\":\"17")).contains("cut off"))
        #expect(Sample.refusal(slack("[]", in: "barn")).contains("barn/ has messages"))
        #expect(Sample.refusal(["a.html": "<html>"]).contains("choose the format JSON"))
        #expect(
            Sample.refusal(["a.zip": "PK\u{3}\u{4} and no more"]).contains("damaged or cut off"))
    }

    @Test func `Telegram's polls, pins and departures arrive, and no path leaves the export`()
        throws
    {
        let at = #""date_unixtime":"1700000000""#
        let export = """
            {"chats":{"list":[{"messages":[
             {"id":1,\(at),"from":"Al","from_id":"user1","photo":"p/1.jpg","forwarded_from":"Cy"},
             {"id":2,\(at),"from":"Bo","from_id":"user2","file":"../secret",
              "poll":{"question":"When?","answers":[{"text":"Now","voters":2}]}},
             {"type":"service",\(at),"action":"pin_message","actor_id":"user2","message_id":1},
             {"type":"service","action":"remove_members","members":["Al"]}],"id":5}]}}
            """
        let sample = try Sample(["t/result.json": Bytes(export), "t/p/1.jpg": "x", "secret": "x"])
        #expect(sample.texts == ["Forwarded from Cy:", "Poll: When?\n- Now (2) [secret]", ""])
        #expect(sample.entries.map(\.files.count) == [1, 0, 0] && sample.entries[2].kind == .pin)
        #expect(sample.history.chats.map(\.members) == [["telegram:user2"]])
    }

    @Test func `Mattermost's threads are sorted by time, and an admin owns the channel`() throws {
        func user(_ name: String, _ role: String) -> String {
            let teams = #"[{"name":"t","channels":[{"name":"c","roles":"channel_\#(role)"}]}]"#
            return #"{"type":"user","user":{"username":"\#(name)","teams":\#(teams)}}"#
        }
        let export = """
            {"type":"version","version":1}
            {"type":"channel","channel":{"team":"t","name":"c","type":"P","deleted_at":5}}
            \(user("al", "user"))
            \(user("bo", "admin"))
            {"type":"post","post":{"team":"t","channel":"c","user":"cy","message":"one",\
            "create_at":1700000000001,"reactions":[{"user":"al","emoji_name":"+1"}],\
            "replies":[{"user":"al","message":"three","create_at":1700000000003}]}}
            {"type":"post","post":{"team":"t","channel":"c","user":"al","message":"two",\
            "create_at":1700000000002,"attachments":[{"path":"1/a.pdf"}]}}
            {"type":"direct_post","direct_post":{"channel_members":["bo","al"],"user":"al",\
            "message":"psst","create_at":1700000000000}}
            """
        let sample = try Sample(["import.jsonl": Bytes(export), "data/1/a.pdf": "x"])
        try #require(sample.texts == ["one", "👍", "two", "three", "psst"])
        #expect(sample.entries[3].reference == sample.entries[0].source)
        #expect(sample.entries.map(\.thread) == [nil, nil, nil, sample.entries[0].source, nil])
        #expect(sample.entries[2].files.map(\.name) == ["a.pdf"])
        let chats = sample.history.chats
        #expect(chats[0].members == ["mattermost:bo", "mattermost:al"])
        #expect(chats[0].former == ["mattermost:cy"] && chats[0].isArchived && chats[1].isDirect)
    }

    @Test func `Discord's parts make one chat, whose bots are no members`() throws {
        func part(_ id: Int, _ more: String) -> Bytes {
            Bytes(
                """
                {"guild":{},"channel":{"id":"7","name":"c"},"messages":[{"id":"\(id)",\(more),
                 "timestamp":"2024-02-29T0\(id):30:00.25+02:00",
                 "author":{"id":"\(id)","name":"n\(id)","isBot":\(id == 1)}}]}
                """)
        }
        let sample = try Sample([
            "a.json": part(2, #""attachments":[{"url":"a.json_Files\\x%20y.png"}]"#),
            "b.json": part(1, #""embeds":[{"title":"T"}],"reactions":[{"count":3}]"#),
            "a.json_Files/x y.png": "x",
        ])
        #expect(
            sample.times == ["2024-02-28T23:30", "2024-02-29T00:30"] && sample.texts == ["T", ""])
        #expect(sample.history.chats.map(\.members) == [["discord:2"]])
        #expect(sample.history.tally[.reactions].leftOutCount == 3)
    }

    @Test(arguments: [
        ("2024-02-29T00:00:00Z", Int64(0)), ("2024-02-29 01:30:00.5+01:30", 500),
        ("2024-02-28T23:00:00.0579999-0100", 57), ("2024-02-29T02:00:01.+02", 1_000),
        ("2024-02-28T23:59:60.999Z", 999), ("2023-02-29T00:00:00Z", nil),
        ("2024-02-28T23:59:61Z", nil),
        ("2024-02-29T24:00:00Z", nil), ("2024-02-29T00:00:00", nil), ("2024-02-29T00:00:00 h", nil),
    ])
    func `a time keeps its milliseconds, which are part of ids`(text: String, after: Int64?) throws
    {
        let json = """
            {"guild":{"id":"1"},"channel":{"id":"2","name":"a"},"messages":[{"id":"3",
            "type":"Default","timestamp":"\(text)","content":"b","author":{"id":"4","name":"c"}}]}
            """
        guard let after else {
            #expect(Sample.refusal(["a.json": Bytes(json)]).contains("timestamp: must be a time"))
            return
        }
        let entries = try Sample(["a.json": Bytes(json)]).entries
        #expect(entries.map(\.time) == [1_709_164_800_000 + after])
    }

    @Test func `a text in UTF-16 without a mark is refused, or left out with a warning`() throws {
        let chat = "19/03/2024, 18:01 - Oda: hi\n"
        let wide = Bytes(chat.utf8.flatMap { [$0, 0] })
        #expect(Sample.refusal(["a.txt": wide]).contains("--encoding UTF-16LE"))
        #expect(Sample.refusal(["a.txt": wide, "b.jpg": "b"]).contains("a.txt contains NUL"))
        let sample = try Sample(["a.txt": wide, "b.txt": Bytes(chat)])
        #expect(sample.texts == ["hi"])
        #expect(sample.history.warnings.contains { $0.contains("a.txt is left out, because it") })
    }

    @Test(arguments: [
        ("[\n %]", "is a JSON array"), ("// people\n%", "begins with a comment"),
        ("```json\n%\n```", "a fence of Markdown"),
    ])
    func `lines in a wrapping are refused with its name`(form: String, cause: String) {
        let text = form.replacing("%", with: #"{"kind":"user","external":"a"}"#)
        #expect(Sample.refusal(["a.json": Bytes(text)]).contains(cause))
    }

    @Test func `values and characters may lie across the pieces of a file`() throws {
        let text = String(repeating: "😀\"]", count: 1_000)
        let messages = (0..<110).map { number -> JSONValue in
            ["ts": .text("\(1_700_000_000 + number)"), "user": "U1", "text": .text(text)]
        }
        let units = ("\u{FEFF}" + (JSONValue.array(messages).encoded().text ?? "")).utf16
        var files = slack("")
        files["x/shed/2024-01-01.json"] = Bytes(
            units.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] })
        #expect(try Sample(files).texts == Array(repeating: text, count: 110))
    }
}
