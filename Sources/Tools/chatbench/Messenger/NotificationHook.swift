import Base
import HTTPWire
import SystemIO

/// A small HTTP server on the loopback interface. The nodes use it as their webhook for push
/// notifications, and it counts the notifications that they post.
struct NotificationHook {
    /// The push provider under which the benchmark's devices register. Nodes do not know this name,
    /// so they post its notifications to the webhook, and no real push service gets a request.
    static let provider = "chatbench"

    private let loop: SocketLoop
    private var decoders: [UInt64: HTTPRequestDecoder] = [:]
    /// The number of notifications that had the user's unread count, for the badge on the app's
    /// icon.
    private(set) var badgesCount = 0

    init(port: UInt16) throws(BenchFailure) {
        loop = try BenchFailure.catching {
            let loop = try SocketLoop()
            _ = try loop.listen(on: SocketAddress(resolving: "127.0.0.1", port: port))
            return loop
        }
    }

    /// Answers the requests that have arrived, and does not wait for more.
    mutating func serve() throws(BenchFailure) {
        var events: [(key: UInt64, event: SocketLoop.Event)] = []
        try BenchFailure.catching {
            try loop.wait(timeout: .zero) { events.append(($0, $1)) }
            for (key, event) in events {
                if case .received(let bytes) = event { try receive(bytes, over: key) }
                if case .closed = event { decoders[key] = nil }
            }
        }
    }

    private mutating func receive(_ bytes: Bytes, over key: UInt64) throws {
        decoders[key, default: HTTPRequestDecoder()].append(bytes)
        while let request = try decoders[key]?.next() {
            let events = try JSONValue.parse(request.body)["events"]?.array ?? []
            badgesCount += events.count { $0["entry"] != nil && $0["unread_total"] != nil }
            loop.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", over: key)
        }
    }
}
