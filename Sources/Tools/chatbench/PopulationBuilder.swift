import AdminWire
import Base
import ChatWire
import ClientCore
import Configuration
import HTTPWire
import SystemIO

/// Creates the accounts and chats (conversations) of a benchmark run. Senders write messages, and
/// receivers only get them.
struct PopulationBuilder: ~Copyable {
    /// No password matches this hash, since crypt(3) never produces an empty digest.
    private static let lockedHash = "$y$j9T$"
    static let timeout: Duration = .seconds(30)

    let cluster: BenchCluster
    let settings: LoadSettings
    /// The beginning of all account names of this run.
    let prefix: String
    var pool: CallPool
    private var accountsCount = 0
    /// Nodes that respond.
    private var nodes: [NodeConfiguration] = []

    init(
        _ cluster: BenchCluster, _ settings: LoadSettings, seed: UInt64
    ) throws(BenchFailure) {
        self.cluster = cluster
        self.settings = settings
        prefix = "bench-\(String(seed & 0xFFFF_FFFF, radix: 36))-"
        pool = try CallPool()
        nodes = cluster.configuration.nodes
    }

    mutating func populate() throws(BenchFailure) -> Population {
        try findNodes()
        var population = Population()
        population.senders = try makeSenders()
        try makeConversations(of: &population)
        return population
    }

    /// Asks all nodes for their status. Nodes that do not respond are missing in the result.
    mutating func nodeStatuses() throws(BenchFailure) -> [NodeStatus] {
        var calls: [PooledCall] = []
        for node in nodes { calls.append(try cluster.call(AdminRoutes.nodes(), to: node)) }
        let answers = try pool.perform(calls, timeout: .seconds(2))
        var statuses: [NodeStatus] = []
        for answer in answers where answer != nil {
            statuses += try BenchCluster.decode(answer, of: "nodes") { bytes throws(AdminFailure) in
                try NodeStatus.decodeList(bytes)
            }
        }
        return statuses
    }

    /// The longest iteration of any node's event loop since that node's start.
    mutating func longestTurnMicroseconds() throws(BenchFailure) -> UInt64 {
        try nodeStatuses().map(\.longestTurnMicroseconds).max() ?? 0
    }

    private mutating func findNodes() throws(BenchFailure) {
        let alive = try nodeStatuses().map(\.node)
        nodes = nodes.filter { alive.contains($0.id) }
        guard !nodes.isEmpty else {
            throw .unreachable("no node responds on its admin port. Is the cluster running?")
        }
    }

    // MARK: Accounts

    /// With `--at leaders`, a sender's home node must lead a message group. So users are created,
    /// for up to 64 rounds, until enough of them have such a home node.
    private mutating func makeSenders() throws(BenchFailure) -> [Population.Person] {
        let count = settings.sendersCount
        guard settings.place == .leaders else { return try makePeople(count) }
        let leading = try leadersOfMessageGroups()
        var senders: [Population.Person] = []
        for _ in 0..<64 where senders.count < count {
            senders += try makePeople(count).filter { leading.contains($0.home) }
        }
        guard senders.count >= count else {
            throw .answer("no user has a home node that leads a message group")
        }
        return Array(senders.prefix(count))
    }

    /// Creates accounts, gives each a token, and looks up its home node.
    mutating func makePeople(_ count: Int) throws(BenchFailure) -> [Population.Person] {
        let names = try makeAccounts(count).map(\.name)
        var calls: [PooledCall] = []
        for (name, node) in zip(names, roundRobin(nodes, count)) {
            let request = TokenRequest(name: name, device: "chatbench")
            calls.append(try cluster.call(AdminRoutes.issueToken(request), to: node))
        }
        var tokens: [IssuedToken] = []
        for answer in try pool.perform(calls, timeout: Self.timeout) {
            tokens.append(
                try BenchCluster.decode(answer, of: "token") { bytes throws(AdminFailure) in
                    try IssuedToken.decode(bytes)
                })
        }
        return try findHomes(tokens)
    }

    mutating func makeAccounts(
        _ count: Int, hash: String = lockedHash
    ) throws(BenchFailure) -> [(name: String, user: UserID)] {
        let names = (0..<count).map { "\(prefix)\(accountsCount + $0)" }
        accountsCount += count
        var calls: [PooledCall] = []
        for (name, node) in zip(names, roundRobin(nodes, count)) {
            let account = UserImport(name: name, displayName: name, hash: hash)
            calls.append(try cluster.call(AdminRoutes.importUser(account), to: node))
        }
        var users: [UserID] = []
        for answer in try pool.perform(calls, timeout: Self.timeout) {
            users.append(
                try BenchCluster.decode(answer, of: "account") { bytes throws(AdminFailure) in
                    try UserImported.decode(bytes).user
                })
        }
        return zip(names, users).map { ($0, $1) }
    }

    private mutating func findHomes(
        _ tokens: [IssuedToken]
    ) throws(BenchFailure) -> [Population.Person] {
        var calls: [PooledCall] = []
        for (token, node) in zip(tokens, roundRobin(nodes, tokens.count)) {
            let call = HTTPCall(.gateway, token: Bytes(token.token))
            calls.append(try cluster.call(call, to: node.id))
        }
        var people: [Population.Person] = []
        let answers = try pool.perform(calls, timeout: Self.timeout)
        for (token, answer) in zip(tokens, answers) {
            let gateway: HomeNodeAnswer = try Self.decode(answer, of: "gateway")
            people.append(
                Population.Person(
                    user: token.user, device: token.device, token: Bytes(token.token),
                    home: gateway.node))
        }
        return people
    }

    // MARK: Chats

    /// Creates the chats, for the senders in turn. With `--at leaders`, a chat is used only if its
    /// sender's home node leads the chat's group. Otherwise that sender gets another chat, for up
    /// to 64 rounds.
    private mutating func makeConversations(
        of population: inout Population
    ) throws(BenchFailure) {
        var missing = (0..<settings.chats).map { $0 % population.senders.count }
        for _ in 0..<64 where !missing.isEmpty {
            let made = try makeChats(missing, &population)
            let leaders = settings.place == .leaders ? try leaders(of: made.map(\.chat)) : []
            var left: [Int] = []
            for (index, conversation) in made.enumerated() {
                let home = population.senders[conversation.sender].home
                if settings.place == .leaders, leaders[index] != home {
                    left.append(conversation.sender)
                } else {
                    population.conversations.append(conversation)
                }
            }
            missing = left
        }
        guard missing.isEmpty else {
            throw .answer(
                "some senders have no chat whose group their home node leads; try --at home")
        }
    }

    /// Creates a chat for each sender whose index is in `senders`: a group chat if the run measures
    /// delivery to many members (`isFanOut`), and otherwise a direct chat with a new user.
    private mutating func makeChats(
        _ senders: [Int], _ population: inout Population
    ) throws(BenchFailure) -> [Population.Conversation] {
        if settings.isFanOut { return try makeGroups(senders, &population) }
        let isOnline = settings.receivers == .online
        let firstReceiver = population.receivers.count
        let others: [UserID]
        if isOnline {
            let people = try makePeople(senders.count)
            population.receivers += people
            others = people.map(\.user)
        } else {
            others = try makeAccounts(senders.count).map(\.user)
        }
        var calls: [PooledCall] = []
        for (sender, other) in zip(senders, others) {
            let person = population.senders[sender]
            let call = HTTPCall.createChat(.direct(with: other), token: person.token)
            calls.append(try cluster.call(call, to: person.home))
        }
        var made: [Population.Conversation] = []
        let answers = try pool.perform(calls, timeout: Self.timeout)
        for (index, answer) in answers.enumerated() {
            let chat: ConversationAnswer = try Self.decode(answer, of: "chat")
            made.append(
                Population.Conversation(
                    chat: chat.chat, sender: senders[index],
                    receiver: isOnline ? firstReceiver + index : nil))
        }
        return made
    }

    // MARK: Leaders

    /// Returns the status of each replica on each node.
    mutating func replicas() throws(BenchFailure) -> [GroupStatus] {
        var calls: [PooledCall] = []
        for node in nodes {
            calls.append(
                try cluster.call(AdminRoutes.groups(GroupsQuery(digests: false)), to: node))
        }
        var groups: [GroupStatus] = []
        for answer in try pool.perform(calls, timeout: Self.timeout) {
            groups += try BenchCluster.decode(answer, of: "groups") { bytes throws(AdminFailure) in
                try GroupStatus.decodeList(bytes)
            }
        }
        return groups
    }

    /// The leading replica of each message group.
    private mutating func groups() throws(BenchFailure) -> [GroupStatus] {
        try replicas().filter { $0.kind == .messages && $0.role == .leader }
    }

    private mutating func leadersOfMessageGroups() throws(BenchFailure) -> [NodeID] {
        try groups().map(\.node)
    }

    /// The leader of each chat's group; nil if no node reports it.
    private mutating func leaders(of chats: [ChatID]) throws(BenchFailure) -> [NodeID?] {
        let groups = try groups()
        var calls: [PooledCall] = []
        for chat in chats {
            for node in nodes { calls.append(try cluster.call(AdminRoutes.chat(chat), to: node)) }
        }
        let answers = try pool.perform(calls, timeout: Self.timeout)
        var leaders: [NodeID?] = []
        for index in chats.indices {
            let replicas = answers[index * nodes.count..<(index + 1) * nodes.count]
            // A node without the replica responds with 404, and so does a replica that lags.
            guard let replica = replicas.first(where: { $0?.status == 200 }) else {
                leaders.append(nil)
                continue
            }
            let status = try BenchCluster.decode(replica, of: "chat") {
                bytes throws(AdminFailure) in
                try ChatStatus.decode(bytes)
            }
            leaders.append(groups.first { $0.group == status.group }?.node)
        }
        return leaders
    }

    // MARK: Helpers

    /// `count` nodes, in turn.
    private func roundRobin(_ nodes: [NodeConfiguration], _ count: Int) -> [NodeConfiguration] {
        (0..<count).map { nodes[$0 % nodes.count] }
    }

    static func decode<Value: Body>(
        _ response: HTTPResponse?, of what: String
    ) throws(BenchFailure) -> Value {
        let body = try BenchCluster.body(of: response, what)
        do throws(FrameFailure) {
            return try Value(decoding: body)
        } catch {
            throw .answer("\(what): the answer cannot be read: \(error)")
        }
    }
}
