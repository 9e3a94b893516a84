import Base
import ChatExports
import Testing

@Suite("What an export has is imported or counted")
struct CountTests {
    private struct Post {
        let isNotice: Bool
        let text: String
        let reactionsCount: Int
        let hasFile: Bool
        let isPinned: Bool

        func reactions(_ write: (Int) -> String) -> String {
            #""reactions":"# + ExportText.list((0..<reactionsCount).map(write))
        }

        var slack: String {
            """
            "subtype":"\(isNotice ? "channel_join" : "")","user":"U1","text":"\(text)",\
            "files":[\(hasFile ? "{}" : "")],"pinned_to":[\(isPinned ? "1" : "")],
            """ + reactions { #"{"name":"e\#($0)","count":1,"users":["U1"]}"# }
        }

        var discord: String {
            """
            "type":"\(isNotice ? "GuildMemberJoin" : "Default")","content":"\(text)",\
            "attachments":[\(hasFile ? "{}" : "")],"isPinned":\(isPinned),
            """ + reactions { #"{"emoji":{"name":"e\#($0)"},"count":1,"users":[{"id":"1"}]}"# }
        }

        var mattermost: String {
            """
            "type":"\(isNotice ? "system_join" : "")","message":"\(text)","is_pinned":\(isPinned),\
            "attachments":[\(hasFile ? #"{"path":"a"}"# : "")],
            """ + reactions { #"{"emoji_name":"e\#($0)","user":"al"}"# }
        }

        func telegram(_ id: Int) -> [String] {
            let start = isNotice ? #""action":"edit_group_photo""# : #""text":"\#(text)""#
            let file = hasFile ? #","photo":"a.jpg","# : ","
            let rest = reactions { _ in #"{"count":1,"recent":[{"from_id":"user1"}]}"# }
            let pins = isPinned ? [#""action":"pin_message","message_id":\#(id)"#] : []
            return ([start + file + rest] + pins).map { ExportText.telegram(id, more: $0) }
        }
    }

    private func export(_ posts: [Post], of service: ExportService) -> [String: Bytes] {
        if service == .slack { return ExportText.slack(posts.map(\.slack)) }
        if service == .mattermost { return ExportText.mattermost(posts.map(\.mattermost)) }
        if service == .telegram {
            return ExportText.telegram(posts.enumerated().flatMap { $1.telegram($0) })
        }
        let messages = posts.enumerated().map { ExportText.discord(11 + $0, more: $1.discord) }
        return ["a.json": ExportText.discord(channel: 10, "c", messages)]
    }

    @Test(
        "the counts of a random history add up",
        arguments: [ExportService.slack, .telegram, .mattermost, .discord], UInt64(1)...3)
    func sums(service: ExportService, seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let posts = (0..<40).map { _ in
            Post(
                isNotice: random.chance(0.2), text: random.chance(0.6) ? "hi" : "",
                reactionsCount: random.below(4), hasFile: random.chance(0.3),
                isPinned: random.chance(0.3))
        }
        let sample = try Sample(export(posts, of: service))
        let counts: [(Tally.Item, Int)] = [
            (.messages, posts.count { !$0.isNotice }), (.notices, posts.count(where: \.isNotice)),
            (.reactions, posts.map(\.reactionsCount).reduce(0, +)),
            (.pins, posts.count(where: \.isPinned)), (.files, posts.count(where: \.hasFile)),
        ]
        for (item, count) in counts {
            let row = sample.history.tally[item]
            let kept = Set(sample.entries.filter { $0.kind.item == item }.map(\.source)).count
            #expect([row.read, kept + row.leftOutCount] == [count, count], "\(item)")
        }
    }

    @Test(
        "the words in Telegram's other kinds become text",
        arguments: [
            (#""todo_list":{"title":"Buy","answers":[{"text":"Tea"}]}"#, "Checklist: Buy\n- Tea"),
            (#""giveaway_information":{"additional_prize":"A hat"}"#, "Giveaway: A hat"),
            (#""inline_bot_buttons":[[{"type":"url","text":"Go","data":"a:b"}]]"#, "Go (a:b)"),
            (#""later_kind":{"title":"T","rows":[{"id":"x","text":"one"}]}"#, "T\none"),
        ])
    func kinds(members: String, text: String) throws {
        let export = ExportText.telegram([ExportText.telegram(1, more: members)])
        #expect(try Sample(export).texts == [text])
    }

    @Test func `an unknown kind without words is named`() throws {
        let post = ExportText.discord(11, more: #""riddle":{"id":1}"#)
        for export in [
            ExportText.telegram([ExportText.telegram(1, more: #""text":"","riddle":5"#)]),
            ExportText.slack([#""user":"U1","subtype":"riddle""#]),
            ExportText.mattermost([#""message":"hi""#, #""type":"riddle""#]),
            ["a.json": ExportText.discord(channel: 10, "c", [post])],
        ] {
            let reasons = try Sample(export).history.tally[.messages].leftOut
            #expect(reasons == ["their kind is not known here: riddle": 1])
        }
    }

    @Test func `an empty file and a preview are counted once, as what they are`() throws {
        let post = ExportText.telegram(1, more: #""file":"f/a.pdf","thumbnail":"f/a.jpg""#)
        var export = ExportText.telegram([post])
        (export["f/a.pdf"], export["f/a.jpg"]) = (Bytes(), Bytes("x"))
        let reasons = try Sample(export).history.tally[.files].leftOut
        #expect(reasons == ["they are empty": 1, "they are previews of other files": 1])
    }

    @Test func `the reactions that a cluster refuses are known beforehand`() throws {
        let names = ["+1", "thumbsup"] + (1...22).map { "e\($0)" }
        let reactions = ExportText.list(names.map { #"{"name":"\#($0)","users":["U1","U2"]}"# })
        let export = ExportText.slack([#""user":"U1","text":"hi","reactions":\#(reactions)"#])
        var plan = AmendmentPlan()
        let reasons = try Sample(export).entries.compactMap { plan.refusal(of: $0) }
        #expect(reasons.count { $0 == "they change nothing" } == 2)
        #expect(reasons.count { $0.contains("20 reactions") } == 6)
    }

    @Test func `a pin in Slack is counted also without its message`() throws {
        let export = ExportText.slack([#""user":"U1","text":"hi""#], pins: #"[{"id":"5.0"}]"#)
        #expect(try Sample(export).history.tally[.pins].leftOutCount == 1)
    }
}
