public import Base
public import ChatWire

/// What a call has done, for the audit log. The gateway adds who the caller is.
public struct AuditedAct: Sendable {
    /// The moderator who made the call. For a server key, its bot or the user on whose behalf it
    /// acted.
    public let user: UserID
    public let action: String
    public let result: String

    public init(_ action: String, as user: UserID, result: String) {
        (self.action, self.user, self.result) = (action, user, result)
    }

    /// The result of a call that has failed, but may take effect; nil if it surely does not.
    public static func unknownResult(after report: ErrorReport) -> String? {
        guard report.isOutcomeUnknown else { return nil }
        return "unknown: " + (report.code == .timeout ? "no answer in time" : "internal error")
    }
}
