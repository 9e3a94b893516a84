import ChatClient

/// The demo's bot. It answers each message in a direct chat, and in a group chat the messages that
/// mention it.
struct DemoBot {
    static let greeting = "Hello! I am a bot. Write to me, or mention me in a group, and I answer."

    private static let tips: [String] = [
        "Run `scripts/cluster stop-node 2`, and write to me again. `start-node 2` brings it back.",
        "Log in as somebody else in a private window, and watch yourself type.",
        "Search for _ferry_.",
        "Turn your browser offline and write to me. I get the message when you are back.",
        "My code is in `Sources/Clients/chatdemo`. `/docs` shows how to write a bot like me.",
    ]

    let client: RookeryClient

    func answerMessages(after positions: InboxPositions) async throws(ChatClientFailure) {
        for try await message in client.inbox(after: positions) {
            do {
                try await answer(message)
            } catch {
                // Its sender may have blocked the bot. Other people still want their answers.
                say("no answer to entry \(message.seq) of \(message.chat): \(error)")
            }
        }
    }

    private func answer(_ message: ChatMessage) async throws {
        let chat = try await client.chat(message.chat)
        guard chat.groupSettings?.isSealed != true else { return }
        guard chat.kind == .direct || message.mentions.contains(client.user) else { return }
        // Two bots would answer each other for ever.
        guard try await !client.profile(of: message.from).isBot else { return }
        let number = message.seq.rawValue
        // In a direct chat, the bot's greeting is entry 2, and each question with its answer takes
        // two more. So each answer has the next tip.
        let tip = Self.tips[Int((number - 2) / 2) % Self.tips.count]
        let text = "That is entry \(number) of this chat, on every device. \(tip)"
        try await stream(text, answering: message)
        try await client.answerOnce(message, with: OutgoingMessage(text, replyTo: message.seq))
    }

    /// Shows the text a few words at a time, as a language model would. It sends signals, which
    /// reach the connected devices and are not stored. A long text could be sent in numbered
    /// pieces. This one is short, so each signal has all of it so far, as piece 0.
    private func stream(_ text: String, answering message: ChatMessage) async throws {
        let id = try client.answerID(for: message)
        let words = text.split(separator: " ")
        var data = JSONObject()
        data.set("client_id", to: .text("\(id)"))
        // A signal with a higher `run` replaces the text of an earlier attempt at the answer. This
        // bot writes the same text in every attempt, so it always sends 0.
        data.set("run", to: 0)
        data.set("piece", to: 0)
        if let thread = message.thread { data.set("thread", to: .integer(Int64(thread.rawValue))) }
        for count in stride(from: 0, to: words.count, by: 4) {
            data.set("text", to: .text(words.prefix(count).joined(separator: " ")))
            try await client.signal("rookery/partial", data: .object(data), in: message.chat)
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}
