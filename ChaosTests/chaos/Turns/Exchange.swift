import Base
import HTTPWire
import SystemIO

/// One HTTP request on a connection of its own. The event loop drives it in the background, and its
/// connection closes when this object is released.
final class Exchange: SocketOwner {
    private let sockets: Sockets
    private var key: UInt64 = 0
    private var decoder = HTTPResponseDecoder()
    private let deadline: Instant
    private var hasEnded = false
    /// Nil if the connection broke, or the answer was malformed or has not come yet.
    private(set) var response: HTTPResponse?

    init(_ request: NodeRequest, within timeout: Duration, _ sockets: Sockets) {
        self.sockets = sockets
        deadline = SystemClock.instant() + timeout
        key = sockets.open(request.address, for: self)
        sockets.send(request.bytes, over: key)
    }

    deinit { sockets.close(key) }

    /// Whether the request has ended, or has timed out.
    var isOver: Bool { hasEnded || SystemClock.instant() >= deadline }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        switch event {
        case .connected: return
        case .received(let bytes):
            decoder.append(bytes)
            do throws(HTTPFailure) {
                response = try decoder.next()
                if response == nil { return }
            } catch {
                response = nil
            }
        case .closed: break
        }
        hasEnded = true
        sockets.close(key)
    }
}
