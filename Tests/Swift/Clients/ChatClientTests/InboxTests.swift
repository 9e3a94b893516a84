import ChatClient
import Foundation
import TestSupport
import Testing

@Suite("The Swift library's inbox", .needsOwnProcess, .serialized, .timeLimit(.minutes(5)))
struct InboxTests {
    private static func positions(_ json: String) throws -> InboxPositions {
        try JSONDecoder().decode(InboxPositions.self, from: Data(json.utf8))
    }

    /// Answers up to the text `last`, and ends before it has stored the position of that message.
    private static func answer(
        as bot: RookeryClient, after stored: InboxPositions, until last: String
    ) async throws -> (texts: [String], stored: InboxPositions) {
        var (texts, stored) = ([String](), stored)
        for try await message in bot.inbox(after: stored) {
            texts.append(message.text)
            try await bot.answerOnce(message, with: OutgoingMessage(message.text))
            if message.text == last { break }
            stored.advance(past: message)
        }
        await bot.close()
        return (texts, stored)
    }

    @Test(.needsPrograms)
    func `a bot answers once and in order, though its node dies and it restarts`() async throws {
        try await ProxiedCluster.run(nodes: 3) { cluster in
            let key = try await cluster.control("key", "create", "echo")
            let bot = cluster.keep(try await RookeryClient.logIn(key: key, cluster.options))
            let home = try HomeNodeAnswer(decoding: Bytes(await bot.call("GET", "/v1/gateway")))
            let anna = try await cluster.user("anna")
            let chat = try await anna.openChat(with: bot.user)
            let texts = (0..<30).map { "\($0)" }
            async let running = Self.answer(as: bot, after: InboxPositions(), until: "19")
            for text in texts {
                if text == "10" { cluster.kill(Int(home.node.rawValue)) }
                try await anna.send(text, to: chat)
            }
            let first = try await running
            #expect(first.texts == Array(texts[...19]))

            var deadFirst = cluster.options
            deadFirst.urls.insert(home.url, at: 0)
            let again = cluster.keep(try await RookeryClient.logIn(key: key, deadFirst))
            let second = try await Self.answer(as: again, after: first.stored, until: "29")
            #expect(second.texts == Array(texts[19...]))
            let all = try await anna.history(of: chat, limit: 100)
            #expect(all.filter { $0.from == bot.user }.map(\.text) == texts)
        }
    }

    @Test(.needsPrograms)
    func `it begins at the join, at the heads, or after a position that is gone`() async throws {
        try await ProxiedCluster.run { cluster in
            let (anna, bot) = (try await cluster.user("anna"), try await cluster.bot())
            let chat = try await anna.createGroup(nil, members: [])
            try await anna.send("Before", to: chat)
            try await anna.add(bot.user, to: chat)
            try await anna.amend(anna.send("Deleted", to: chat).seq, in: chat, .delete)
            // Two of them do not fit one page.
            let long = String(repeating: "🐦", count: 70_000)
            for text in [long, long, long, "Short"] { try await anna.send(text, to: chat) }
            let messages = try await bot.inbox().take(4)
            #expect(messages.map(\.text.utf8.count) == [280_000, 280_000, 280_000, 5])

            let last = try #require(messages.last)
            async let twin: Void = bot.answerOnce(last, with: OutgoingMessage("One"))
            try await bot.answerOnce(last, with: OutgoingMessage("One"))
            try await twin
            try await bot.answerOnce(last, with: OutgoingMessage("Other"))
            try await bot.answerOnce(last, with: OutgoingMessage("Two"), part: 1)
            #expect(
                try await anna.history(of: chat, limit: 3).map(\.text) == ["Short", "One", "Two"])

            // After a restore, the entry of a position is another one, or is missing.
            let lost = try [2, 999].map {
                try Self.positions(#"{"\#(chat.digits)":"\#($0)-\#(last.time.milliseconds)-00"}"#)
            }
            let heads = try await bot.inboxHeads()
            try await anna.send("New", to: chat)
            for positions in lost + [heads] {
                #expect(try await bot.inbox(after: positions).take(1).map(\.text) == ["New"])
            }
            let idle = bot.inbox(after: try await bot.inboxHeads())
            async let rest = idle.take(1)
            await bot.close()
            #expect(try await rest == [])
        }
    }

    @Test(.needsPrograms)
    func `an answer goes to the thread of its message, unless it names another`() async throws {
        try await ProxiedCluster.run { cluster in
            let (anna, bot) = (try await cluster.user("anna"), try await cluster.bot())
            let chat = try await anna.openChat(with: bot.user)
            let first = try await anna.send("Order 1", to: chat).seq
            let other = try await anna.send("Order 2", to: chat).seq
            try await anna.send(OutgoingMessage("When?", thread: first), to: chat)
            let messages = try await bot.inbox().take(3)
            try await bot.answerOnce(messages[0], with: OutgoingMessage("Thanks"))
            try await bot.answerOnce(messages[2], with: OutgoingMessage("Today"))
            try await bot.answerOnce(
                messages[2], with: OutgoingMessage("Too", thread: other), part: 1)
            #expect(
                try await anna.history(of: chat, limit: 3).map(\.thread) == [nil, first, other])
        }
    }

    @Test func `positions are stored as the JavaScript library stores them`() throws {
        let json = #"{"17":"3041-1797525897093-00814740f441ffeb"}"#
        #expect(try JSONEncoder().encode(Self.positions(json)) == Data(json.utf8))
        for wrong in [#"{"17":"3041"}"#, #"{"x":"1-1-0"}"#, #"{"17":"0-1-0"}"#] {
            #expect(throws: DecodingError.self) { try Self.positions(wrong) }
        }
    }
}
