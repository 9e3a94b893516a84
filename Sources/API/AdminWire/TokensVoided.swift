public import Base

/// The response to `POST /admin/v1/tokens/void`. All nodes now reject every client's token that was
/// issued before that request.
public struct TokensVoided: AdminShape {
    /// The log index at which one of the membership groups has invalidated the tokens.
    public var index: LogIndex

    public init(index: LogIndex) { self.index = index }

    public func writeMembers(into json: inout JSONWriter) { json.member("index", index.rawValue) }

    public init(from value: JSONValue) throws(AdminFailure) {
        index = LogIndex(try AdminFields(value, of: "answer").number("index"))
    }
}
