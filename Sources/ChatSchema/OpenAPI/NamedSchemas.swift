import Base

/// Writes schemas as JSON Schema, and collects the definitions of those that have a name.
struct NamedSchemas {
    private var known: SortedMap<String, Schema> = SortedMap()
    /// Each follows those that it refers to.
    private(set) var definitions = JSONObject()

    mutating func json(_ schema: Schema) -> JSONValue { .object(keywords(of: schema)) }

    private mutating func keywords(of schema: Schema) -> JSONObject {
        switch schema.form {
        case .keywords(let keywords): return keywords
        case .file: return ["type": "string", "format": "binary"]
        case .nothing: unreachable("only a whole body can be nothing")
        case .noted(let inner, let text):
            var noted = keywords(of: inner)
            let earlier = JSONValue.object(noted)["description"]?.string
            noted.set("description", to: .text(earlier.map { "\(text) \($0)" } ?? text))
            return noted
        case .list(let element, let count):
            var list: JSONObject = ["type": "array", "items": json(element)]
            if let count { list.set("maxItems", to: .integer(Int64(count))) }
            return list
        case .object(let name, let members):
            return reference(to: schema, named: name) { $0.object(members) }
        case .union(let name, let variants):
            return reference(to: schema, named: name) { schemas in
                ["anyOf": .array(variants.map { schemas.json($0) })]
            }
        }
    }

    private mutating func reference(
        to schema: Schema, named name: String, define: (inout NamedSchemas) -> JSONValue
    ) -> JSONObject {
        if let first = known[name] {
            invariant(first == schema, "two schemas have the name \(name)")
        } else {
            known[name] = schema
            let definition = define(&self)
            definitions.set(name, to: definition)
        }
        return ["$ref": .text("#/components/schemas/\(name)")]
    }

    private mutating func object(_ members: [Schema.Member]) -> JSONValue {
        var properties = JSONObject()
        var required: [JSONValue] = []
        for member in members {
            properties.set(member.name, to: json(member.schema))
            if member.isRequired { required.append(.text(member.name)) }
        }
        return ["type": "object", "properties": .object(properties), "required": .array(required)]
    }
}
