import AdminWire
import Base
import ChatWire
import ClientCore
import HTTPWire
import Placement
import Configuration
import SystemIO

/// Reads pages of chats' entries at the nodes that lead their groups, measures how long that takes,
/// and checks the pages against what was sent.
struct PageReader: ~Copyable {
    struct Result {
        var latencies = Histogram()
        var duration = Duration.zero

        var rate: Double { Double(latencies.count) / BenchProgram.seconds(duration) }
    }

    private let cluster: BenchCluster
    /// The benchmark's users, and its chats (conversations).
    private let population: Population
    private let check: PageCheck
    /// The leader of each conversation's group.
    private let nodes: [NodeID]
    private var random = SeededRandom(seed: SystemRandom.seed())
    private var loop: ClosedLoop
    private(set) var checkedCount = 0

    init(_ run: borrowing LoadRun, _ own: OwnNodes) throws(BenchFailure) {
        let (leaders, partitions) = (try own.leaders(), own.cluster.configuration.partitions)
        var nodes: [NodeID] = []
        for conversation in run.population.conversations {
            let group = partitions.group(of: conversation.chat)
            guard let leader = leaders.first(where: { $0.group == group }) else {
                throw .answer("\(group) has no leader")
            }
            nodes.append(leader.node)
        }
        loop = try ClosedLoop(clientsCount: 32)
        self.nodes = nodes
        cluster = own.cluster
        population = run.population
        check = PageCheck(run.ledger, conversations: nodes.count)
    }

    /// Full pages of random chats, at random positions.
    mutating func anyPages(_ count: Int, limit: Int) -> [PageCheck.Request] {
        (0..<count).map { _ in
            let conversation = random.below(nodes.count)
            let head = check.heads[conversation]
            let newerCount = random.below(head - min(head, UInt64(limit)) + 1)
            return .init(conversation: conversation, before: head + 1 - newerCount, limit: limit)
        }
    }

    /// The newest entries of random chats.
    mutating func newestPages(_ count: Int, limit: Int) -> [PageCheck.Request] {
        (0..<count).map { _ in
            .init(conversation: random.below(nodes.count), before: nil, limit: limit)
        }
    }

    /// Reads each page once and adds the times to `result`. It checks the pages afterwards, so that
    /// decoding them takes no processor from the servers.
    ///
    /// - Parameter clientsCount: calls at a time, up to 32.
    mutating func read(
        _ requests: [PageCheck.Request], clientsCount: Int = 32, into result: inout Result
    ) throws(BenchFailure) {
        var calls: [PooledCall] = []
        for request in requests { calls.append(try call(for: request)) }
        var responses = [HTTPResponse?](repeating: nil, count: calls.count)
        var pending = [Int](repeating: 0, count: clientsCount)
        var numbers = calls.indices.makeIterator()
        let start = SystemClock.instant()
        let latencies = try loop.latencies { (client, response) throws(BenchFailure) in
            if let response { responses[pending[client]] = response }
            guard client < clientsCount, let number = numbers.next() else { return nil }
            pending[client] = number
            return calls[number]
        }
        result.duration += SystemClock.instant() - start
        result.latencies.add(latencies)
        for (request, response) in zip(requests, responses) {
            let page: EntryPage = try PopulationBuilder.decode(response, of: "page")
            if let fault = check.fault(in: page, for: request) {
                let chat = population.conversations[request.conversation].chat
                throw .answer("a page of \(chat) is wrong: \(fault)")
            }
        }
        checkedCount += requests.count
    }

    /// Checks a sample of old pages and of the newest ones.
    mutating func checkSample(of count: Int, limit: Int) throws(BenchFailure) {
        var unused = Result()
        let requests = anyPages(count / 2, limit: limit) + newestPages(count / 2, limit: limit)
        try read(requests, into: &unused)
    }

    private func call(for request: PageCheck.Request) throws(BenchFailure) -> PooledCall {
        let conversation = population.conversations[request.conversation]
        let position = request.before.map { PagePosition.before(SequenceNumber($0)) } ?? .newest
        let route = APIRoute.messages(conversation.chat, position, limit: request.limit)
        return try cluster.call(
            HTTPCall(route, token: population.senders[conversation.sender].token),
            to: nodes[request.conversation])
    }
}
