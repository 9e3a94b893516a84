import ChatClient
import Glibc

/// Stores the story with a server key. Users and chats have ids of the app, so a second run finds
/// them and adds nothing.
struct StoryFiller {
    private static let minuteMilliseconds: Int64 = 60_000

    private let client: RookeryClient
    private var users: [Story.Person: UserID] = [:]

    /// Creates the people.
    init(_ client: RookeryClient, password: String) async throws(ChatClientFailure) {
        self.client = client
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
        guard created.seq.rawValue == 1 else { return }
        let result = try await client.importEntries(
            entries(of: chat.lines, afterMilliseconds: start), into: created.chat)
        for item in result.items { _ = try item.seq.get() }
    }

    /// Imported messages count as read, so this is each person's one unread message.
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

    private func entries(of lines: [Story.Line], afterMilliseconds start: Int64) -> [JSONValue] {
        var lastMessage = JSONValue.null
        // Entry 1 has created the chat.
        return zip(Int64(2)..., lines).map { seq, line in
            func entry(
                _ kind: JSONValue, _ author: Story.Person, text: JSONValue = .null,
                replyTo: JSONValue = .null, target: JSONValue = .null, emoji: JSONValue = .null
            ) -> JSONValue {
                if kind == "message" { lastMessage = .integer(seq) }
                return [
                    "kind": kind, "source": .text("\(seq)"), "from": id(author), "text": text,
                    "time": .integer(start + 3 * seq * Self.minuteMilliseconds),
                    "reply_to": replyTo, "target": target, "emoji": emoji,
                ]
            }
            return switch line {
            case .message(let author, let text): entry("message", author, text: .text(text))
            case .reply(let author, let text):
                entry("message", author, text: .text(text), replyTo: lastMessage)
            case .reaction(let author, let emoji):
                entry("react", author, target: lastMessage, emoji: .text(emoji))
            case .pin(let author): entry("pin", author, target: lastMessage)
            }
        }
    }
}
