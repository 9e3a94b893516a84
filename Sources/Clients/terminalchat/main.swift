// An example of ChatClient: a direct chat in the terminal.
import ChatClient
import Glibc

func showExpiry(in settings: GroupSettings?) {
    guard let seconds = settings?.expireSeconds else { return }
    let fate = seconds == 0 ? "no longer expire" : "expire after \(seconds) s, but stay on screen"
    show("* new messages \(fate)")
}

func follow(_ chat: ChatID, of client: RookeryClient, partner: String) async throws {
    // Subscribe first, so that no message falls between the history and the events.
    let events = await client.events()
    let history = try await client.history(of: chat, limit: 20)
    func line(_ message: ChatMessage) -> String {
        let place = message.thread == nil ? "" : " (in a thread)"
        return "\(message.from == client.user ? "you" : partner)\(place): \(message.text)"
    }
    for message in history { show(line(message)) }
    showExpiry(in: try await client.chat(chat).groupSettings)
    let isRequest = try await client.requests().contains { $0.chat == chat }
    if isRequest { show("* \(partner) asks to chat with you; your first line accepts") }
    show("* chatting with \(partner); Ctrl-D ends")
    for try await event in events {
        switch event {
        case .message(let message) where message.chat == chat:
            // After a restore of the cluster, a new message can have an earlier `seq`.
            let isOld = history.contains { message.seq <= $0.seq && message.time <= $0.time }
            if !isOld { show(line(message)) }
        case .entry(let entry) where entry.chat == chat:
            if entry.isExpired, entry.kind == .message { show("* a message has expired") }
            showExpiry(in: entry.settings)
        case .connected(let node): show("* connected to \(node)")
        default: break
        }
    }
}

let arguments = CommandLine.arguments
guard arguments.count == 4, let password = getenv("PASSWORD").map({ String(cString: $0) }) else {
    fail("usage: PASSWORD=... terminalchat URL NAME PARTNER")
}
do {
    let (options, name) = (ClientOptions(urls: [arguments[1]]), arguments[3])
    let client = try await logIn(arguments[2], password: password, options)
    guard let partner = try await client.findUser(name) else { fail("there is no user \(name)") }
    let chat = try await client.openChat(with: partner.user)
    let own = RenewedLogIn(client, name: arguments[2], password: password, options)
    // Print from a detached task, because `readLine` blocks the main actor.
    let reader = Task.detached {
        await own.run { try await follow(chat, of: $0, partner: name) }
    }
    while let text = readLine() {
        if !text.isEmpty { try await own.client.send(text, to: chat) }
    }
    reader.cancel()
    try await own.client.logOut()
} catch { fail(error) }
