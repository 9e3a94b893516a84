public import Base

/// An error that is sent to a client, in an `error` frame or as the body of an HTTP answer.
public struct ErrorReport: Error, Hashable, Sendable {
    public var code: ErrorCode
    /// True if the app's check has refused a chat message, and `message` holds the app's `reason`.
    /// A flag is smaller than a second string. That matters because the result of every send has
    /// room for an `ErrorReport`.
    private var isMessageReason = false
    /// The code that the server has sent, if only a later release knows it. `code` is then a known
    /// code with the same retry advice.
    public private(set) var unknownCode: String?
    /// For developers of clients. Programs decide by `code`.
    public var message: String
    /// The field of an `invalid_field` or `too_long`.
    public var field: String?
    /// How long to wait before the next attempt.
    public var afterMilliseconds: Int?
    /// The node for the next attempt.
    public var url: String?
    /// The cluster's time, with `client_id_early` and `client_id_expired`.
    public var time: WallTime?
    /// The stored version, with `version_conflict`.
    public var version: UInt64?

    /// Why the app's check has refused a message, in the app's words for the user.
    public var reason: String? { isMessageReason ? message : nil }

    public init(_ code: ErrorCode, _ message: String, afterMilliseconds: Int? = nil) {
        self.code = code
        self.message = message
        self.afterMilliseconds = afterMilliseconds
    }

    /// A `not_allowed` that has this text in `reason` and in `message`.
    public static func refusal(reason: String) -> ErrorReport {
        var report = ErrorReport(.notAllowed, reason)
        report.isMessageReason = true
        return report
    }

    /// An `invalid_field` with the message `field: reason`.
    public static func invalidField(_ field: String, _ reason: String) -> ErrorReport {
        var report = ErrorReport(.invalidField, "\(field): \(reason)")
        report.field = field
        return report
    }

    static func tooLarge(_ field: String, bytesCount: Int, maximum: Int) -> ErrorReport {
        var report = ErrorReport(.tooLarge, "\(field): \(bytesCount) bytes, \(maximum) at most")
        report.field = field
        return report
    }
}

extension ErrorReport: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("code", code.rawValue)
        json.member("message", message)
        json.member("retry", code.retry.rawValue)
        json.member("reason", ifAny: reason)
        json.member("field", ifAny: field)
        json.member("after_ms", ifAny: afterMilliseconds.map(Int64.init))
        json.member("url", ifAny: url)
        json.member("time", ifAny: time?.milliseconds)
        json.member("version", ifAny: version)
    }

    init(from fields: Fields) throws(ErrorReport) {
        let name = try fields.text("code")
        if let known = ErrorCode(rawValue: name) {
            code = known
        } else {
            unknownCode = name
            switch RetryAdvice(rawValue: try fields.text("retry")) {
            case .no, nil: code = .malformed
            case .same: code = .internal
            case .reconnect, .elsewhere: code = .wrongNode
            }
        }
        let reason = code == .notAllowed ? try fields.optionalText("reason") : nil
        isMessageReason = reason != nil
        if let reason { message = reason } else { message = try fields.text("message") }
        field = try fields.optionalText("field")
        afterMilliseconds = try fields.optionalCount("after_ms")
        url = try fields.optionalText("url")
        time = try fields.optionalTime("time")
        version = try fields.optionalNumber("version")
    }
}
