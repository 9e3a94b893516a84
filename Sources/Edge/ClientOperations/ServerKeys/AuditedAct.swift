public import Base

/// What a call has done, for the audit log. The gateway adds who the caller is.
public struct AuditedAct: Sendable {
    /// The moderator, or the user as whom a key has acted.
    public let user: UserID
    public let action: String
    public let result: String

    public init(_ action: String, as user: UserID, result: String) {
        (self.action, self.user, self.result) = (action, user, result)
    }
}
