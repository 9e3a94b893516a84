import Base
import SystemIO

/// The users and chats that a benchmark run has created. Senders write messages, and receivers only
/// get them.
struct Population {
    /// A user account with an access token.
    struct Person {
        let user: UserID
        let device: DeviceID
        let token: Bytes
        /// The user's home node.
        let home: NodeID
    }

    /// A chat, and the sender who has created it.
    struct Conversation {
        let chat: ChatID
        /// The sender's index in `senders`.
        let sender: Int
        /// The receiver's index in `receivers`, if receivers are connected.
        let receiver: Int?
    }

    var senders: [Person] = []
    /// Empty when receivers are offline.
    var receivers: [Person] = []
    var conversations: [Conversation] = []
    /// How many consecutive senders write in each chat; nil if only the chat's creator does.
    var sendersPerChat: Int?

    /// Indices of the conversations in which a sender writes.
    func conversations(ofSender sender: Int) -> [Int] {
        if let sendersPerChat { return [sender / sendersPerChat] }
        return conversations.indices.filter { conversations[$0].sender == sender }
    }
}
