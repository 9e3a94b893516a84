import Base
import Settings
import ZooKeeperWire

extension CoordinationServiceSettings {
    /// Allows all four-letter words and the longest paths.
    static var permissive: Self {
        var settings = Self()
        settings.wordsAllowed = nil
        settings.pathBytesMaximum = 1 << 20
        return settings
    }
}

// Common steps of tests.
extension Ensemble {
    /// Connects a client with a new session and returns its index.
    mutating func connect(
        to node: Int = 0, from address: Bytes = "127.0.0.1:5000",
        timeoutMilliseconds: Int32 = 10_000,
        identities: [AccessIdentity] = []
    ) -> Int {
        let client = dial(node, from: address, identities: identities)
        handshake(ConnectRequest(timeoutMilliseconds: timeoutMilliseconds), from: client)
        settle()
        return client
    }

    /// Reconnects a client's session over a new connection.
    mutating func reconnect(
        _ old: Int, to node: Int = 0, lastZxidSeen: Zxid = .zero,
        timeoutMilliseconds: Int32 = 10_000
    ) -> Int {
        let client = dial(node)
        handshake(
            ConnectRequest(
                lastZxidSeen: lastZxidSeen, timeoutMilliseconds: timeoutMilliseconds,
                session: clients[old].session,
                password: clients[old].response?.password ?? Bytes()),
            from: client)
        settle()
        return client
    }

    /// Sends a request, settles, and returns the last reply that arrived.
    mutating func call(_ request: ZooKeeperRequest, from client: Int) throws -> Answer? {
        send(request, from: client)
        settle()
        return try clients[client].take().last?.answer
    }

    /// Returns what a client received, as text.
    mutating func received(_ client: Int) throws -> [String] {
        settle()
        return try clients[client].take().map(\.sketch)
    }

    mutating func create(
        _ path: ZnodePath, _ mode: CreateMode = .persistent, data: Bytes? = "",
        from client: Int
    ) throws -> Answer? {
        try call(.create(CreateRequest(path: path, data: data, mode: mode)), from: client)
    }

    /// Returns the reply to a four-letter word.
    mutating func ask(_ word: Bytes, node: Int = 0) -> String {
        let client = dial(node, sendsWord: true)
        deliver(word, from: client)
        settle()
        return clients[client].isClosed ? clients[client].text : "(not closed)"
    }
}
