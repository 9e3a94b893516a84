// What `scripts/cluster up --demo` runs, and an example of a back end that uses ChatClient.
import ChatClient
import Glibc

func say(_ text: String) {
    if write(STDERR_FILENO, text + "\n", text.utf8.count + 1) < 0 { exit(1) }
}

func fail(_ reason: Any) -> Never {
    say("chatdemo: \(reason)")
    exit(1)
}

let urls = Array(CommandLine.arguments.dropFirst())
guard !urls.isEmpty, let key = getenv("KEY").map({ String(cString: $0) }),
    let password = getenv("PASSWORD").map({ String(cString: $0) })
else { fail("usage: KEY=... PASSWORD=... chatdemo URL...") }

do {
    let options = ClientOptions(urls: urls)
    let client = try await RookeryClient.logIn(key: key, options)
    let filler = try await StoryFiller(client, options, password: password)
    for chat in Story.chats { try await filler.add(chat) }
    try await filler.greetEverybody()
    let positions = try await client.inboxHeads()
    say("ready: " + Story.Person.allCases.map(\.name).joined(separator: ", "))
    try await DemoBot(client: client).answerMessages(after: positions)
} catch { fail(error) }
