import Base
import ChatWire
import Settings

// Pushes are the numbered frames of a session: entries, gaps and changes of chats. A push is sent
// at once, queued, or replaced by a `gap`, which tells the client to fetch the entries itself.
extension GatewayInstance {
    /// Returns the number of a push that can be sent at once, which is the usual case; otherwise
    /// nil.
    private mutating func takeNumberIfWritable(
        _ connection: ConnectionID, for push: ClientSession.Push
    ) -> UInt64? {
        canSendNow(connection) ? sessions.takeNumber(connection, for: push) : nil
    }

    /// Sends a push at once if the socket keeps up. Otherwise the push is queued, where a `gap` may
    /// replace it.
    mutating func offer(_ push: ClientSession.Push, to connection: ConnectionID) {
        if let number = takeNumberIfWritable(connection, for: push) {
            return sendNow(push, number, to: connection)
        }
        guard sessions[connection]?.isReceiving == true else { return }
        let unsent = unsent(connection)
        let limit = max(0, settings.sessionQueueBytesMaximum - unsent)
        counters.collapsed += UInt64(sessions[connection]?.enqueue(push, limit: limit) ?? 0)
        // The bytes of the waiting pushes that no gap can replace.
        let fixed = sessions[connection]?.fixedBytes ?? 0
        // A suspended session has lost its socket, and collects pushes until its client returns. If
        // it collects too many, it ends, and the client must begin a new session.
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

    /// Replaces edited or deleted texts by gaps in all pushes that the user's clients may not have
    /// received yet.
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

    /// Whether the bytes that the socket has not sent yet are below half of
    /// `sessionQueueBytesMaximum`. Further pushes wait in the session's queue, where gaps can still
    /// replace them.
    @inline(__always) mutating func canSendNow(_ connection: ConnectionID) -> Bool {
        let (limit, now) = (settings.sessionQueueBytesMaximum / 2, now.monotonic)
        guard !closes.contains(connection) else { return false }
        return connections.update(connection) { $0.keepsUp(below: limit, at: now) } == true
    }

    mutating func unsent(_ connection: ConnectionID) -> Int {
        let now = now.monotonic
        return connections.update(connection) { $0.backlog.bytes(at: now) } ?? 0
    }

    mutating func sendNow(
        _ push: ClientSession.Push, _ number: UInt64, to connection: ConnectionID
    ) {
        // An entry that has expired while it waited is replaced by a gap.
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
