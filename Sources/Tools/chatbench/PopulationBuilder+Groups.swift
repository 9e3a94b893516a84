import ChatWire
import ClientCore

/// Creates the group chats of a benchmark run. Each has one sender, who writes, and the same
/// receivers, who only read. `settings.audience` is the number of receivers.
extension PopulationBuilder {
    /// Creates a group chat for each sender whose index is in `senders`, with all receivers as
    /// members.
    mutating func makeGroups(
        _ senders: [Int], _ population: inout Population
    ) throws(BenchFailure) -> [Population.Conversation] {
        if population.receivers.isEmpty {
            population.receivers = try makePeople(settings.audience)
        }
        let request = GroupRequest(members: population.receivers.map(\.user).sorted())
        var calls: [PooledCall] = []
        for sender in senders {
            let person = population.senders[sender]
            let call = HTTPCall.createChat(.group(request), token: person.token)
            calls.append(try cluster.call(call, to: person.home))
        }
        var made: [Population.Conversation] = []
        let answers = try pool.perform(calls, timeout: Self.timeout)
        for (sender, answer) in zip(senders, answers) {
            let chat: ConversationAnswer = try Self.decode(answer, of: "group")
            made.append(
                Population.Conversation(chat: chat.chat, sender: sender, receiver: nil))
        }
        return made
    }
}
