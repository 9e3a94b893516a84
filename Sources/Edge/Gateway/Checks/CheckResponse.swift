public import Base

/// How the request to the app's check has ended.
public enum CheckResponse: Hashable, Sendable {
    case status(Int, body: Bytes)
    /// No answer came within the timeout, for this reason.
    case none(String)
}
