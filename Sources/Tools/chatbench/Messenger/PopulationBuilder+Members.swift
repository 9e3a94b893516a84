import Base
import ChatWire
import ClientCore
import HTTPWire

/// Chats in which every member writes.
extension PopulationBuilder {
    /// The time that a `CallPool` takes grows with the square of the calls that it holds.
    private static let batchCount = 192

    /// Creates `count` users, who are all senders, and no chat.
    mutating func populateUsers(_ count: Int) throws(BenchFailure) -> Population {
        var population = Population()
        for first in stride(from: 0, to: count, by: Self.batchCount) {
            population.senders += try makePeople(min(Self.batchCount, count - first))
        }
        return population
    }

    /// Gives each `members` senders in a row a chat, which the first of them creates.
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
    }
}
