import Base

extension Fields {
    /// These fields without `name`, if only a later release knows its value. Clients read answers
    /// in this way. Servers refuse such a value in a request.
    func ignoringUnknown<Choice: JSONNamed>(_ type: Choice.Type, in name: StaticString) -> Fields {
        guard let text = optional(name)?.string, Choice(jsonName: text) == nil else { return self }
        var known = object
        known.set("\(name)", to: .null)
        return Fields(known)
    }
}
