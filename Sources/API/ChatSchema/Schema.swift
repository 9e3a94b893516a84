public import Base

/// The JSON values that may stand in one place of a body, a frame or a query.
public struct Schema: Equatable, Sendable {
    /// The members of an object, by their names. The name of an optional member ends with `?`.
    public typealias Members = KeyValuePairs<String, Schema>

    struct Member: Equatable, Sendable {
        let name: String
        let isRequired: Bool
        let schema: Schema
        /// A node reads this member only if the request also has the member with this name.
        var companion: String?
    }

    struct Object: Equatable, Sendable {
        var name: String
        var members: [Member]
        /// For a body that can take several shapes, the object of each shape. `Schema.merged` has
        /// combined their members into `members`.
        var forms: [Schema] = []
        /// If a request has the member with this name, it is read as the alternative in `forms`
        /// that requires the member, even if it fits others too.
        var decidingMember: String?
        /// The names of members that this object must not have.
        var excluded: [String] = []
    }

    indirect enum Form: Equatable, Sendable {
        /// A simple value, described by keywords of JSON Schema such as `type` and `pattern`.
        case keywords(JSONObject)
        case list(Schema, countMaximum: Int?)
        case object(Object)
        /// Exactly one of these schemas: a `oneOf`.
        case union(name: String, [Schema])
        /// A schema with a description for people.
        case noted(Schema, String)
        case file
        case nothing
    }

    let form: Form

    /// A body that is the bytes of a file.
    public static let file = Schema(form: .file)
    /// No body.
    public static let nothing = Schema(form: .nothing)

    /// An object that also has the members of `bases`, except those that it declares again.
    public static func object(_ name: String, extending bases: Schema..., with own: Members)
        -> Schema
    {
        var all = members(own)
        for base in bases {
            all += base.asObject.members.filter { new in !all.contains { $0.name == new.name } }
        }
        return Schema(form: .object(Object(name: name, members: all)))
    }

    public static func object(_ name: String, _ members: Members) -> Schema {
        object(name, with: members)
    }

    public static func list(_ element: Schema, atMost count: Int? = nil) -> Schema {
        Schema(form: .list(element, countMaximum: count))
    }

    /// Adds a description for people.
    public func noting(_ text: String) -> Schema { Schema(form: .noted(self, text)) }

    var asObject: Object {
        guard case .object(let object) = form else { unreachable("\(form) is no object") }
        return object
    }

    static func members(_ declared: Members) -> [Member] {
        declared.map { key, schema in
            let name = String(key.prefix { $0 != "?" })
            return Member(name: name, isRequired: name == key, schema: schema)
        }
    }
}

// Schemas of simple values.
extension Schema {
    public static let anyJSON: Schema = keywords([:])
    /// Without `additionalProperties`, some generators make a type that has no members.
    static let anyObject: Schema = keywords(["type": "object", "additionalProperties": true])
    public static let flag: Schema = keywords(["type": "boolean"])
    public static let text: Schema = keywords(["type": "string"])
    public static let id: Schema = text(matching: "^[0-9]{1,20}$")
    /// A user or a chat in a request.
    public static let reference: Schema = text(matching: "^([0-9]{1,20}|ext:.+)$").noting(
        "An id. In an HTTP call of a server key also `ext:` and the app's own id.")
    public static let number: Schema = number(from: 0)
    public static let time: Schema = number.noting("Milliseconds since 1970.")
    /// The position at which a list goes on.
    public static let cursor: Schema = text.noting("Opaque. An answer gives it for the next call.")

    public static func number(from minimum: Int64, through maximum: Int64 = 1 << 53 - 1) -> Schema {
        keywords([
            "type": "integer", "format": "int64", "minimum": .integer(minimum),
            "maximum": .integer(maximum),
        ])
    }

    /// A string whose size in UTF-8 is limited. The limits of JSON Schema count Unicode scalars, so
    /// only the description can state the limit in bytes.
    public static func text(bytes: ClosedRange<Int>) -> Schema {
        text(scalars: min(bytes.lowerBound, 1)...bytes.upperBound)
            .noting("\(bytes.lowerBound) to \(bytes.upperBound) bytes of UTF-8.")
    }

    static func text(scalars: ClosedRange<Int>) -> Schema {
        keywords([
            "type": "string", "minLength": .integer(Int64(scalars.lowerBound)),
            "maxLength": .integer(Int64(scalars.upperBound)),
        ])
    }

    public static func text(matching pattern: String) -> Schema {
        keywords(["type": "string", "pattern": .text(pattern)])
    }

    /// Exactly this string.
    public static func word(_ word: String) -> Schema {
        keywords(["type": "string", "const": .text(word)])
    }

    static func choice(_ words: [String]) -> Schema {
        keywords(["type": "string", "enum": .array(words.map(JSONValue.text))])
    }

    public static func choice<Choice: JSONNamed>(_ type: Choice.Type) -> Schema {
        choice(type.allCases.map { $0.jsonName })
    }

    public static func choice<Choice: RawRepresentable<String> & CaseIterable>(_ type: Choice.Type)
        -> Schema
    {
        choice(type.allCases.map { $0.rawValue })
    }

    private static func keywords(_ keywords: JSONObject) -> Schema {
        Schema(form: .keywords(keywords))
    }
}
