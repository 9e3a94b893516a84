/// Why received bytes are not valid or not supported HTTP. The framing is lost: answer with
/// `status` if possible, then close the connection.
public enum HTTPFailure: Error, Hashable, Sendable {
    /// Violates the grammar, or could be interpreted differently by another parser.
    case malformed(String)
    /// The request line is longer than `HTTPLimits.lineBytesMaximum`.
    case targetTooLong
    /// A field, the number of fields or the whole head exceeds its limit.
    case headTooLarge
    /// The body is longer than `HTTPLimits.bodyBytesMaximum`. Reported before the body is read.
    case bodyTooLarge
    /// A method that this server does not support, or a transfer coding other than `chunked`.
    case unsupported(String)
    /// An `Expect` other than `100-continue`.
    case unsupportedExpectation
    /// A version other than 1.0 and 1.1.
    case unsupportedVersion

    /// The status of the response that a server sends before it closes the connection.
    public var status: Int {
        switch self {
        case .malformed: 400
        case .targetTooLong: 414
        case .headTooLarge: 431
        case .bodyTooLarge: 413
        case .unsupported: 501
        case .unsupportedExpectation: 417
        case .unsupportedVersion: 505
        }
    }
}
