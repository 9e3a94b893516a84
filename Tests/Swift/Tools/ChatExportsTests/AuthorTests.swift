import Base
import ChatExports
import Testing

@Suite("The authors and members in an export")
struct AuthorTests {
    @Test func `a bridge in Discord keeps each name, and a new nickname changes no text`() throws {
        let messages = [(9, "Ruta"), (9, "Nils"), (1, "oda"), (1, "Oda L")].enumerated().map {
            ExportText.discord(11 + $0, user: $1.0, $1.1, more: #""content":"hi""#)
        }
        let sample = try Sample(["a.json": ExportText.discord(channel: 10, "c", messages)])
        #expect(sample.texts == ["hi", "Nils:\nhi", "hi", "hi"])
        #expect(sample.history.people.map(\.external) == ["discord:9", "discord:1"])
    }

    @Test func `a bridge in Slack keeps each name`() throws {
        let posts = ["Ruta", "Nils"].map { #""bot_id":"B1","username":"\#($0)","text":"hi""# }
        let upload = #""user":"U1","username":"<@U1|al>","text":"hi""#
        #expect(try Sample(ExportText.slack(posts + [upload])).texts == ["hi", "Nils:\nhi", "hi"])
    }

    @Test func `a post in Telegram keeps its signature or its other name`() throws {
        let posts = [
            ExportText.telegram(1, more: #""text":"hi","author":"Nils""#),
            ExportText.telegram(2, "Ruta", more: #""text":"hi""#),
        ]
        #expect(try Sample(ExportText.telegram(posts)).texts == ["Nils:\nhi", "Ruta:\nhi"])
    }

    /// Users 1, 2 and 3 have written, and all but user 1 are called Alex. In each step, a user
    /// writes (w), removes an Alex (r) or invites one (i).
    @Test(
        "namesakes in Telegram are told apart, or reported",
        arguments: [
            ("3r", "12", 0), ("3r 2w", "12", 0), ("3r 3i", "123", 0), ("4r", "123", 0),
            ("1r 2w", "12", 0), ("1r", "1", 1), ("3r 1i", "12", 1), ("3r 1r", "1", 0),
        ])
    func namesakes(steps: String, members: String, warningsCount: Int) throws {
        let entries = ("1w 2w 3w " + steps).split(separator: " ").enumerated().map { id, step in
            let user = Int(step.prefix(1)) ?? 0
            let action = step.last == "r" ? "remove" : "invite"
            let notice = #""action":"\#(action)_members","members":["Alex"]"#
            let more = step.last == "w" ? #""text":"hi""# : notice
            return ExportText.telegram(id, user: user, user == 1 ? "Oda" : "Alex", more: more)
        }
        let history = try Sample(ExportText.telegram(entries)).history
        #expect(history.chats.first?.members == members.map { "telegram:user\($0)" })
        #expect(history.warnings.count == warningsCount)
    }

    @Test func `a chat that only a bot can read gets a warning`() throws {
        let post = ExportText.discord(11, user: 9, more: #""content":"hi""#)
        let sample = try Sample(["a.json": ExportText.discord(channel: 10, "news", [post])])
        #expect(sample.history.warnings.first?.contains("no person can read news") == true)
    }
}
