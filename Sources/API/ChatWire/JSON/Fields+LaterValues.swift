import Base

extension Fields {
    /// Returns these fields with the member `name` set to null, which counts as absent, if its
    /// value is no case of `type`. Clients read answers in this way, because a later release may
    /// add cases. Servers do not use this: they refuse an unknown value in a request.
    func ignoringUnknown<Choice: JSONNamed>(_ type: Choice.Type, in name: StaticString) -> Fields {
        guard let text = optional(name)?.string, Choice(jsonName: text) == nil else { return self }
        var known = object
        known.set("\(name)", to: .null)
        return Fields(known)
    }
}
