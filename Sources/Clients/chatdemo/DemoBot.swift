import ChatClient

/// Answers each message in a direct chat, and in a group those that mention it.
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

    private func answer(_ message: ChatMessage) async throws(ChatClientFailure) {
        let isDirect = try await client.chat(message.chat).kind == .direct
        guard isDirect || message.mentions.contains(client.user) else { return }
        // Two bots would answer each other for ever.
        guard try await !client.profile(of: message.from).isBot else { return }
        let number = message.seq.rawValue
        let tip = Self.tips[Int((number - 2) / 2) % Self.tips.count]
        let text = "That is entry \(number) of this chat, on every device. \(tip)"
        try await client.answerOnce(message, with: OutgoingMessage(text, replyTo: message.seq))
    }
}
