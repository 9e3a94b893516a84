import Base
import ChatWire
import Settings

// Pushes to the sessions of this node: sent at once, queued, or replaced by a gap.
extension GatewayInstance {
    /// Returns the number of a push that can be sent at once, which is the usual case; otherwise
    /// nil.
    private mutating func takeNumberIfWritable(
        _ connection: ConnectionID, for push: ClientSession.Push
    ) -> UInt64? {
        canSendNow(connection) ? sessions.takeNumber(connection, for: push) : nil
    }

    /// Sends a push at once if the socket keeps up. Otherwise the push waits, and may collapse.
    mutating func offer(_ push: ClientSession.Push, to connection: ConnectionID) {
        if let number = takeNumberIfWritable(connection, for: push) {
            return sendNow(push, number, to: connection)
        }
        guard sessions[connection]?.isReceiving == true else { return }
        let unsent = unsent(connection)
        let limit = max(0, settings.sessionQueueBytesMaximum - unsent)
        counters.collapsed += UInt64(sessions[connection]?.enqueue(push, limit: limit) ?? 0)
        let fixed = sessions[connection]?.fixedBytes ?? 0
        if sessions.suspended.contains(connection) {
            if sessions[connection]?.waitingCount ?? 0 > SentPushes.countMaximum {
                removeSession(connection)
            }
        } else if fixed + unsent > settings.connectionQueueBytesMaximum {
            closeSocket(connection, .tooSlow)
        } else {
            flushPushes(to: connection)
        }
    }

    /// Takes texts out of all pushes that the user's clients may not have yet.
    mutating func withdraw(_ texts: OutdatedTexts, from user: UserID) {
        for connection in sessions.connections(of: user) {
            counters.collapsed += UInt64(sessions[connection]?.withdraw(texts) ?? 0)
            polls.withdraw(texts, from: connection)
        }
    }

    /// Sends waiting pushes, as far as the socket keeps up.
    mutating func flushPushes(to connection: ConnectionID) {
        while canSendNow(connection), let (number, push) = sessions[connection]?.dequeue() {
            sendNow(push, number, to: connection)
        }
        if sessions[connection]?.hasWaiting == true { wakeSoon(connection) }
    }

    /// Sends a frame that may be lost. Sessions whose sockets do not keep up miss it.
    mutating func sendIfPossible(_ text: Bytes, to users: [UserID], except: ConnectionID? = nil) {
        for user in users {
            for connection in sessions.connections(of: user)
            where connection != except && canSendNow(connection) {
                sendText(text, to: connection)
            }
        }
    }

    /// Whether the socket has less than half of what may wait for a session. The other half stays
    /// in the session, where it can collapse.
    @inline(__always) mutating func canSendNow(_ connection: ConnectionID) -> Bool {
        let (limit, now) = (settings.sessionQueueBytesMaximum / 2, now.monotonic)
        return connections.update(connection) { $0.keepsUp(below: limit, at: now) } == true
    }

    mutating func unsent(_ connection: ConnectionID) -> Int {
        let now = now.monotonic
        return connections.update(connection) { $0.backlog.bytes(at: now) } ?? 0
    }

    mutating func sendNow(
        _ push: ClientSession.Push, _ number: UInt64, to connection: ConnectionID
    ) {
        if let gap = push.replacement(at: pushTime) { return sendNow(gap, number, to: connection) }
        switch push {
        case .entry(_, _, let tail), .described(_, _, let tail, _):
            if PollTable.owns(connection), let entry = push.pushedEntry {
                polls.record(entry, push: number, on: connection)
            }
            counters.delivered += 1
            sendEntry(push: number, tail: tail, to: connection)
        case .gap(let chat, let head):
            traffic.gaps += 1
            send(.gap(push: number, chat: chat, head: head), to: connection)
        case .change(let change): send(.change(push: number, change), to: connection)
        }
    }
}
