public import Base
import HTTPWire

/// The WebSocket of one user of a scene, or of a thief in the simulator's `Thefts`. It keeps the
/// frames as JSON.
public struct SceneSocket: Sendable {
    private static let mask: UInt32 = 0x5CE7_E001

    let connection: ConnectionID
    public let node: Int
    /// When `hello` was sent.
    var greeted: WorldTime?
    /// Whether the session was resumed; nil before `welcome`.
    var isResumed: Bool?
    /// When the client last sent a frame.
    var lastSent = WorldTime.start
    /// The answers to the server's pings that are still to be sent.
    public var pongs: [Bytes] = []
    private var upgrade: HTTPResponseDecoder? = HTTPResponseDecoder()
    private var decoder = WebSocketDecoder(
        role: .client, limits: WebSocketLimits(messageBytesMaximum: 1 << 20))

    public init(_ connection: ConnectionID, to node: Int) {
        (self.connection, self.node) = (connection, node)
    }

    public static var upgradeRequest: Bytes {
        let fields = WebSocketHandshake.requestFields(
            nonce: "sixteen bytes ok", subprotocol: "rookery.v1")
        let lines = fields.map { "\($0.name): \($0.value)\r\n" }.joined()
        return Bytes("GET /v1/socket HTTP/1.1\r\nHost: scene\r\n\(lines)\r\n")
    }

    public static func encode(_ frame: JSONValue) -> Bytes {
        WebSocketEncoder.text(frame.encoded(), mask: mask)
    }

    public var isUpgraded: Bool { upgrade == nil }

    /// Returns the frames that the bytes complete.
    public mutating func receive(_ bytes: Bytes) throws -> [JSONValue] {
        if upgrade != nil {
            upgrade?.append(bytes)
            guard try upgrade?.next()?.status == 101 else { return [] }
            decoder.append(upgrade?.takeRemainder() ?? Bytes())
            upgrade = nil
        } else {
            decoder.append(bytes)
        }
        var frames: [JSONValue] = []
        while let message = try decoder.next() {
            if case .text(let text) = message { frames.append(try JSONValue.parse(text)) }
            if case .ping(let payload) = message {
                pongs.append(WebSocketEncoder.pong(payload, mask: Self.mask))
            }
        }
        return frames
    }
}
