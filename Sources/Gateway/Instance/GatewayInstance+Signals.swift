import Base
import ChatWire
import Messages

/// A `typing` or `signal` frame that waits for the chat's group to name its recipients.
struct PendingSignal: Sendable {
    let text: Bytes
    let connection: ConnectionID
    /// The user who types, whose other devices are not told.
    var except: UserID?
}

// Typing and signals. Nothing stores them, and nothing waits for them.
extension GatewayInstance {
    mutating func passOnTyping(_ isOn: Bool, in chat: ChatID, from connection: ConnectionID) {
        guard let user = connections[connection]?.identity.user else { return }
        let text = ServerFrame.typing(chat: chat, user: user, isOn: isOn).encoded()
        ask(
            .query(.recipients(chat: chat, user: user, among: nil, at: now.wall), chat: chat),
            .signal(PendingSignal(text: text, connection: connection, except: user)))
    }

    mutating func passOn(_ signal: Signal, to users: [UserID]?, from connection: ConnectionID) {
        let now = now.monotonic
        guard let identity = connections[connection]?.identity,
            let verdict = sockets.update(connection, { $0.signals.pass(at: now) })
        else { return }
        guard verdict == .passed else {
            counters.limited += 1
            return refuse(verdict.report, id: nil, on: connection)
        }
        let text = ServerFrame.signal(signal, from: identity.user, device: identity.device)
            .encoded()
        let query = MessageQuery.recipients(
            chat: signal.chat, user: identity.user, among: users, at: self.now.wall)
        ask(
            .query(query, chat: signal.chat),
            .signal(PendingSignal(text: text, connection: connection)))
    }

    mutating func recipientsFound(_ answer: ClusterResponse, for signal: PendingSignal) {
        guard case .page(.recipients(let members)) = answer else {
            return refuse(ErrorReport(answer), id: nil, on: signal.connection)
        }
        let users = members.filter { $0 != signal.except }
        sendIfPossible(signal.text, to: users, except: signal.connection)
        tellNodes(of: users) { .frame(signal.text, to: $0) }
    }
}
