import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire

/// A `typing` or `signal` frame that waits until its recipients are known.
struct PendingSignal: Sendable {
    /// The encoded frame.
    let text: Bytes
    let connection: ConnectionID
    let chat: ChatID
    let sender: UserID
    /// Unlike a signal, typing is not sent to the sender's other devices.
    let isTyping: Bool
    /// The HTTP call that waits for the outcome. Nil for a frame, which is answered only if it is
    /// refused.
    var call: RequestContext?
}

// Typing indicators and signals. A *signal* carries an app's own data to the connected members of a
// chat. Nothing stores either of them, and nothing waits for their delivery.
extension GatewayInstance {
    mutating func passOnTyping(
        _ isOn: Bool, in chat: ChatID, by user: UserID, from connection: ConnectionID
    ) {
        // An overloaded gateway drops typing indicators. It drops "stopped typing" too:
        // clients hide the indicator after some seconds anyway.
        if traffic.isOverloaded {
            traffic.typingShed += 1
            return
        }
        let text = ServerFrame.typing(chat: chat, user: user, isOn: isOn).encoded()
        typingQueue.add(
            PendingSignal(
                text: text, connection: connection, chat: chat, sender: user, isTyping: true))
        passOnDueTyping()
    }

    mutating func passOnDueTyping() {
        let now: Instant = self.now.monotonic
        let due: [PendingSignal] = typingQueue.takeDue(at: now)
        for indicator in due { findRecipients(of: indicator, among: nil) }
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
        if shed(signal) { return }
        // A bot ends its typing, and then begins a streamed answer, which shows as typing until it
        // has text. If the signal overtook the `on: false`, readers would hide that answer.
        let earlier: [PendingSignal] = typingQueue.takeAll(of: connection)
        for indicator in earlier { findRecipients(of: indicator, among: nil) }
        findRecipients(of: PendingSignal(signal, from: identity, on: connection), among: users)
    }

    /// Passes on the signal of an HTTP call. Returns the call's result, or nil if the recipients or
    /// their blocks must be looked up first.
    ///
    /// - Parameter recipients: nil unless the call has found them already.
    mutating func passOn(
        _ call: SignalCall, recipients: [UserID]?, for context: RequestContext
    ) -> OperationResult? {
        let now = now.monotonic
        let verdict = call.isKey ? .passed : clients.passSignal(of: call.sender.user, at: now)
        guard verdict == .passed else {
            counters.limited += 1
            return .refused(verdict.report)
        }
        if shed(call.signal) { return .noContent }
        var signal = PendingSignal(call.signal, from: call.sender, on: context.connection)
        signal.call = context
        if let recipients { return sendUnlessBlocked(signal, to: recipients) }
        findRecipients(of: signal, among: call.users)
        return nil
    }

    /// An overloaded gateway drops the signal `rookery/partial`, which has the growing text of a
    /// bot's streamed answer. The complete message follows anyway. Returns whether it was dropped.
    private mutating func shed(_ signal: Signal) -> Bool {
        guard traffic.isOverloaded, signal.name == "rookery/partial" else { return false }
        traffic.typingShed += 1
        return true
    }

    private mutating func findRecipients(of signal: PendingSignal, among users: [UserID]?) {
        let query = MessageQuery.recipients(
            chat: signal.chat, user: signal.sender, among: users, at: now.wall)
        ask(.query(query, chat: signal.chat), .signal(signal))
    }

    mutating func recipientsFound(_ answer: ClusterResponse, for signal: PendingSignal) {
        guard case .page(.recipients(let members)) = answer else {
            return conclude(signal, with: .refused(ErrorReport(answer)))
        }
        let users = members.filter { !signal.isTyping || $0 != signal.sender }
        if let result = sendUnlessBlocked(signal, to: users) { conclude(signal, with: result) }
    }

    /// Returns nil if the blocks must be looked up first.
    private mutating func sendUnlessBlocked(_ signal: PendingSignal, to users: [UserID])
        -> OperationResult?
    {
        guard users.contains(where: { $0 != signal.sender }) else {
            send(signal, to: users)
            return .noContent
        }
        // Ask the membership groups from whom the signal must be withheld.
        let sign = SignOfLife(.signal, of: signal.sender, in: signal.chat, to: users)
        ask(.lookUp(.privacy(.withheld([sign]))), .audience(signal, users))
        return nil
    }

    /// Sends the signal to all recipients except those whom a block excludes. If the look-up has
    /// failed, nobody gets the signal.
    mutating func excludedFound(
        _ answer: ClusterResponse, for signal: PendingSignal, to users: [UserID]
    ) {
        guard case .found(.withheld(let lists, _)) = answer, let excluded = lists.first else {
            return conclude(signal, with: .refused(ErrorReport(answer)))
        }
        let isExcluded = Set(excluded)
        send(signal, to: excluded.isEmpty ? users : users.filter { !isExcluded.contains($0) })
        conclude(signal, with: .noContent)
    }

    private mutating func conclude(_ signal: PendingSignal, with result: OperationResult) {
        if let call = signal.call { return finish(call, result) }
        if case .refused(let report) = result { refuse(report, id: nil, on: signal.connection) }
    }

    private mutating func send(_ signal: PendingSignal, to users: [UserID]) {
        sendIfPossible(signal.text, to: users, except: signal.connection)
        tellNodes(of: users, isDeferrable: signal.isTyping) { .frame(signal.text, to: $0) }
    }
}

extension PendingSignal {
    fileprivate init(_ signal: Signal, from sender: Identity, on connection: ConnectionID) {
        self.init(
            text: ServerFrame.signal(signal, from: sender.user, device: sender.device).encoded(),
            connection: connection, chat: signal.chat, sender: sender.user, isTyping: false)
    }
}
