import ChatClient
import Glibc

/// Stores the demo's people and chats with a server key. Each gets an `external` id, which the
/// caller chooses. So running the demo again finds them, and adds nothing.
struct StoryFiller {
    private static let minuteMilliseconds: Int64 = 60_000

    private let client: RookeryClient
    private let options: ClientOptions
    private let password: String
    private var users: [Story.Person: UserID] = [:]

    /// Creates the people.
    init(
        _ client: RookeryClient, _ options: ClientOptions, password: String
    ) async throws(ChatClientFailure) {
        (self.client, self.options, self.password) = (client, options, password)
        for person in Story.Person.allCases {
            users[person] = try await client.createUser(
                external: "demo/\(person.name)", displayName: person.rawValue, name: person.name,
                password: password)
        }
    }

    func add(_ chat: Story.Chat) async throws {
        let start = (Int64(time(nil)) / 60 - chat.ageHours * 60) * Self.minuteMilliseconds
        let others = chat.members.dropFirst().map(id)
        let external = JSONValue.text("demo/\(chat.title ?? chat.members.map(\.name).joined())")
        let request: JSONValue =
            if let title = chat.title {
                [
                    "kind": "group", "external": external, "time": .integer(start),
                    "title": .text(title), "members": .array(others + [.text(client.user.digits)]),
                ]
            } else {
                [
                    "kind": "direct", "external": external, "time": .integer(start),
                    "user": others[0],
                ]
            }
        let answer = try await client.call(
            "POST", "/v1/chats", json: String(decoding: request.encoded().array, as: UTF8.self),
            onBehalfOf: users[chat.members[0]])
        let created = try ConversationAnswer(decoding: Bytes(answer))
        // A chat that has more than its first entry was filled by an earlier run.
        guard created.seq.rawValue == 1 else { return }
        if let seconds = chat.expirySeconds {
            _ = try await client.call(
                "PATCH", "/v1/chats/\(created.chat.digits)?time=\(start)",
                json: #"{"expire_s":\#(seconds)}"#, onBehalfOf: users[chat.members[0]])
        }
        let result = try await client.importEntries(
            try await entries(of: chat, afterMilliseconds: start), into: created.chat)
        for item in result.items { _ = try item.seq.get() }
    }

    /// Sends each person a greeting from the bot. Imported messages count as read, so the greeting
    /// is that person's only unread message.
    func greetEverybody() async throws(ChatClientFailure) {
        for user in users.values {
            let chat = try await client.openChat(with: user)
            guard try await client.history(of: chat, limit: 1).isEmpty else { continue }
            try await client.send(DemoBot.greeting, to: chat)
        }
    }

    private func id(_ person: Story.Person) -> JSONValue {
        users[person].map { .text($0.digits) } ?? .null
    }

    private func entries(
        of chat: Story.Chat, afterMilliseconds start: Int64
    ) async throws(ChatClientFailure) -> [JSONValue] {
        var (entries, lastMessage) = ([JSONValue](), JSONValue.null)
        // One entry has created the chat, and another one has set its expiry.
        let first: Int64 = chat.expirySeconds == nil ? 2 : 3
        for (seq, line) in zip(first..., chat.lines) {
            var entry = try await fields(of: line, referringTo: lastMessage)
            entry.set("source", to: .text("\(seq)"))
            entry.set("time", to: .integer(start + 3 * seq * Self.minuteMilliseconds))
            entries.append(.object(entry))
            switch line {
            case .message, .reply, .picture: lastMessage = .integer(seq)
            case .threadReply, .reaction, .pin: break
            }
        }
        return entries
    }

    private func fields(
        of line: Story.Line, referringTo target: JSONValue
    ) async throws(ChatClientFailure) -> JSONObject {
        switch line {
        case .message(let author, let text):
            ["kind": "message", "from": id(author), "text": .text(text)]
        case .reply(let author, let text):
            ["kind": "message", "from": id(author), "text": .text(text), "reply_to": target]
        case .threadReply(let author, let text):
            ["kind": "message", "from": id(author), "text": .text(text), "thread": target]
        case .picture(let author, let caption): try await picture(by: author, caption: caption)
        case .reaction(let author, let emoji):
            ["kind": "react", "from": id(author), "target": target, "emoji": .text(emoji)]
        case .pin(let author): ["kind": "pin", "from": id(author), "target": target]
        }
    }

    /// Uploads the picture as its author, because users can send only files that they may read.
    private func picture(
        by author: Story.Person, caption: String
    ) async throws(ChatClientFailure) -> JSONObject {
        var message: JSONObject = ["kind": "message", "from": id(author), "text": .text(caption)]
        let (png, name, type) = (Lighthouse.png(), "lighthouse.png", "image/png")
        let uploader = try await RookeryClient.logIn(author.name, password: password, options)
        do throws(ChatClientFailure) {
            let attachment = try await uploader.upload(png, name: name, type: type)
            let file: JSONValue = [
                "name": .text(name), "type": .text(type), "size": .integer(Int64(png.count)),
                "width": .integer(Int64(Lighthouse.width)),
                "height": .integer(Int64(Lighthouse.height)),
            ]
            message.set("attachments", to: .array([.text(attachment)]))
            message.set("data", to: ["files": .array([file])])
        } catch {
            // The cluster's settings may forbid files of this type or size.
            guard case .refused = error else { throw error }
            say("the picture is left out: \(error)")
        }
        try await uploader.logOut()
        return message
    }
}
