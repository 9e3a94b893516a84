import ChatClient
import Foundation
import Synchronization

/// A transport as an app would write it: plain sockets, here only to loopback.
final class TestTransport: ClientTransport {
    struct State {
        /// New connections fail.
        var isOffline = false
        /// Only the next connection fails.
        var refusesNextConnection = false
        /// The node gets the client's bytes, but its answers are lost.
        var losesAnswers = false
        /// The next answer with status 204 is lost, and its connection breaks.
        var breaksAtNoContent = false
        /// The connections that the library has not closed.
        var openCount = 0
    }

    private final class Connection: TransportConnection {
        let socket: Int32
        let transport: TestTransport

        init(_ socket: Int32, of transport: TestTransport) {
            self.socket = socket
            self.transport = transport
        }

        deinit { Glibc.close(socket) }

        func send(_ bytes: [UInt8]) {
            if Glibc.send(socket, bytes, bytes.count, Int32(MSG_NOSIGNAL)) < bytes.count {
                shutdown(socket, Int32(SHUT_RDWR))
            }
        }

        func close() {
            shutdown(socket, Int32(SHUT_RDWR))
            transport.state.withLock { $0.openCount -= 1 }
        }

        func receive(into events: TransportEvents) {
            var buffer = [UInt8](repeating: 0, count: 64 << 10)
            while case let count = read(socket, &buffer, buffer.count), count > 0 {
                let isNoContent: Bool = buffer[..<count].starts(with: "HTTP/1.1 204".utf8)
                if isNoContent, transport.state.withLock(\.breaksAtNoContent) {
                    transport.state.withLock { $0.breaksAtNoContent = false }
                    break
                }
                if !transport.state.withLock(\.losesAnswers) {
                    events.received(Array(buffer[..<count]))
                }
            }
            events.ended()
        }
    }

    let state = Mutex(State())

    func connect(
        to endpoint: TransportEndpoint, events: TransportEvents
    ) throws -> any TransportConnection {
        let isRefused: Bool = state.withLock { state in
            defer { state.refusesNextConnection = false }
            return state.isOffline || state.refusesNextConnection
        }
        guard !isRefused,
            let socket = Proxy.open(endpoint.port, with: Glibc.connect)
        else { throw POSIXError(.ECONNREFUSED) }
        state.withLock { $0.openCount += 1 }
        let connection = Connection(socket, of: self)
        events.connected()
        Thread.detachNewThread { connection.receive(into: events) }
        return connection
    }
}
