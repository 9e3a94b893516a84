import Base
import ChatWire
import ClientCore
import Configuration
import HTTPWire
import SystemIO

/// One user has many chats with many messages, and lists or searches them.
struct ReadingRuns {
    private let cluster: BenchCluster
    private let person: Population.Person

    /// `chatbench lists`: one measured operation fetches the first page of the chat list, as an app
    /// does at its start.
    static func measureLists(_ settings: LoadSettings, _ cluster: BenchCluster) throws(BenchFailure)
        -> FigureLine
    {
        let run = try ReadingRuns(settings, cluster, messagesCount: settings.chats)
        let list = HTTPCall(.chats(cursor: nil, limit: Page.limitDefault), token: run.person.token)
        let calls = try cluster.configuration.nodes.map { (node) throws(BenchFailure) in
            try cluster.call(list, to: node.id)
        }
        var loop = try ClosedLoop(clientsCount: settings.connections)
        // The last body that was checked. An equal body needs no decoding.
        var checked: Bytes?
        var figures: [String: Double] = [:]
        // The first round is the warm-up, whose figures the second round replaces.
        for seconds in [settings.warmUpSeconds, settings.seconds] {
            let end = SystemClock.instant() + .seconds(seconds)
            figures = try loop.run { (client, response) throws(BenchFailure) in
                if let response, response.body != checked {
                    let page: ConversationPage = try PopulationBuilder.decode(response, of: "list")
                    // The people are the other member of each chat, and the user.
                    guard page.chats.count == min(settings.chats, Page.limitDefault),
                        page.people.count == page.chats.count + 1
                    else {
                        throw .answer(
                            "a list has \(page.chats.count) chats and \(page.people.count) people")
                    }
                    checked = response.body
                }
                return SystemClock.instant() < end ? calls[client % calls.count] : nil
            }
        }
        return FigureLine(
            peer: Comparison.ourName, caseName: "lists\(settings.chats)", values: figures)
    }

    /// `chatbench search`: one measured operation fetches one page of a search for a word that no
    /// message has.
    static func measureSearch(_ settings: LoadSettings, _ cluster: BenchCluster)
        throws(BenchFailure) -> FigureLine
    {
        let run = try ReadingRuns(settings, cluster, messagesCount: settings.messages)
        var loop = try ClosedLoop(clientsCount: 1)
        var began = SystemClock.instant()
        let end = began + .seconds(settings.seconds)
        // The longest time for all pages of one search.
        var longest = Duration.zero
        var figures = try loop.run { (_, response) throws(BenchFailure) in
            var cursor: String?
            if response != nil {
                let page: SearchAnswer = try PopulationBuilder.decode(response, of: "search")
                guard page.entries.isEmpty else {
                    throw .answer("a search found a word that nobody wrote")
                }
                cursor = page.cursor
            }
            if cursor == nil {
                let now = SystemClock.instant()
                (longest, began) = (max(longest, now - began), now)
                guard now < end else { return nil }
            }
            return try run.call(
                APIRoute("GET", Bytes("/v1/search?q=ferries&cursor=\(cursor ?? "")")))
        }
        figures["whole_search_us"] = Double(longest.nanoseconds / 1_000)
        return FigureLine(
            peer: Comparison.ourName, caseName: "search\(settings.messages)", values: figures)
    }

    private init(_ settings: LoadSettings, _ cluster: BenchCluster, messagesCount: Int)
        throws(BenchFailure)
    {
        var shape = settings
        shape.connections = 1
        // This gives the receivers tokens, and connects nobody. A list names only the users who
        // have accepted their chats.
        shape.receivers = .online
        var builder = try PopulationBuilder(cluster, shape, seed: SystemRandom.seed())
        let population = try builder.populate()
        try builder.acceptChats(of: population)
        self.cluster = cluster
        person = population.senders[0]
        var numbers = (0..<messagesCount).makeIterator()
        var loop = try ClosedLoop(clientsCount: 128)
        _ = try loop.run { (_, response) throws(BenchFailure) in
            if response != nil { _ = try BenchCluster.body(of: response, "message") }
            guard let number = numbers.next() else { return nil }
            let draft = MessageDraft(
                clientID: ClientMessageID(
                    time: SystemClock.now().wall, random: (0, UInt64(number))),
                text: Self.texts[number % Self.texts.count])
            return try call(
                .postMessage(population.conversations[number % settings.chats].chat),
                draft.encoded())
        }
    }

    /// Sample texts in three languages, of about 100 bytes each.
    private static let texts: [Bytes] = [
        "The ferry leaves at ten past nine from the third pier, so do bring the map and a coat.",
        "Die Fähre fährt um zehn nach neun am dritten Steg ab, bringt also die große Karte mit.",
        "Паром отходит в десять минут десятого, возьмите карту.",
    ]

    private func call(_ route: APIRoute, _ body: Bytes = Bytes()) throws(BenchFailure) -> PooledCall
    {
        try cluster.call(HTTPCall(route, body: body, token: person.token), to: person.home)
    }
}
