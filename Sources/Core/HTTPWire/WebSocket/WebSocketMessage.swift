public import Base

/// A received message.
public enum WebSocketMessage: Hashable, Sendable {
    /// Valid UTF-8.
    case text(Bytes)
    case binary(Bytes)
    /// Requires a pong with the same payload.
    case ping(Bytes)
    case pong(Bytes)
    /// The last message. `code` is nil if the other side sent none.
    case close(code: UInt16?, reason: String)
}
