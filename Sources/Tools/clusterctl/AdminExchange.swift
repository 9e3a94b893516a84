import AdminWire
import Base
import Configuration
import HTTPWire
import SystemIO

/// One request to one node, over its own connection.
///
/// connecting ──▶ open ──▶ ended
///
/// A class, because it owns a socket and is stored in an array with others.
final class AdminExchange {
    private enum Phase {
        case connecting
        case open
        case ended(Result<HTTPResponse, AdminCallFailure>)
    }

    /// The largest response body. A chat with 10,000 members takes about 0.5 MiB.
    private static let bodyBytesMaximum = 16 << 20

    let node: NodeConfiguration
    let socket: StreamSocket
    private let request: HTTPRequest
    private let address: SocketAddress
    private let tls: TLSSession?
    private var queue = SendQueue()
    private var phase = Phase.connecting
    private var decoder: HTTPResponseDecoder

    /// Starts connecting.
    init(
        _ node: NodeConfiguration, at address: SocketAddress, _ request: HTTPRequest,
        tls: TLSSession?
    ) throws(SystemCallFailure) {
        self.node = node
        self.address = address
        self.request = request
        self.tls = tls
        if let tls { tls.send(request.encoded()) } else { queue.append(request.encoded()) }
        decoder = HTTPResponseDecoder(
            limits: HTTPLimits(bodyBytesMaximum: Self.bodyBytesMaximum))
        socket = try StreamSocket.connect(to: address)
    }

    /// The readiness to poll the socket for; nil when the exchange has ended.
    var interest: EventPoll.Interest? {
        switch phase {
        case .connecting: .writing
        case .open: queue.isEmpty ? .reading : .writing
        case .ended: nil
        }
    }

    /// The result. An exchange that has not ended yet counts as timed out, and `timeout` is the
    /// time that its error message names.
    func answer(after timeout: Duration) -> NodeAnswer {
        let late = "\(address) did not answer within \(timeout)"
        switch phase {
        case .connecting, .open:
            let failure: AdminCallFailure = isUnsent ? .notReached(late) : .noAnswer(late + warning)
            return NodeAnswer(node: node, outcome: .failure(failure))
        case .ended(let outcome): return NodeAnswer(node: node, outcome: outcome)
        }
    }

    /// Whether the node cannot have received the request. TLS holds it back until the handshake has
    /// ended.
    private var isUnsent: Bool {
        if case .connecting = phase { true } else { tls?.hasUnsent == true }
    }

    /// Warns that an unanswered change may have been carried out.
    private var warning: String {
        request.method == .get ? "" : "; the change may have been made nevertheless"
    }

    /// Sends and receives as much as the socket allows.
    func advance(_ buffer: borrowing ReadBuffer) {
        do {
            if case .connecting = phase {
                try socket.finishConnecting()
                phase = .open
            }
            while case .open = phase {
                if let tls { queue.append(try tls.takeOutgoing()) }
                try queue.flush(to: socket)
                switch try socket.read(into: buffer) {
                case .read(let count):
                    let bytes = buffer.bytes(count)
                    decode(try tls?.receive(bytes) ?? bytes, isLast: false)
                case .wouldBlock: return
                case .ended: decode(Bytes(), isLast: true)
                }
            }
        } catch let failure as SystemCallFailure {
            fail("\(failure.call) \(address): \(failure.reason)")
        } catch let failure as TLSFailure where failure.isWrongKey {
            let refusal = AdminError(code: "unauthenticated", message: "\(failure)")
            phase = .ended(.failure(.refused(status: 401, refusal)))
        } catch {
            fail("\(address): \(error)")
        }
    }

    private func decode(_ bytes: Bytes, isLast: Bool) {
        do throws(HTTPFailure) {
            decoder.append(bytes)
            if let response = try decoder.next() {
                phase = .ended(.success(response))
            } else if isLast {
                guard let response = try decoder.finish() else {
                    return fail("\(address) closed the connection without a response")
                }
                phase = .ended(.success(response))
            }
        } catch {
            phase = .ended(.failure(.unreadable("\(address) sent no valid HTTP: \(error)")))
        }
    }

    private func fail(_ reason: String) {
        if case .connecting = phase {
            phase = .ended(.failure(.notReached("\(reason). Is the node running?")))
        } else if isUnsent {
            let advice =
                "Is this a node's admin port? If the node runs 0.9, use the clusterctl of 0.9 until"
                + " all nodes run \(Release.version)"
            phase = .ended(.failure(.notReached("\(reason). \(advice)")))
        } else {
            phase = .ended(.failure(.noAnswer(reason + warning)))
        }
    }
}

extension SystemCallFailure {
    /// The reason alone, without the system call and its subject.
    fileprivate var reason: String {
        let text = description
        guard let colon = text.lastIndex(of: ":") else { return text }
        return String(text[text.index(after: colon)...].drop { $0 == " " })
    }
}
