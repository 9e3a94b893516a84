import ClusterNode
import Testing
import Base
import ZooKeeperWire

/// A client of the coordination service on one connection.
struct CoordinationClient {
    let socket: Socket
    var decoder = ZooKeeperReplyDecoder()
    /// Requests without a reply, by xid.
    var asked: [Int32: OperationCode] = [:]
    var lastXid: Int32 = 0
    var session: ConnectResponse?
    var takenBytes = 0
    /// Events and replies in the order in which they arrived.
    var received: [Received] = []

    enum Received: Hashable {
        case event(WatchEvent)
        case reply(Int32, ZooKeeperError?, ReplyBody?)
    }

    mutating func receive(_ bytes: Bytes) throws {
        decoder.append(bytes)
        while let output = try decoder.next() {
            switch output {
            case .connected(let response): session = response
            case .event(let event, _): received.append(.event(event))
            case .reply(let reply):
                let xid = reply.header.xid.rawValue
                let removed = asked.removeValue(forKey: xid)
                let operation = try #require(removed)
                let body =
                    reply.header.error == nil ? try reply.body(answering: operation) : nil
                received.append(.reply(xid, reply.header.error, body))
            }
        }
    }
}

extension Cluster {
    /// A session's first connection, or another one.
    mutating func coordinationClient(
        at node: Int, resuming old: ConnectResponse? = nil, timeout: Int32 = 4_000
    ) throws -> CoordinationClient {
        var client = beginSession(at: node, resuming: old, timeout: timeout)
        try wait(for: &client) { $0.session != nil }
        return client
    }

    /// Sends the handshake without waiting for its answer.
    mutating func beginSession(
        at node: Int, resuming old: ConnectResponse?, timeout: Int32
    ) -> CoordinationClient {
        let socket = Socket(node: node, connection: nextConnection())
        tell(node, .coordinationClientConnected(socket.connection, address: "127.0.0.1:40000"))
        var writer = ByteWriter(reserving: 64)
        writer.write(
            connect: ConnectRequest(
                timeoutMilliseconds: timeout, session: old?.session ?? .none,
                password: old?.password ?? ConnectResponse.noPassword))
        send(writer.take(), on: socket)
        return CoordinationClient(socket: socket)
    }

    @discardableResult
    mutating func ask(_ request: ZooKeeperRequest, of client: inout CoordinationClient)
        -> Int32
    {
        client.lastXid += 1
        client.asked[client.lastXid] = request.operation
        var writer = ByteWriter(reserving: 64)
        writer.write(request: RequestFrame(request, xid: Xid(client.lastXid)))
        send(writer.take(), on: client.socket)
        return client.lastXid
    }

    /// Asks and waits for the answer.
    mutating func reply(
        to request: ZooKeeperRequest, for client: inout CoordinationClient
    ) throws -> CoordinationClient.Received {
        let xid = ask(request, of: &client)
        try wait(for: &client) { $0.asked[xid] == nil }
        return try #require(client.received.last)
    }

    /// Lets time pass until `condition` holds for what the client has received.
    mutating func wait(
        for client: inout CoordinationClient, atMost limit: Duration = .seconds(10),
        until condition: (CoordinationClient) -> Bool
    ) throws {
        var updated = client
        var failure: (any Error)?
        let isDone = run(atMost: limit) { cluster in
            do {
                let bytes = cluster.sent[updated.socket.connection] ?? Bytes()
                try updated.receive(bytes.suffix(from: updated.takenBytes))
                updated.takenBytes = bytes.count
            } catch {
                failure = error
                return true
            }
            return condition(updated)
        }
        if let failure { throw failure }
        client = updated
        #expect(isDone, "\(client.received)")
    }
}
