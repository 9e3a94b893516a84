import Base
import ChatTypes
import ChatWire

/// Something about a message that a user can turn on and off. It is off at first.
struct Toggle: Sendable {
    enum Kind: String, CaseIterable, Sendable { case following, reaction, pin }

    let kind: Kind
    let chat: ChatID
    let message: SequenceNumber

    /// The toggle's name in the history.
    var key: String { "\(chat.rawValue)/\(message.rawValue)/\(kind.rawValue)" }

    /// - Parameter id: the client id of a reaction or pin. Following a thread needs none.
    func command(isOn: Bool, id: ClientMessageID) -> Request {
        let action: Amendment.Action
        switch kind {
        case .following:
            let target: String = "/v1/chats/\(chat.rawValue)/threads/\(message.rawValue)"
            return Request("PUT", target, ["following": .bool(isOn)])
        case .reaction: action = .react(emoji: "+", isOn: isOn)
        case .pin: action = .pin(isOn: isOn)
        }
        let draft: MessageDraft = MessageDraft(clientID: id, Amendment(action, of: message))
        return Request(.amend(draft, in: chat, amendment: 0))
    }

    /// The request whose answer shows the state.
    var query: Request {
        switch kind {
        case .following: Request("GET", "/v1/threads?chat=\(chat.rawValue)")
        case .reaction: Request(.readWhole(chat))
        case .pin: Request(APIRoute.chat(chat))
        }
    }

    /// - Parameter body: the answer to `query`.
    func isOn(in body: Bytes) throws(FrameFailure) -> Bool {
        switch kind {
        case .following:
            try ThreadPage(decoding: body).threads.contains {
                $0.thread == message && $0.state.isFollowing
            }
        case .reaction:
            try EntryPage(decoding: body).entries.contains {
                $0.seq == message && !$0.reactions.isEmpty
            }
        case .pin: try ConversationHead(decoding: body).pins.contains(message)
        }
    }
}
