/// Why a frame or a body cannot be read.
public enum FrameFailure: Error, Hashable, Sendable {
    /// It is not a JSON object. A WebSocket is closed with 4002; HTTP answers `malformed`.
    case notJSON
    /// It is JSON, but not valid. The answer is this error, with the frame's id if it has one.
    case invalid(ErrorReport, id: FrameID?)

    /// The error to send.
    public var report: ErrorReport {
        switch self {
        case .notJSON: ErrorReport(.malformed, "must be a JSON object")
        case .invalid(let report, id: _): report
        }
    }
}
