import Base
import ChatWire
import FaultTesting

/// A user with acknowledged messages, which must outlast what follows.
struct Keepsake {
    let person: Person
    var messages: [(chat: ChatID, seq: SequenceNumber, text: Bytes)] = []
}

extension Caller where World == Simulation {
    /// Registers a user, and writes into four new chats. In most runs each of the two message
    /// groups gets some of these chats.
    mutating func writeKeepsake() throws(Violation) -> Keepsake {
        var keepsake = Keepsake(person: try register("keeper-\(cluster.operatorsCount)"))
        for _ in 0..<4 {
            let created = try call(.createGroup(with: []), as: keepsake.person)
            let chat = try decode(created, ConversationAnswer.init(decoding:)).chat
            let text = Bytes("at \(cluster.now)")
            let response = try call(post(text, to: chat), as: keepsake.person)
            let seq = try decode(response, SendReceipt.init(decoding:)).seq
            keepsake.messages.append((chat, seq, text))
        }
        return keepsake
    }

    /// *AcceptedIsNeverLost*: the user logs in, reads the messages, and writes again.
    mutating func expect(_ keepsake: Keepsake) throws(Violation) {
        let person = try logIn(keepsake.person.name)
        for (chat, seq, text) in keepsake.messages {
            let request = Request(.read(chat, after: SequenceNumber(seq.rawValue - 1)))
            let page = try decode(try call(request, as: person), EntryPage.init(decoding:))
            guard page.entries.first?.text == text else {
                throw Violation("AcceptedIsNeverLost", "\(seq) of \(chat) is gone")
            }
            _ = try decode(try call(post("again", to: chat), as: person)) { $0 }
        }
    }

    /// Replaces the disks of these nodes by empty ones, and starts them.
    mutating func replaceDisks(of nodes: [Int]) {
        for node in nodes {
            start(node, after: 1)
            cluster.wipe(node)
        }
    }
}
