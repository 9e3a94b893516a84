import ChatWire
import ClientCore

/// Creates very many direct chats among few accounts, for `chatbench history`.
extension PopulationBuilder {
    /// Creates the senders and a set of users who stay offline, and gives each sender a direct chat
    /// with each of those users. So 100,000 chats need only a few thousand accounts.
    mutating func populatePairs() throws(BenchFailure) -> Population {
        let senders = try makePeople(settings.sendersCount)
        let (cluster, chatsCount) = (cluster, settings.chats)
        let others = try makeAccounts((chatsCount + senders.count - 1) / senders.count)
        var population = Population(senders: senders)
        // 256 calls run at a time. This is the sender of each client's current call.
        var pendingSenders = [Int](repeating: 0, count: 256)
        var numbers = (0..<chatsCount).makeIterator()
        var loop = try ClosedLoop(clientsCount: pendingSenders.count)
        _ = try loop.latencies { (client, response) throws(BenchFailure) in
            if response != nil {
                let answer: ConversationAnswer = try Self.decode(response, of: "chat")
                population.conversations.append(
                    .init(chat: answer.chat, sender: pendingSenders[client], receiver: nil))
            }
            guard let number = numbers.next() else { return nil }
            let (other, sender) = number.quotientAndRemainder(dividingBy: senders.count)
            pendingSenders[client] = sender
            let call = HTTPCall.createChat(
                .direct(with: others[other].user), token: senders[sender].token)
            return try cluster.call(call, to: senders[sender].home)
        }
        return population
    }
}
