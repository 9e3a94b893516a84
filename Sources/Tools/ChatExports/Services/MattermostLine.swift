import Base

/// A line of Mattermost's export. A post's line contains all replies of its thread, so it can be
/// very long. A long line goes to a temporary file, from which the replies are read one at a time.
struct MattermostLine {
    /// The longest line that is parsed whole. A value and its comma take at least two bytes, so
    /// such a line cannot exceed the parser's limit on values.
    private static let parsedBytesMaximum = 2 * JSONValue.valuesMaximum
    private static let postKeys = ["post", "direct_post"]

    /// The parsed line. It lacks the replies if the line is long.
    let value: JSONValue
    private let origin: Origin
    /// The temporary file with the line; nil if the line was short enough to be parsed whole.
    private let file: DiskFile?

    /// Reads the next line. Nil at the end of the text.
    init?(from text: inout TextStream) throws(ExportFailure) {
        file = try text.nextLine(ifLongerThan: Self.parsedBytesMaximum)
        if let file {
            var json = JSONStream(try TextStream(line: file, at: text.origin))
            value = try Self.object(in: &json, entering: Self.postKeys)
            try json.expectEnd()
        } else {
            guard let whole = try text.nextObject() else { return nil }
            value = whole
        }
        origin = text.origin
    }

    func forEachReply(_ visit: (JSONValue) throws(ExportFailure) -> Void) throws(ExportFailure) {
        let kind = value.words("type") ?? ""
        guard let file else {
            for reply in value.object?[kind]?.list("replies") ?? [] { try visit(reply) }
            return
        }
        var json = JSONStream(try TextStream(line: file, at: origin))
        guard try json.enterMember(kind), try json.enterMember("replies"), try json.peek() == "["
        else { return }
        try json.enter("[")
        while let reply = try json.nextElement() { try visit(reply) }
    }

    /// Parses an object without its replies. It does the same inside the objects under `keys`.
    private static func object(
        in json: inout JSONStream, entering keys: [String]
    ) throws(ExportFailure) -> JSONValue {
        var members = JSONObject()
        try json.enter("{")
        while let key = try json.nextKey() {
            guard members.count < JSONValue.keysMaximum, members[key] == nil else {
                throw json.origin.failure("JSON: an object has a key twice, or too many keys")
            }
            if key == "replies" {
                try json.skip()
                members.set(key, to: .null)
            } else if keys.contains(key), try json.peek() == "{" {
                members.set(key, to: try object(in: &json, entering: []))
            } else {
                members.set(key, to: try json.value())
            }
        }
        return .object(members)
    }
}
