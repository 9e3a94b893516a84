public import ChatWire

/// What a call of the HTTP API takes and answers. The OpenAPI document is made from these
/// descriptions.
public struct Contract: Sendable {
    /// The `operationId` in the OpenAPI document. Calls that differ only in their query share it.
    let name: String
    let query: [Schema.Member]
    let headers: [Schema.Member]
    public let body: Schema
    let isBodyOptional: Bool
    /// The bodies of successful answers, by their status.
    let answers: KeyValuePairs<Int, Schema>
    /// The errors besides those that every call has (see `ErrorResponse`).
    let errors: [ErrorCode]

    public init(
        _ name: String, query: Schema.Members = [:], headers: Schema.Members = [:],
        body: Schema = .nothing, isBodyOptional: Bool = false,
        answers: KeyValuePairs<Int, Schema>, errors: [ErrorCode] = []
    ) {
        self.name = name
        self.query = Schema.members(query)
        self.headers = Schema.members(headers)
        self.body = body
        self.isBodyOptional = isBodyOptional
        self.answers = answers
        self.errors = errors
    }
}
