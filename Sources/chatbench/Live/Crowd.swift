import Base
import ClientCore
import SystemIO

/// Many clients of the client library on real sockets, on one thread.
struct Crowd: ~Copyable {
    private final class Link {
        let id: ConnectionID
        let socket: StreamSocket
        var isConnected = false

        init(_ id: ConnectionID, to server: SocketAddress) throws(SystemCallFailure) {
            self.id = id
            socket = try StreamSocket.connect(to: server)
        }
    }

    private var clients: [ChatClientInstance] = []
    private var links: [Link?] = []
    private var deadlines = DeadlineQueue<Int>()
    private var poll: EventPoll
    private let buffer = ReadBuffer()
    private var reports: [(client: Int, ChatClientReport)] = []

    init() throws(BenchFailure) { poll = try EventPoll.made() }

    var count: Int { clients.count }

    mutating func add(_ settings: ChatClientSettings) {
        clients.append(ChatClientInstance(settings: settings, seed: SystemRandom.seed()))
        links.append(nil)
        call(clients.count - 1) { $0.start(at: $1, into: &$2) }
    }

    mutating func send(_ text: Bytes, to chat: ChatID, by client: Int) {
        call(client) { _ = $0.send(text, to: chat, at: $1, into: &$2) }
    }

    /// Handles what happens within some milliseconds, and returns what the clients report.
    mutating func takeTurn() throws(BenchFailure) -> [(client: Int, ChatClientReport)] {
        var ready: [EventPoll.Ready] = []
        do throws(SystemCallFailure) {
            try poll.wait(timeout: .milliseconds(10), into: &ready)
        } catch {
            throw .unreachable(error.description)
        }
        for item in ready { handle(Int(item.key)) }
        for _ in 0..<256 {
            guard let client = deadlines.popDue(atNanoseconds: SystemClock.instant().nanoseconds)
            else { break }
            call(client) { $0.timeDidAdvance(to: $1, into: &$2) }
        }
        defer { reports = [] }
        return reports
    }

    private mutating func handle(_ client: Int) {
        guard let link = links[client] else { return }
        do throws(SystemCallFailure) {
            guard link.isConnected else {
                try link.socket.finishConnecting()
                try poll.change(link.socket, key: UInt64(client), to: .reading)
                link.isConnected = true
                return tell(client, .connected(link.id))
            }
            switch try link.socket.read(into: buffer) {
            case .read(let count): tell(client, .received(link.id, buffer.bytes(count)))
            case .ended: lose(link.id, of: client)
            case .wouldBlock: break
            }
        } catch {
            lose(link.id, of: client)
        }
    }

    private mutating func lose(_ connection: ConnectionID, of client: Int) {
        links[client] = nil
        tell(client, .closed(connection))
    }

    private mutating func tell(_ client: Int, _ event: ChatClientEvent) {
        call(client) { $0.handle(event, at: $1, into: &$2) }
    }

    private mutating func call(
        _ client: Int,
        _ body: (inout ChatClientInstance, Moment, inout [ChatClientDirective]) -> Void
    ) {
        var directives: [ChatClientDirective] = []
        body(&clients[client], SystemClock.now(), &directives)
        for directive in directives {
            switch directive {
            case .connect(let id, let server): connect(id, of: client, to: server)
            case .send(let id, let bytes): write(bytes, over: id, of: client)
            case .close: links[client] = nil
            case .report(let report): reports.append((client, report))
            }
        }
        if let due = clients[client].nextDeadline {
            deadlines.set(client, atNanoseconds: due.nanoseconds)
        }
    }

    private mutating func connect(_ id: ConnectionID, of client: Int, to server: ServerAddress) {
        guard let address = SocketAddress(host: server.host, port: server.port) else {
            return lose(id, of: client)
        }
        do throws(SystemCallFailure) {
            let link = try Link(id, to: address)
            try poll.add(link.socket, key: UInt64(client), for: [.reading, .writing])
            links[client] = link
        } catch {
            lose(id, of: client)
        }
    }

    /// These clients send little, so a socket that does not take all of it counts as lost.
    private mutating func write(_ bytes: Bytes, over id: ConnectionID, of client: Int) {
        guard let link = links[client], link.id == id else { return }
        var queue = SendQueue()
        queue.append(bytes)
        do throws(SystemCallFailure) {
            _ = try queue.flush(to: link.socket)
            if !queue.isEmpty { lose(id, of: client) }
        } catch {
            lose(id, of: client)
        }
    }
}
