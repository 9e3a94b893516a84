import Base
import SystemIO
import TestSupport
import Testing

@Suite("A socket loop", .needsOwnProcess)
struct SocketLoopTests {
    private let loop: SocketLoop
    private let anyPort: SocketAddress

    init() throws {
        loop = try SocketLoop()
        anyPort = try #require(SocketAddress(host: "127.0.0.1", port: 0))
    }

    private func events(timeout: Duration = .seconds(10)) throws -> [SocketLoop.Event] {
        var events: [SocketLoop.Event] = []
        try loop.wait(timeout: timeout) { events.append($1) }
        return events
    }

    private func accept(from listener: borrowing ListeningSocket) throws -> StreamSocket {
        var poll = try EventPoll()
        var ready: [EventPoll.Ready] = []
        try poll.add(listener, key: 1, for: .reading)
        try poll.wait(timeout: .seconds(10), into: &ready)
        guard let socket = try listener.accept() else { throw SystemCallFailure("none", code: 0) }
        return socket
    }

    /// The next bytes; nil at their end.
    private func read(_ socket: borrowing StreamSocket) throws -> Bytes? {
        var poll = try EventPoll()
        var ready: [EventPoll.Ready] = []
        try poll.add(socket, key: 1, for: .reading)
        try poll.wait(timeout: .seconds(10), into: &ready)
        let buffer = ReadBuffer()
        switch try socket.read(into: buffer) {
        case .read(let count): return buffer.bytes(count)
        case .wouldBlock: return Bytes()
        case .ended: return nil
        }
    }

    @Test("sends what it got while connecting, and reports the answer and the end")
    func exchange() throws {
        let listener = try ListeningSocket(on: anyPort)
        loop.send("hello", over: try loop.connect(to: listener.address))
        let far = try accept(from: listener)
        #expect(try events() == [.connected])
        let request = try read(far)
        #expect(request == "hello")
        var queue = SendQueue()
        queue.append("welcome")
        try queue.flush(to: far)
        #expect(try events() == [.received("welcome")])
        _ = consume far
        #expect(try events() == [.closed])
    }

    @Test("reports nothing of a connection that its user has closed")
    func closing() throws {
        let listener = try ListeningSocket(on: anyPort)
        let key = loop.open(listener.address)
        let far = try accept(from: listener)
        #expect(try events() == [.connected])
        loop.close(key)
        let rest = try read(far)
        #expect(rest == nil)
        #expect(try events(timeout: .zero).isEmpty)
    }

    /// Both ends of a connection of the loop with itself.
    private func pair(at address: SocketAddress) throws -> (dialled: UInt64, accepted: UInt64) {
        let dialled = loop.open(address)
        var connected: [UInt64] = []
        for _ in 0..<3 where connected.count < 2 {
            try loop.wait(timeout: .seconds(10)) { if $1 == .connected { connected.append($0) } }
        }
        try #require(connected.count == 2)
        return (dialled, try #require(connected.first { $0 != dialled }))
    }

    @Test("accepts connections until its listener is closed, and keeps them afterwards")
    func listening() throws {
        let address = try ListeningSocket(on: anyPort).address
        let listener = try loop.listen(on: address)
        let (dialled, accepted) = try pair(at: address)
        #expect(loop.listener(of: accepted) == listener)
        #expect(loop.listener(of: dialled) == nil)
        loop.close(listener)
        _ = loop.open(address)
        #expect(try events() == [.closed])
        loop.send("hello", over: accepted)
        #expect(try events() == [.received("hello")])
    }

    @Test("makes the sender wait while reading is suspended, and loses nothing")
    func suspension() throws {
        let address = try ListeningSocket(on: anyPort).address
        _ = try loop.listen(on: address)
        let (dialled, accepted) = try pair(at: address)
        loop.suspendReading(accepted)
        let piece = Bytes([UInt8](repeating: 7, count: 1 << 20))
        var missing = 0
        while loop.unsentBytesCount(of: dialled) == 0, missing < 1 << 30 {
            loop.send(piece, over: dialled)
            missing += piece.count
        }
        #expect(try events(timeout: .zero).isEmpty)
        #expect(loop.unsentBytesCount(of: dialled) > 0)
        loop.resumeReading(accepted)
        let end = SystemClock.instant() + .seconds(60)
        while missing > 0, SystemClock.instant() < end {
            for case .received(let bytes) in try events() { missing -= bytes.count }
        }
        #expect(missing == 0)
        #expect(loop.unsentBytesCount(of: dialled) == 0)
    }

    @Test("reports a refused connection as closed")
    func refusal() throws {
        let address = try ListeningSocket(on: anyPort).address
        _ = loop.open(address)
        #expect(try events() == [.closed])
    }
}
