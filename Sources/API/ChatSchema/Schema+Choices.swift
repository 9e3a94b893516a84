import Base

// Schemas of values that have one of several forms. Code generators for OpenAPI handle `anyOf`
// badly, so such a choice is written either as a `oneOf` (`union`) or as one object (`merged`). A
// member is a field of a JSON object.
extension Schema {
    /// A `oneOf`, for frames and events. No value may fit two variants, so each needs its own `op`
    /// or `kind`, or must exclude a member that the other one requires.
    static func union(_ name: String, _ variants: [Schema]) -> Schema {
        Schema(form: .union(name: name, variants))
    }

    /// One object with the members of all `forms`, because not every client generator can handle a
    /// choice of objects. It requires only what all forms require.
    ///
    /// A member that is in several forms must be a choice of fixed strings, or have the same schema
    /// and description in each. Otherwise a node stops at its start, and names the member.
    ///
    /// A request is read as the first form that it fits. But if it has the member that `decidedBy`
    /// names, it is read as the form that requires this member.
    static func merged(_ name: String, decidedBy deciding: String? = nil, _ forms: [Schema])
        -> Schema
    {
        let all = forms.flatMap { $0.asObject.members }
        var members: [Member] = []
        for member in all where !members.contains(where: { $0.name == member.name }) {
            let namesakes = all.filter { $0.name == member.name }
            members.append(
                Member(
                    name: member.name,
                    isRequired: namesakes.count(where: \.isRequired) == forms.count,
                    schema: commonSchema(of: namesakes, in: name)))
        }
        return Schema(
            form: .object(
                Object(name: name, members: members, forms: forms, decidingMember: deciding)))
    }

    /// This object, forbidding those of `names` that are not its own members.
    func excluding(_ names: [String]) -> Schema {
        var object = asObject
        object.excluded = names.filter { name in !object.members.contains { $0.name == name } }
        return Schema(form: .object(object))
    }

    /// The strings that this schema allows; empty unless it lists them.
    var words: [String] {
        switch form {
        case .keywords(let keywords):
            let listed = keywords["const"].map { [$0] } ?? keywords["enum"]?.array ?? []
            return listed.compactMap { $0.string }
        case .noted(let inner, _): return inner.words
        case .list, .object, .union, .file, .nothing: return []
        }
    }

    /// The one schema for the members that have the same name in several forms of the object
    /// `name`.
    private static func commonSchema(of namesakes: [Member], in name: String) -> Schema {
        let first = namesakes[0]
        if namesakes.allSatisfy({ $0.schema == first.schema }) { return first.schema }
        invariant(
            namesakes.allSatisfy { !$0.schema.words.isEmpty },
            "the forms of \(name) have different schemas for \(first.name)")
        return choice(namesakes.flatMap { $0.schema.words })
    }
}
