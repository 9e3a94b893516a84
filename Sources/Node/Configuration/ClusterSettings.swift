public import Settings

/// All settings of a node.
public struct ClusterSettings: Sendable {
    public var node = NodeSettings()
    public var passwords = PasswordSettings()

    public init() {}

    /// Sets keys as a configuration file does.
    ///
    /// - Precondition: each value is in the range of its key.
    /// - Returns: why the values contradict each other; nil if they do not.
    public mutating func set(_ values: [(key: SettingKey, value: Int64)]) -> String? {
        for (key, value) in values { key.set(value, in: &self) }
        for section in SettingTable.sections {
            let given = Set(values.filter { $0.key.section == section }.map(\.key.name))
            guard !given.isEmpty else { continue }
            SettingRelations.adapt(section, given: given, in: &self)
            if let problem = SettingRelations.problem(section, in: self) {
                return "\"\(section)\": \(problem)"
            }
        }
        return nil
    }
}

/// How passwords are hashed.
public struct PasswordSettings: Hashable, Sendable {
    /// The cost of yescrypt. Each step doubles the time and memory of a guess, and of a log-in.
    public var hashCost = 5

    public init() {}
}
