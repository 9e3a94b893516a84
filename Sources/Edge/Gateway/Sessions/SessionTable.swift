import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MessageWire

/// The sessions of this node, from `hello` on, by connection. A session that has lost its
/// connection is **suspended**: it stays for a while under the old connection's id, so that it can
/// be resumed.
struct SessionTable: Sendable {
    private var sessions = SlotTable<ConnectionID, ClientSession>()
    /// The sessions of each user, ascending.
    private var connectionsByUser = HashTable<UserID, [ConnectionID]>()
    /// New sessions that receive no entries yet, the oldest first. They wait until the other nodes
    /// know that their user is connected here, and this node gets the streams of new entries. Some
    /// may have closed.
    var waiting: [ConnectionID] = []
    /// When the sessions without a connection end.
    var suspended = DeadlineQueue<ConnectionID>()
    /// A buffer for entries that are encoded once and copied to many connections.
    private var scratch = ByteWriter()

    subscript(connection: ConnectionID) -> ClientSession? {
        get { sessions[connection] }
        _modify { yield &sessions[connection] }
    }

    /// Returns the number for a push that is sent at once; nil if the push must wait.
    mutating func takeNumber(_ connection: ConnectionID, for push: ClientSession.Push) -> UInt64? {
        sessions.update(connection) { $0.takeNumber(for: push) } ?? nil
    }

    /// Makes the push for an entry. A push is a numbered frame that a session gets without a
    /// request.
    ///
    /// - Parameter receiver: the only session that gets the push; nil if several may.
    mutating func encode(
        _ entry: ChatEntry, of chat: ChatID, onlyFor receiver: ConnectionID?
    ) -> ClientSession.Push {
        let tail = tail(of: entry, chat: chat, onlyFor: receiver)
        let expires = entry.details.isEmpty ? nil : entry.storedLifetime?.end
        guard entry.kind == .edit || expires != nil else {
            return .entry(chat: chat, seq: entry.seq, tail: tail)
        }
        // The text may become outdated before the client has it. The description lets the session
        // replace the push by a `gap` then.
        let text = PushedEntry(chat: chat, seq: entry.seq, message: entry.message, expires: expires)
        return .described(chat: chat, seq: entry.seq, tail: tail, text)
    }

    /// The encoded frame after its number. All receivers share these bytes.
    private mutating func tail(
        of entry: ChatEntry, chat: ChatID, onlyFor receiver: ConnectionID?
    ) -> Bytes {
        scratch.clear()
        if let plain = PlainEntry(entry, chat: chat), plain.writeTail(into: &scratch) {
            return copy(scratch.written(0..<scratch.count), for: receiver)
        }
        return EntryFrame.pushedTail(of: entry, chat: chat)
    }

    /// Copies the bytes out of `scratch`. A sole receiver makes the copy itself, because its pushes
    /// can share one allocation.
    private mutating func copy(_ bytes: Bytes, for receiver: ConnectionID?) -> Bytes {
        guard let receiver else { return bytes.detached() }
        return sessions.update(receiver) { $0.copy(bytes) } ?? bytes.detached()
    }

    /// The token epoch of the session's token; nil for a server key. It is `mutating` only so that
    /// Swift does not copy the session.
    mutating func epoch(of connection: ConnectionID) -> TokenEpoch? {
        sessions.update(connection) { $0.identity.epoch } ?? nil
    }

    /// Whether the user has a session here, even a suspended one.
    func isPresent(_ user: UserID) -> Bool { connectionsByUser[user] != nil }

    /// Every session of `user`, ascending.
    func connections(of user: UserID) -> [ConnectionID] { connectionsByUser[user] ?? [] }

    func hasSocket(_ user: UserID) -> Bool {
        connections(of: user).contains { !suspended.contains($0) }
    }

    /// All users with a session, ascending.
    var users: [UserID] { connectionsByUser.sortedKeys() }

    /// Whether one of the user's sessions receives entries.
    func isReceiving(_ user: UserID) -> Bool {
        connections(of: user).contains { sessions[$0]?.isReceiving == true }
    }

    mutating func add(_ session: ClientSession, as connection: ConnectionID) {
        sessions.insert(session, as: connection)
        var connections = connectionsByUser[session.user] ?? []
        let place = connections.firstIndex { connection < $0 } ?? connections.count
        connections.insert(connection, at: place)
        connectionsByUser[session.user] = connections
    }

    mutating func remove(_ connection: ConnectionID) -> ClientSession? {
        guard let session = sessions[connection] else { return nil }
        sessions.remove(connection)
        suspended.cancel(connection)
        let left = connections(of: session.user).filter { $0 != connection }
        connectionsByUser[session.user] = left.isEmpty ? nil : left
        return session
    }
}
