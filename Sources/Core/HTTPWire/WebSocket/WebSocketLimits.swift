/// The limits of one message. Larger messages fail with the close code 1009 (too big), before their
/// payload is read.
public struct WebSocketLimits: Hashable, Sendable {
    /// Bytes of a message, over all its fragments.
    public var messageBytesMaximum: Int
    /// Fragments of a message. Even an empty one costs time.
    public var fragmentsMaximum: Int

    public init(messageBytesMaximum: Int, fragmentsMaximum: Int = 1_024) {
        self.messageBytesMaximum = messageBytesMaximum
        self.fragmentsMaximum = fragmentsMaximum
    }
}
