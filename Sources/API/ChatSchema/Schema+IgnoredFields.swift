public import Base
public import ChatWire

// Compares a request's body with its schema, to find the fields that its call does not read.
extension Schema {
    static let ignoredFields: Schema = list(text).noting(
        "In the answer to a change: the fields of the request that have not taken effect.")

    /// This object, with the rule that a node reads the members `names` only if the request also
    /// has the member `companion`.
    public func reading(_ names: String..., onlyWith companion: String) -> Schema {
        var object = asObject
        for index in object.members.indices where names.contains(object.members[index].name) {
            object.members[index].companion = companion
        }
        return Schema(form: .object(object))
    }

    /// Adds to `found` the fields in `value` that this schema does not list, or that lack the
    /// member which they need.
    ///
    /// - Parameter path: where `value` is in the body, such as `status.`.
    fileprivate func findUnread(in value: JSONValue, path: String, into found: inout IgnoredFields)
    {
        switch form {
        case .keywords, .union, .file: break
        case .noted(let inner, _): inner.findUnread(in: value, path: path, into: &found)
        case .list(let element, _):
            for one in value.array ?? [] { element.findUnread(in: one, path: path, into: &found) }
        case .nothing: Schema.emptyAnswer.findUnread(in: value, path: path, into: &found)
        case .object(let object):
            guard let given = value.object else { return }
            let members = object.form(of: given).members
            for field in given.members where !field.value.isNull {
                guard let member = members.first(where: { field.key.spells($0.name) }),
                    member.companion.map({ given.value(of: $0) != nil }) != false
                else {
                    found.add(field.key, below: path)
                    continue
                }
                guard field.value.object != nil || field.value.array != nil else { continue }
                member.schema.findUnread(
                    in: field.value, path: path + member.name + ".", into: &found)
            }
        }
    }
}

extension Contract {
    /// The fields of a body that the call does not read. A null counts as absent.
    public func unreadFields(in value: JSONValue) -> IgnoredFields {
        var found = IgnoredFields()
        body.findUnread(in: value, path: "", into: &found)
        return found
    }
}

extension Schema.Object {
    /// An object can be merged from several alternatives, its `forms`. Returns the one as which a
    /// node reads the request `given`: the one with `decidingMember` if the request has that
    /// member, and otherwise the first that fits. Without such an alternative, it returns the
    /// object itself.
    fileprivate func form(of given: JSONObject) -> Schema.Object {
        let all = forms.lazy.map(\.asObject)
        if let name = decidingMember, given.value(of: name) != nil {
            return all.first { $0.members.contains { $0.name == name } } ?? self
        }
        return all.first { $0.fits(given) } ?? self
    }

    /// Whether `given` has all required members, and one of the allowed strings in each that lists
    /// them.
    private func fits(_ given: JSONObject) -> Bool {
        members.allSatisfy { member in
            guard member.isRequired else { return true }
            guard let value = given.value(of: member.name) else { return false }
            let words = member.schema.words
            return words.isEmpty || words.contains { value.bytes?.spells($0) == true }
        }
    }
}

extension JSONObject {
    fileprivate func value(of name: String) -> JSONValue? {
        members.first { $0.key.spells(name) && !$0.value.isNull }?.value
    }
}

extension Bytes {
    /// Whether these bytes are the UTF-8 of `text`. It does not allocate, because it runs for each
    /// message that a server key sends.
    fileprivate func spells(_ text: String) -> Bool {
        count == text.utf8.count && withUnsafeBytes { $0.elementsEqual(text.utf8) }
    }
}
