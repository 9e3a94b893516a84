public import Base
import Configuration

extension FaultPlan {
    /// The plan as a file. Keys with their default value are left out.
    public var text: String {
        let usual = FaultPlan(name: name)
        var lines = story.isEmpty ? [] : ["story: \(JSONValue.text(story).json)"]
        for key in PlanKey.all where key.text(in: self) != key.text(in: usual) {
            lines.append("\(key.name): \(key.text(in: self))")
        }
        lines.append("smallLimitsProbability: \(smallLimitsProbability)")
        if let nemeses {
            lines.append("nemeses: " + JSONValue.array(nemeses.map { .text($0.rawValue) }).json)
        }
        if !expects.isEmpty {
            let counts: [String] = expects.sorted { $0.key < $1.key }.map { "\($0): \($1)" }
            lines.append("expects: { \(counts.joined(separator: ", ")) }")
        }
        lines.append("settings: {\n" + Self.text(of: settings, indent: "    ") + "  }")
        lines.append("steps: [\n" + steps.map { "    \($0.text),\n" }.joined() + "  ]")
        return "{\n" + lines.map { "  \($0),\n" }.joined() + "}\n"
    }

    /// Sections of a configuration file. Of two values for one key, the later one counts.
    ///
    /// - Parameter accounts: further members of that section, which are not numbers.
    public static func text(of settings: [Setting], indent: String, accounts: [String] = [])
        -> String
    {
        SettingTable.sections.compactMap { section -> String? in
            var keys = SettingTable.keys(of: section).compactMap { key in
                settings.last { $0.key.section == section && $0.key.name == key.name }
                    .map { "\(key.name): \($0.value)" }
            }
            if section == "accounts" { keys += accounts }
            return keys.isEmpty
                ? nil : "\(indent)\(section): { \(keys.joined(separator: ", ")) },\n"
        }.joined()
    }
}

extension PlanStep {
    /// The step as a plan's file has it.
    public var text: String {
        let keys: [(String, String?)] = [
            ("at", Self.seconds(atMilliseconds)), ("do", "\"\(kind)\""), ("on", on?.text),
            ("to", to?.text), ("seconds", milliseconds.map(Self.seconds)),
            ("files", files.map { JSONValue.text($0).json }), ("value", value.map { "\($0)" }),
            ("run", run.map { JSONValue.array($0.map(JSONValue.text)).json }),
        ]
        let given = keys.compactMap { key, value in value.map { "\(key): \($0)" } }
        return "{ \(given.joined(separator: ", ")) }"
    }

    /// The step in a few words, such as `pause on n2 for 3.5 s`.
    public var summary: String {
        let time = milliseconds.flatMap { $0 > 0 ? "for \(Self.seconds($0)) s" : nil }
        let words = ["\(kind)", on.map { "on \($0)" }, to.map { "to \($0)" }, time]
        return words.compactMap(\.self).joined(separator: " ")
    }

    private static func seconds(_ milliseconds: Int64) -> String {
        milliseconds.isMultiple(of: 1_000)
            ? "\(milliseconds / 1_000)" : "\(Double(milliseconds) / 1_000)"
    }
}

extension PlanStep.Target {
    fileprivate var text: String {
        guard case .nodes(let nodes) = self else { return "\"\(self)\"" }
        let numbers = nodes.map(\.digits).joined(separator: ", ")
        return nodes.count == 1 ? numbers : "[\(numbers)]"
    }
}

extension JSONValue {
    /// The value as JSON.
    public var json: String { encoded().text ?? "" }
}
