import Base
import ChatWire
import ClientCore
import HTTPWire

/// Creates the users and chats for benchmarks in which every member of a chat writes. Users who
/// write are called senders.
extension PopulationBuilder {
    /// Calls are made in batches of this size, because the time that a `CallPool` takes grows with
    /// the square of the calls that it holds.
    private static let batchCount = 192

    /// Creates `count` users, who are all senders, and no chat.
    mutating func populateUsers(_ count: Int) throws(BenchFailure) -> Population {
        var population = Population()
        for first in stride(from: 0, to: count, by: Self.batchCount) {
            population.senders += try makePeople(min(Self.batchCount, count - first))
        }
        return population
    }

    /// Divides the senders into chats of `members` consecutive senders. The first of them creates
    /// the chat. The other member of a direct chat accepts it, since a chat request gives no
    /// delivery receipts.
    mutating func makeChats(of members: Int, in population: inout Population) throws(BenchFailure) {
        population.sendersPerChat = members
        let people = population.senders
        var owners = Array(stride(from: 0, to: people.count, by: members))[...]
        while !owners.isEmpty {
            let batch = owners.prefix(Self.batchCount)
            owners = owners.dropFirst(batch.count)
            let calls = try batch.map { (owner) throws(BenchFailure) in
                let others = people[owner + 1..<owner + members].map(\.user).sorted()
                let call = HTTPCall.createChat(
                    members == 2 ? .direct(with: others[0]) : .group(GroupRequest(members: others)),
                    token: people[owner].token)
                return try cluster.call(call, to: people[owner].home)
            }
            for (owner, answer) in zip(batch, try pool.perform(calls, timeout: Self.timeout)) {
                let made: ConversationAnswer = try Self.decode(answer, of: "chat")
                population.conversations.append(
                    Population.Conversation(chat: made.chat, sender: owner, receiver: nil))
            }
        }
        guard members == 2 else { return }
        let chats = Array(population.conversations.suffix(people.count / 2))
        let recipients = chats.map { people[$0.sender + 1] }
        try call(as: recipients, for: "acceptance") {
            HTTPCall(.accept(chats[$0].chat), token: recipients[$0].token)
        }
    }

    /// Lets each receiver accept the request for its direct chat.
    mutating func acceptChats(of population: Population) throws(BenchFailure) {
        var (chats, receivers): ([ChatID], [Population.Person]) = ([], [])
        for conversation in population.conversations {
            guard let receiver: Int = conversation.receiver else { continue }
            chats.append(conversation.chat)
            receivers.append(population.receivers[receiver])
        }
        try call(as: receivers, for: "acceptance") {
            HTTPCall(.accept(chats[$0]), token: receivers[$0].token)
        }
    }

    /// Gives each sender `count` more direct chats, with users who stay offline and have push
    /// tokens. It creates as many such users as there are senders.
    mutating func addAbsentUsers(
        chatsEach count: Int, to population: inout Population
    ) throws(BenchFailure) {
        let people = population.senders
        let absent = try populateUsers(people.count).senders
        for shift in 0..<count {
            let others = Array(absent[shift...] + absent[..<shift])
            let made = try call(as: others, for: "chat") {
                .createChat(.direct(with: people[$0].user), token: others[$0].token)
            }
            let chats = try made.map { (response) throws(BenchFailure) in
                (try Self.decode(response, of: "chat") as ConversationAnswer).chat
            }
            try call(as: people, for: "acceptance") {
                HTTPCall(.accept(chats[$0]), token: people[$0].token)
            }
            population.conversations += chats.enumerated().map {
                Population.Conversation(chat: $1, sender: $0, receiver: nil)
            }
        }
        try call(as: absent, for: "push token") { index in
            let person = absent[index]
            let body = PushRequest(provider: NotificationHook.provider, token: person.user.digits)
            return HTTPCall(.setPush(of: person.device), body: body.encoded(), token: person.token)
        }
    }

    /// Makes one call at the home node of each person. All must succeed.
    @discardableResult
    private mutating func call(
        as people: [Population.Person], for what: String, _ make: (_ index: Int) -> HTTPCall
    ) throws(BenchFailure) -> [HTTPResponse?] {
        var responses: [HTTPResponse?] = []
        while responses.count < people.count {
            var calls: [PooledCall] = []
            for index in people.indices.dropFirst(responses.count).prefix(Self.batchCount) {
                calls.append(try cluster.call(make(index), to: people[index].home))
            }
            responses += try pool.perform(calls, timeout: Self.timeout)
        }
        for response in responses { _ = try BenchCluster.body(of: response, what) }
        return responses
    }
}
