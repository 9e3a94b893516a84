import Base
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// A `typing` or `signal` frame that waits until its recipients are known.
struct PendingSignal: Sendable {
    let text: Bytes
    let connection: ConnectionID
    let chat: ChatID
    let sender: UserID
    /// The sender's other devices are not told of typing.
    let isTyping: Bool
}

// Typing and signals. Nothing stores them, and nothing waits for them.
extension GatewayInstance {
    mutating func passOnTyping(_ isOn: Bool, in chat: ChatID, from connection: ConnectionID) {
        // Clients hide an indicator after some seconds, so its end can be dropped too.
        if traffic.isOverloaded {
            traffic.typingShed += 1
            return
        }
        guard let user = connections[connection]?.identity.user else { return }
        let text = ServerFrame.typing(chat: chat, user: user, isOn: isOn).encoded()
        ask(
            .query(.recipients(chat: chat, user: user, among: nil, at: now.wall), chat: chat),
            .signal(
                PendingSignal(
                    text: text, connection: connection, chat: chat, sender: user, isTyping: true)))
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
            .signal(
                PendingSignal(
                    text: text, connection: connection, chat: signal.chat, sender: identity.user,
                    isTyping: false)))
    }

    mutating func recipientsFound(_ answer: ClusterResponse, for signal: PendingSignal) {
        guard case .page(.recipients(let members)) = answer else {
            return refuse(ErrorReport(answer), id: nil, on: signal.connection)
        }
        let users = members.filter { !signal.isTyping || $0 != signal.sender }
        guard format >= .third, users.contains(where: { $0 != signal.sender }) else {
            return send(signal, to: users)
        }
        let sign = SignOfLife(.signal, of: signal.sender, in: signal.chat, to: users)
        ask(.lookUp(.privacy(.withheld([sign]))), .audience(signal, users))
    }

    /// Without an answer anybody may have blocked the sender, so nobody gets the frame.
    mutating func excludedFound(
        _ answer: ClusterResponse, for signal: PendingSignal, to users: [UserID]
    ) {
        guard case .found(.withheld(let lists, _)) = answer, let excluded = lists.first else {
            return refuse(ErrorReport(answer), id: nil, on: signal.connection)
        }
        let isExcluded = Set(excluded)
        send(signal, to: users.filter { !isExcluded.contains($0) })
    }

    private mutating func send(_ signal: PendingSignal, to users: [UserID]) {
        sendIfPossible(signal.text, to: users, except: signal.connection)
        tellNodes(of: users, isDeferrable: signal.isTyping) { .frame(signal.text, to: $0) }
    }
}
