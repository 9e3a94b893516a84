public import ChatTypes

/// One HTTP call as the OpenAPI document needs it: a row of the gateway's table of operations.
public struct DescribedCall: Sendable {
    /// The name of a path's parameter, by the segment before it. Usually it is that segment's
    /// singular, such as `chat` after `chats`. These are the exceptions.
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
    /// What a server key needs for the call on behalf of a user; nil if none may make it.
    let right: KeyRight?
    let contract: Contract
    /// Whether its answers can have `ignored`.
    public var namesIgnoredFields = false

    public init(_ endpoint: String, needsToken: Bool, right: KeyRight?, _ contract: Contract) {
        let words = endpoint.split { $0 == " " || $0 == "?" }
        var segments: [String] = words[1].split { $0 == "/" }.map { String($0) }
        var parameters: [Schema.Member] = []
        for index in segments.indices where segments[index].hasPrefix("{") {
            let previous = segments[index - 1]
            let name = Self.parameterNames[previous] ?? String(previous.dropLast())
            // A thread is named by a `seq`, which is a number in all answers.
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
