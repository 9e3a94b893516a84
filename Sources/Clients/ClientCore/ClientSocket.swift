import Base
import ChatWire
import HTTPWire

/// The other side violated HTTP or WebSocket.
enum ClientSocketFailure: Error, Hashable, Sendable {
    case http(HTTPFailure)
    case webSocket(WebSocketFailure)
}

/// A client's WebSocket: requests the upgrade, then reads and writes messages.
struct ClientSocket: Sendable {
    enum Event: Sendable {
        case upgraded
        /// The server answered the upgrade with another status.
        case refused(status: Int, ErrorReport?)
        case text(Bytes)
        /// The last event.
        case closed(code: UInt16)
    }

    private enum State: Sendable {
        case upgrading(HTTPResponseDecoder)
        case open(WebSocketDecoder)
        case ended
    }

    /// The upgrade request.
    let request: Bytes
    private let nonce: Bytes
    private var state: State

    private static let subprotocol = "rookery.v1"
    /// Enough for a page of entries in which every character is escaped.
    private static let messageBytesMaximum = 8 << 20
    /// Stands for a close frame without a code (RFC 6455 §7.1.5).
    private static let noCode: UInt16 = 1005

    init(to address: ServerAddress, random: inout SeededRandom) {
        var nonce = ByteWriter(reserving: 16)
        nonce.write(random.next())
        nonce.write(random.next())
        self.nonce = nonce.take()
        var headers = HTTPHeaders()
        for field in WebSocketHandshake.requestFields(
            nonce: self.nonce, subprotocol: Self.subprotocol)
        {
            headers.append(field.name, field.value)
        }
        request = Self.request(to: address, headers)
        state = .upgrading(HTTPResponseDecoder())
    }

    private static func request(to address: ServerAddress, _ headers: HTTPHeaders) -> Bytes {
        do throws(HTTPFailure) {
            let target = try address.target(APIRoute.socket.target)
            let host = address.description
            return HTTPRequest(method: .get, target: target, host: host, headers: headers).encoded()
        } catch {
            unreachable("invalid request target: \(error)")
        }
    }

    mutating func append(_ bytes: Bytes) {
        switch state {
        case .upgrading(var decoder):
            decoder.append(bytes)
            state = .upgrading(decoder)
        case .open(var decoder):
            // Drop the state's reference to the decoder, so that its buffer is not copied on write.
            state = .ended
            decoder.append(bytes)
            state = .open(decoder)
        case .ended: break
        }
    }

    /// The next event; nil until more bytes arrive. It writes the answers to pings into `output`.
    mutating func next(
        into output: inout ByteWriter, random: inout SeededRandom
    ) throws(ClientSocketFailure) -> Event? {
        switch state {
        case .upgrading(var decoder):
            let event = try upgrade(&decoder)
            if event == nil { state = .upgrading(decoder) }
            return event
        case .open(var decoder):
            state = .ended
            let event = try read(&decoder, into: &output, random: &random)
            if case .closed? = event { return event }
            state = .open(decoder)
            return event
        case .ended: return nil
        }
    }

    /// Appends a text message. Source: RFC 6455 §5.3 — clients mask their frames.
    func write(_ text: Bytes, random: inout SeededRandom, into output: inout ByteWriter) {
        output.writeRaw(WebSocketEncoder.text(text, mask: Self.mask(&random)))
    }

    /// Appends a close frame if the WebSocket is open.
    func writeClose(random: inout SeededRandom, into output: inout ByteWriter) {
        guard case .open = state else { return }
        output.writeRaw(WebSocketEncoder.close(code: 1000, mask: Self.mask(&random)))
    }

    private mutating func upgrade(
        _ decoder: inout HTTPResponseDecoder
    ) throws(ClientSocketFailure) -> Event? {
        do throws(HTTPFailure) {
            guard let response = try decoder.next() else { return nil }
            let isOpened = WebSocketHandshake.isOpened(
                byStatus: response.status, nonce: nonce, subprotocol: Self.subprotocol,
                values: response.headers.values(of:))
            guard isOpened else {
                state = .ended
                return .refused(status: response.status, Self.report(in: response.body))
            }
        } catch {
            throw .http(error)
        }
        var messages = WebSocketDecoder(
            role: .client, limits: WebSocketLimits(messageBytesMaximum: Self.messageBytesMaximum))
        messages.append(decoder.takeRemainder())
        state = .open(messages)
        return .upgraded
    }

    private static func report(in body: Bytes) -> ErrorReport? {
        do throws(FrameFailure) {
            return try ErrorReport(decoding: body)
        } catch {
            return nil
        }
    }

    private func read(
        _ decoder: inout WebSocketDecoder, into output: inout ByteWriter,
        random: inout SeededRandom
    ) throws(ClientSocketFailure) -> Event? {
        do throws(WebSocketFailure) {
            while let message = try decoder.next() {
                switch message {
                case .text(let text): return .text(text)
                case .ping(let payload):
                    output.writeRaw(WebSocketEncoder.pong(payload, mask: Self.mask(&random)))
                case .close(let code, _): return .closed(code: code ?? Self.noCode)
                case .binary, .pong: continue
                }
            }
            return nil
        } catch {
            throw .webSocket(error)
        }
    }

    private static func mask(_ random: inout SeededRandom) -> UInt32 {
        UInt32(truncatingIfNeeded: random.next())
    }
}
