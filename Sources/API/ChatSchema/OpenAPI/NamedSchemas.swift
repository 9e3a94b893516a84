import Base

/// Writes schemas as JSON Schema, and collects the definitions of those that have a name.
struct NamedSchemas {
    private var known: SortedMap<String, Schema> = SortedMap()
    /// The definitions. Each comes after the definitions that it refers to.
    private(set) var definitions = JSONObject()
    /// The names of the objects that answer calls which change something. They get the further
    /// member `ignored`, which lists the request's fields that have not taken effect.
    var answersToChanges: Set<String> = []

    mutating func json(_ schema: Schema) -> JSONValue { .object(keywords(of: schema)) }

    /// The schema as a JSON Schema object. For a named schema, that is only a `$ref`.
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
        case .object(let object):
            return reference(to: schema, named: object.name) { $0.definition(of: object) }
        case .union(let name, let variants):
            return reference(to: schema, named: name) { $0.definition(ofUnion: variants) }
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
        return ["$ref": Self.address(of: name)]
    }

    private static func address(of name: String) -> JSONValue {
        .text("#/components/schemas/\(name)")
    }

    private mutating func definition(of object: Schema.Object) -> JSONValue {
        var properties = JSONObject()
        var required: [JSONValue] = []
        for member in object.members {
            properties.set(member.name, to: json(member.schema))
            if member.isRequired { required.append(.text(member.name)) }
        }
        if answersToChanges.contains(object.name) {
            properties.set("ignored", to: json(.ignoredFields))
        }
        var definition: JSONObject = [
            "type": "object", "properties": .object(properties), "required": .array(required),
        ]
        // `Schema.merged` has made the object from several alternatives, its forms. `x-forms` keeps
        // their exact rules.
        if !object.forms.isEmpty {
            let names = object.forms.map { "`\($0.asObject.name)`" }.joined(separator: ", ")
            definition.set("description", to: .text("Has the members of one of these: \(names)."))
            definition.set("x-forms", to: .array(object.forms.map { json($0) }))
        }
        if !object.excluded.isEmpty {
            let names: JSONValue = ["enum": .array(object.excluded.map(JSONValue.text))]
            definition.set("propertyNames", to: ["not": names])
        }
        return .object(definition)
    }

    private mutating func definition(ofUnion variants: [Schema]) -> JSONValue {
        var definition: JSONObject = ["oneOf": .array(variants.map { json($0) })]
        for member in ["op", "kind"] {
            guard let mapping = Self.mapping(of: variants, by: member) else { continue }
            definition.set(
                "discriminator", to: ["propertyName": .text(member), "mapping": mapping])
        }
        return .object(definition)
    }

    /// The variant for each value of `member`; nil unless this member alone tells them apart.
    private static func mapping(of variants: [Schema], by member: String) -> JSONValue? {
        var mapping = JSONObject()
        for variant in variants {
            guard case .object(let object) = variant.form,
                let found = object.members.first(where: { $0.name == member && $0.isRequired }),
                !found.schema.words.isEmpty, found.schema.words.allSatisfy({ mapping[$0] == nil })
            else { return nil }
            for word in found.schema.words { mapping.set(word, to: address(of: object.name)) }
        }
        return .object(mapping)
    }
}
