import Base
import ChatWire
import ClientCore

/// Reads all chats at the end of a benchmark run, so that the record of the sent messages (the
/// ledger) can compare them with the acknowledgements.
struct ReadBack: ~Copyable {
    /// How far a chat has been read: its index among the run's chats, and the last `seq` read.
    private struct Place {
        let conversation: Int
        var after: UInt64
    }

    private static let timeout: Duration = .seconds(60)

    private let cluster: BenchCluster
    private let population: Population
    private var pool: CallPool
    /// Entries whose `seq` does not follow the previous entry's.
    private(set) var holesCount = 0

    init(_ cluster: BenchCluster, _ population: Population) throws(BenchFailure) {
        self.cluster = cluster
        self.population = population
        pool = try CallPool()
    }

    /// Records every entry of every chat in `ledger`.
    mutating func read(into ledger: inout MessageLedger) throws(BenchFailure) {
        // The highest acknowledged `seq` of each chat.
        let heads = ledger.heads(conversations: population.conversations.count)
        var places = population.conversations.indices.map { Place(conversation: $0, after: 0) }
        while !places.isEmpty {
            var calls: [PooledCall] = []
            for place in places { calls.append(try call(for: place)) }
            let answers = try pool.perform(calls, timeout: Self.timeout)
            var left: [Place] = []
            for (place, answer) in zip(places, answers) {
                var place = place
                let page: EntryPage = try PopulationBuilder.decode(answer, of: "messages")
                enter(page, at: &place, into: &ledger)
                let isDone =
                    place.after >= max(page.head.rawValue, heads[place.conversation])
                if !isDone, !page.entries.isEmpty { left.append(place) }
            }
            places = left
        }
    }

    private func call(for place: Place) throws(BenchFailure) -> PooledCall {
        let conversation = population.conversations[place.conversation]
        let sender = population.senders[conversation.sender]
        let route = APIRoute.messages(
            conversation.chat, .after(SequenceNumber(place.after)), limit: Page.limitMaximum)
        return try cluster.call(HTTPCall(route, token: sender.token), to: sender.home)
    }

    private mutating func enter(
        _ page: EntryPage, at place: inout Place, into ledger: inout MessageLedger
    ) {
        for entry in page.entries {
            if entry.seq.rawValue != place.after + 1 { holesCount += 1 }
            place.after = entry.seq.rawValue
            guard let id = entry.clientID else { continue }
            ledger.find(id, in: place.conversation, at: place.after, text: entry.text)
        }
    }
}
