import Base

/// Keys that the previous release told operators to write, and that a file no longer needs. Nodes
/// accept them, so that one file serves both releases during an upgrade.
public enum RetiredKeys {
    private static let all: [(section: String, key: String, advice: String)] = [
        ("accounts", "strict", "counts only on nodes of 0.9: remove it once all nodes run 0.10"),
        ("tls", "required", "counts only until \"clusterctl upgrade finish\": remove it then"),
    ]

    /// A warning for each retired key of the file.
    public static func warnings(inFile path: String) throws(ConfigurationFailure) -> [String] {
        let sections = try LocatedMember.all(inFile: path)
        return all.compactMap { (section, key, advice) -> String? in
            guard
                case .object(let members)? = sections.first(where: { $0.key == section })?.value
                    .content,
                let member = members.first(where: { $0.key == key })
            else { return nil }
            return "\(path):\(member.line): \"\(key)\" in \"\(section)\" \(advice)"
        }
    }
}
