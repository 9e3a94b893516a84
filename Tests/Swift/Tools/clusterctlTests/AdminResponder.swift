import AdminWire
import Base
import HTTPWire
import Synchronization
import SystemIO
import Testing

/// A thread that answers requests to an admin port from a script, one connection after the other.
///
/// Unchecked, because only this thread uses the listener once it has started.
final class AdminResponder: ThreadBody, @unchecked Sendable {
    struct Reply: Sendable {
        var status = 200
        var body: Bytes
        /// Nil for a response without these headers.
        var answerer: Answerer?
        /// What the node's clock shows.
        var time: WallTime?
        /// The connection ends without the response.
        var isLost = false
    }

    private static let listenerKey: UInt64 = 0
    private static let stopKey: UInt64 = 1

    let port: UInt16
    private let listener: ListeningSocket
    private let key: TLSKey
    private let stopSignal: WakeUp
    /// The responses to each `METHOD target`, in order; the last one repeats.
    private let script: Mutex<[String: [Reply]]>
    private let received = Mutex<[HTTPRequest]>([])

    init(_ script: [String: [Reply]], key: TLSKey) throws {
        self.key = key
        let address = try #require(SocketAddress(host: "127.0.0.1", port: 0))
        listener = try ListeningSocket(on: address)
        port = listener.address.port
        stopSignal = try WakeUp()
        self.script = Mutex(script)
    }

    /// All requests received, in order, but for those with which commands find their nodes.
    var requests: [HTTPRequest] {
        let preliminary = [
            AdminRoutes.roster().request.target, AdminRoutes.health().request.target,
        ]
        return received.withLock { $0.filter { !preliminary.contains($0.target.text) } }
    }

    func stop() { stopSignal.ring() }

    func run() {
        do {
            var poll = try EventPoll()
            try poll.add(listener, key: Self.listenerKey, for: .reading)
            try poll.add(stopSignal, key: Self.stopKey, for: .reading)
            var ready: [EventPoll.Ready] = []
            while true {
                try poll.wait(timeout: nil, into: &ready)
                if ready.contains(where: { $0.key == Self.stopKey }) { return }
                while let socket = try listener.accept() { try serve(socket) }
            }
        } catch {
            Issue.record("the responder failed: \(error)")
        }
    }

    private func serve(_ socket: consuming StreamSocket) throws {
        var poll = try EventPoll(eventsMaximum: 2)
        try poll.add(socket, key: 0, for: .reading)
        var ready: [EventPoll.Ready] = []
        var decoder = HTTPRequestDecoder()
        let buffer = ReadBuffer()
        let transport = Transport(socket)
        while true {
            try poll.wait(timeout: .seconds(10), into: &ready)
            guard case .read(let count) = try transport.socket.read(into: buffer) else { return }
            let bytes = buffer.bytes(count)
            // A health probe is plain text.
            if transport.tls == nil, bytes[0] == TLSSession.firstByte {
                transport.tls = try TLSSession(accepting: key, orAs: nil)
            }
            do throws(TLSFailure) {
                decoder.append(try transport.decrypt(bytes))
            } catch {
                guard error.isWrongKey else { throw error }
                return
            }
            try transport.flush()
            guard let request = try decoder.next() else { continue }
            received.withLock { $0.append(request) }
            let reply = reply(to: "\(request.method.rawValue) \(request.target.text)")
            guard !reply.isLost else { return }
            var response = HTTPResponse(
                status: reply.status, headers: ["Connection": "close"], body: reply.body)
            if let answerer = reply.answerer {
                response.headers.append(Answerer.nodeHeader, answerer.node.digits)
                response.headers.append(Answerer.clusterIDHeader, "\(answerer.clusterID)")
            }
            if let time = reply.time { response.headers.append("Date", time.httpDate) }
            transport.append(response.encoded())
            try transport.flush()
            return
        }
    }

    private func reply(to request: String) -> Reply {
        script.withLock { script in
            guard let replies = script[request], let first = replies.first else {
                return Reply(
                    status: 404, body: "{\"code\":\"not_found\",\"message\":\"not in the script\"}")
            }
            if replies.count > 1 { script[request] = Array(replies.dropFirst()) }
            return first
        }
    }
}
