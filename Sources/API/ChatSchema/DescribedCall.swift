public import ChatTypes

/// One call of the HTTP API, with all that the OpenAPI document says about it.
public struct DescribedCall: Sendable {
    /// A path's parameter is named after the segment before it, usually in the singular: `chat`
    /// after `chats`. These are the exceptions, by that segment.
    private static let parameterNames: [String: String] = [
        "bans": "user", "blocks": "user", "friends": "user", "members": "user",
        "requests": "user", "poll": "session", "data": "key", "sessions": "login",
        "identities": "identity",
    ]

    /// As in the manual, such as `GET /v1/chats/{id}` or `GET /v1/users?name=`.
    let endpoint: String
    /// In lower case.
    let method: String
    /// With a name for each parameter, such as `/v1/chats/{chat}`.
    let path: String
    let pathParameters: [Schema.Member]
    let needsToken: Bool
    /// The right that a server key needs to make the call on behalf of a user; nil if no server key
    /// may make it.
    let right: KeyRight?
    /// What the call takes and answers.
    let contract: Contract
    /// Whether the call's answers can have the member `ignored`, which lists the fields of the
    /// request that have not taken effect.
    public var namesIgnoredFields = false

    public init(_ endpoint: String, needsToken: Bool, right: KeyRight?, _ contract: Contract) {
        let words = endpoint.split { $0 == " " || $0 == "?" }
        var segments: [String] = words[1].split { $0 == "/" }.map { String($0) }
        var parameters: [Schema.Member] = []
        for index in segments.indices where segments[index].hasPrefix("{") {
            let previous = segments[index - 1]
            let name = Self.parameterNames[previous] ?? String(previous.dropLast())
            // A thread's id is the `seq` of its first message, which is a number and not a string.
            // Chats and users can also be named by the app's own ids.
            let id: Schema =
                name == "thread" ? .thread : ["chat", "user"].contains(name) ? .reference : .id
            let schema = segments[index] == "{id}" ? id : .name
            parameters.append(Schema.Member(name: name, isRequired: true, schema: schema))
            segments[index] = "{\(name)}"
        }
        self.endpoint = endpoint
        method = words[0].lowercased()
        path = "/" + segments.joined(separator: "/")
        pathParameters = parameters
        self.needsToken = needsToken
        self.right = right
        self.contract = contract
    }
}
