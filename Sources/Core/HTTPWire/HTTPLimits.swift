/// The limits of one HTTP request or response. Each comment names the `HTTPFailure` with which a
/// larger one is refused.
public struct HTTPLimits: Hashable, Sendable {
    /// Bytes of one line without its end: `headTooLarge`, or `targetTooLong` for the first line.
    public var lineBytesMaximum = 8 << 10
    /// Fields of a head, and the same number of trailers: `headTooLarge`.
    public var fieldsMaximum = 100
    /// Bytes of all lines of a head, and the same number for trailers: `headTooLarge`.
    public var headBytesMaximum = 32 << 10
    /// Bytes of a body without its transfer coding: `bodyTooLarge`.
    public var bodyBytesMaximum: Int

    public init(bodyBytesMaximum: Int = 2 << 20) {
        self.bodyBytesMaximum = bodyBytesMaximum
    }
}
