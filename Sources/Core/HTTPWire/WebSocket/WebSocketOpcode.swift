/// The type of a frame (RFC 6455 §5.2).
public enum WebSocketOpcode: UInt8, Sendable {
    case continuation = 0x0
    case text = 0x1
    case binary = 0x2
    case close = 0x8
    case ping = 0x9
    case pong = 0xA

    /// Whether the frame is a complete message of its own, even between the fragments of another
    /// one.
    public var isControl: Bool { rawValue >= 0x8 }
}
