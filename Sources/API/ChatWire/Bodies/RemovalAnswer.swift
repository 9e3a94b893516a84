public import Base

/// The answer to `DELETE /v1/chats/{id}/messages`, which removes one user's messages and reactions
/// from a chat. That can take several calls.
public struct RemovalAnswer: Hashable, Sendable {
    /// How many messages and reactions this call has removed.
    public var removed: UInt64
    /// The value of the query parameter `before` for the next call; nil if nothing is left to
    /// remove.
    public var before: SequenceNumber?

    public init(removed: UInt64, before: SequenceNumber?) {
        self.removed = removed
        self.before = before
    }
}

extension RemovalAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("removed", removed)
        json.member("before", ifAny: before)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            removed: try fields.number("removed"), before: try fields.optionalSequence("before"))
    }
}
