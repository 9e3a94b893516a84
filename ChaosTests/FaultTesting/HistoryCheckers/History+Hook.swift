extension History {
    /// Whether the hook has got all that `HooksGetEverything` demands.
    public var hasAllHookEvents: Bool {
        var violations: [Violation] = []
        _ = HooksGetEverything.check(self, into: &violations)
        return violations.isEmpty
    }
}
