import Base
import ClientCore
import SystemIO

/// Runs many instances of the client library on real sockets, on one thread.
struct Crowd: ~Copyable {
    private let loop: SocketLoop
    private var clients: [ChatClientInstance] = []
    /// Each client's connection, as its key in the loop.
    private var keys: [UInt64?] = []
    /// The client of each key, and that client's id for the connection.
    private var owners: [UInt64: (client: Int, id: ConnectionID)] = [:]
    private var deadlines = DeadlineQueue<Int>()
    private var reports: [(client: Int, ChatClientReport)] = []

    init() throws(BenchFailure) { loop = try BenchFailure.catching(SocketLoop.init) }

    var count: Int { clients.count }

    mutating func add(_ settings: ChatClientSettings) {
        clients.append(ChatClientInstance(settings: settings, seed: SystemRandom.seed()))
        keys.append(nil)
        call(clients.count - 1) { $0.start(at: $1, into: &$2) }
    }

    mutating func send(_ text: Bytes, to chat: ChatID, by client: Int) {
        call(client) { _ = $0.send(text, to: chat, at: $1, into: &$2) }
    }

    /// Runs one iteration of the event loop, for up to 10 ms, and returns what the clients report.
    mutating func takeTurn() throws(BenchFailure) -> [(client: Int, ChatClientReport)] {
        let loop = loop
        try BenchFailure.catching { try loop.wait(timeout: .milliseconds(10)) { handle($0, $1) } }
        // Fire a limited number of timers, so that the sockets are read again soon.
        for _ in 0..<256 {
            guard let client = deadlines.popDue(atNanoseconds: SystemClock.instant().nanoseconds)
            else { break }
            call(client) { $0.timeDidAdvance(to: $1, into: &$2) }
        }
        defer { reports = [] }
        return reports
    }

    private mutating func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        guard let (client, id) = owners[key] else { return }
        switch event {
        case .connected: tell(client, .connected(id))
        case .received(let bytes): tell(client, .received(id, bytes))
        case .closed:
            disconnect(client)
            tell(client, .closed(id))
        }
    }

    private mutating func tell(_ client: Int, _ event: ChatClientEvent) {
        call(client) { $0.handle(event, at: $1, into: &$2) }
    }

    /// Runs `body` on one client, and carries out the directives that it returns.
    private mutating func call(
        _ client: Int,
        _ body: (inout ChatClientInstance, Moment, inout [ChatClientDirective]) -> Void
    ) {
        var directives: [ChatClientDirective] = []
        body(&clients[client], SystemClock.now(), &directives)
        for directive in directives {
            switch directive {
            case .connect(let id, let server): connect(id, of: client, to: server)
            case .send(let id, let bytes):
                if let key = keys[client], owners[key]?.id == id { loop.send(bytes, over: key) }
            case .close: disconnect(client)
            case .report(let report): reports.append((client, report))
            }
        }
        if let due = clients[client].nextDeadline {
            deadlines.set(client, atNanoseconds: due.nanoseconds)
        }
    }

    private mutating func connect(_ id: ConnectionID, of client: Int, to server: ServerAddress) {
        disconnect(client)
        guard let address = SocketAddress(host: server.host, port: server.port) else {
            return tell(client, .closed(id))
        }
        let key = loop.open(address)
        keys[client] = key
        owners[key] = (client, id)
    }

    private mutating func disconnect(_ client: Int) {
        guard let key = keys[client].take() else { return }
        owners[key] = nil
        loop.close(key)
    }
}
