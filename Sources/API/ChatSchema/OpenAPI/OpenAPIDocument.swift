public import Base
import ChatTypes
import ChatWire

/// The OpenAPI description of the HTTP calls, of the WebSocket's frames, and of the events that the
/// cluster posts to webhooks.
public struct OpenAPIDocument {
    /// The manual's section on a call: the heading above it, and its Markdown.
    public typealias Section = (topic: String, text: String)

    private static let introduction = """
        The client protocol of Rookery. The [manual](docs/protocol) has its rules and limits.

        The WebSocket at `/v1/socket`, with the subprotocol `rookery.v1`, carries the schemas \
        `ClientFrame` and `ServerFrame`. Long polling carries the same frames.

        In requests, `null` counts as absent. Later releases add fields, frames and values, \
        so pass over those that you do not know.
        """

    /// The manual's sections, by the endpoints that they describe.
    private let sections: [String: Section]
    private var paths = JSONObject()
    private var webhooks: JSONValue = .null
    private var schemas = NamedSchemas()
    /// The error responses that calls share, by name.
    private var errors = JSONObject()

    public init(_ calls: [DescribedCall], sections: [String: Section]) {
        self.sections = sections
        // The answers of these calls get the member `ignored`, which lists the fields of the
        // request that have not taken effect.
        for call in calls where call.namesIgnoredFields {
            for (_, answer) in call.contract.answers where answer != .nothing {
                schemas.answersToChanges.insert(answer.asObject.name)
            }
        }
        for call in calls {
            var item = paths[call.path]?.object ?? JSONObject()
            guard item[call.method] == nil else { continue }
            let rows = calls.filter { $0.path == call.path && $0.method == call.method }
            item.set(call.method, to: operation(rows))
            paths.set(call.path, to: .object(item))
        }
        webhooks = ["events": ["post": hookOperation()], "check": ["post": checkOperation()]]
    }

    public func encoded() -> Bytes {
        let bearer: JSONValue = [
            "type": "http", "scheme": "bearer",
            "description": "The `token` of a log-in, or a server key.",
        ]
        let info: JSONValue = [
            "title": "Rookery", "version": .text("\(Release.version)"),
            "description": .text(Self.introduction),
        ]
        let components: JSONValue = [
            "securitySchemes": ["bearer": bearer], "responses": .object(errors),
            "schemas": .object(schemas.definitions),
        ]
        let document: JSONValue = [
            "openapi": "3.1.0", "info": info,
            "security": [["bearer": []]], "paths": .object(paths),
            "webhooks": webhooks, "components": components,
        ]
        return document.encoded()
    }

    /// One OpenAPI operation.
    ///
    /// - Parameter rows: the calls with one method and path. They differ only in their query, by
    ///   which OpenAPI cannot tell operations apart.
    private mutating func operation(_ rows: [DescribedCall]) -> JSONValue {
        let (call, contract) = (rows[0], rows[0].contract)
        var operation: JSONObject = ["operationId": .text(contract.name)]
        if let section = sections[call.endpoint] {
            operation.set("tags", to: [.text(section.topic)])
            operation.set("description", to: .text(rows.count > 1 ? text(of: rows) : section.text))
        }
        if !call.needsToken {
            // `[]` says that the call takes no token, and `[:]` makes the token optional.
            operation.set("security", to: call.right == nil ? [] : [[:], ["bearer": []]])
        }
        operation.set("parameters", to: .array(parameters(of: rows)))
        if contract.body != .nothing {
            let body: JSONValue = [
                "required": .bool(!contract.isBodyOptional), "content": content(contract.body),
            ]
            operation.set("requestBody", to: body)
        }
        operation.set("responses", to: responses(of: call))
        return .object(operation)
    }

    private func text(of rows: [DescribedCall]) -> String {
        rows.reduce("The query needs one of its parameters.") { text, row in
            "\(text)\n\n`\(row.endpoint)`: \(sections[row.endpoint]?.text ?? "")"
        }
    }

    private mutating func parameters(of rows: [DescribedCall]) -> [JSONValue] {
        let call = rows[0]
        var headers = call.contract.headers
        if let right = call.right, call.needsToken {
            let explanation =
                "A server key with the right `\(right.jsonName)` calls as this user."
                + " Percent-encode an id after `ext:` yourself."
            headers += Schema.members(["On-Behalf-Of?": .reference.noting(explanation)])
        }
        return parameters(call.pathParameters, in: "path")
            + parameters(rows.flatMap { $0.contract.query }, in: "query")
            + parameters(headers, in: "header")
    }

    private mutating func parameters(_ members: [Schema.Member], in place: String) -> [JSONValue] {
        members.map { member in
            [
                "name": .text(member.name), "in": .text(place),
                "required": .bool(member.isRequired), "schema": schemas.json(member.schema),
            ]
        }
    }

    private mutating func responses(of call: DescribedCall) -> JSONValue {
        var responses = JSONObject()
        for (status, body) in call.contract.answers {
            var response: JSONObject = ["description": .text(Self.meaning(of: status))]
            if body != .nothing {
                // A file that browsers can show keeps its own media type.
                let shownTypes = body == .file ? ["image/*", "audio/*", "video/*"] : []
                response.set("content", to: content(body, alsoAs: shownTypes))
            }
            if body == .nothing, call.namesIgnoredFields {
                let header: JSONValue = [
                    "description": "The fields that have not taken effect, separated by commas.",
                    "schema": schemas.json(.text),
                ]
                response.set("headers", to: [IgnoredFields.header: header])
            }
            responses.set("\(status)", to: .object(response))
        }
        let report = content(.errorReport)
        for error in ErrorResponse.all(of: call) {
            let name = error.name
            if errors[name] == nil { errors.set(name, to: error.json(content: report)) }
            responses.set("\(error.status)", to: ["$ref": .text("#/components/responses/\(name)")])
        }
        return .object(responses)
    }

    private static func meaning(of status: Int) -> String {
        switch status {
        case 201: "Created."
        case 202: "Accepted."
        case 206: "The part that `Range` names."
        case 304: "The client has this file."
        case 416: "`Range` begins after the file's end."
        default: "Done."
        }
    }

    private mutating func content(_ body: Schema, alsoAs types: [String] = []) -> JSONValue {
        var content = JSONObject()
        for type in [body == .file ? "application/octet-stream" : "application/json"] + types {
            content.set(type, to: ["schema": schemas.json(body)])
        }
        return .object(content)
    }

    private mutating func hookOperation() -> JSONValue {
        let responses: JSONValue = [
            "2XX": ["description": "Accepts all events."],
            "410": ["description": "A notification in the request has a dead token."],
            "default": ["description": "The cluster sends the events again."],
        ]
        return [
            "operationId": "receiveEvents",
            "description": "What the cluster posts to a [hook](docs/hooks).", "security": [],
            "parameters": .array(parameters(Schema.hookHeaders, in: "header")),
            "requestBody": ["required": true, "content": content(.hookRequest)],
            "responses": responses,
        ]
    }

    private mutating func checkOperation() -> JSONValue {
        let responses: JSONValue = [
            "200": ["description": "Decides about the message.", "content": content(.checkAnswer)],
            "default": ["description": "The check has failed, and `onFailure` decides."],
        ]
        return [
            "operationId": "checkMessage",
            "description":
                "What a node asks the [check](docs/hooks#check-messages) about a new message.",
            "security": [], "parameters": .array(parameters(Schema.hookHeaders, in: "header")),
            "requestBody": ["required": true, "content": content(.checkRequest)],
            "responses": responses,
        ]
    }
}
