public import Base

/// How the request to the app's check has ended.
public enum CheckResponse: Hashable, Sendable {
    case status(Int, body: Bytes)
    /// Why no answer came within the timeout.
    case none(String)
}
