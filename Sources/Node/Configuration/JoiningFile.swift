import Base

/// The configuration file of a node that joins a running cluster.
///
/// The cluster refuses a node whose hooks or keys differ from its own, so the file is a copy of a
/// running node's file. Its `nodes` has only the new node. It gets `seeds`: the addresses of
/// running nodes through which to join. It loses `shards`, the number of message groups, because
/// the cluster has its groups already. Comments are lost.
public struct JoiningFile: Sendable {
    private static let columnsMaximum = 100

    /// The top-level keys of the copied file; nil if there is no file to copy.
    private let members: [LocatedMember]?

    /// - Parameter path: a valid configuration file to copy. Without one, the text has only `nodes`
    ///   and `seeds`.
    public init(like path: String?) throws(ConfigurationFailure) {
        members = try path.map(LocatedMember.all(inFile:))
    }

    /// Throws if this node's entry would make a configuration file invalid, as with a mistyped host
    /// or a port used twice.
    public static func check(_ node: NodeConfiguration) throws(ConfigurationFailure) {
        let text = """
            { cluster: "new", stateDirectory: ".", seeds: ["seed:1"], nodes: [\(entry(of: node))] }
            """
        _ = try ClusterConfiguration.read(Array(text.utf8), file: "", folder: "/")
    }

    /// - Parameter seeds: peer addresses, for a file that has no seeds yet. Empty for the only node
    ///   of a cluster.
    public func text(for node: NodeConfiguration, seeds: [String]) -> String {
        var kept = (members ?? []).filter { $0.key != "nodes" }
        let entry = entryInFile(of: node).map { Self.lines($0, after: "", depth: 2) }
        var lines = ["  nodes: ["] + (entry ?? ["    \(Self.entry(of: node)),"]) + ["  ],"]
        if !seeds.isEmpty, !kept.contains(where: { $0.key == "seeds" }) {
            kept.removeAll { $0.key == "shards" }
            let list = seeds.map { LocatedValue(content: .text($0), line: 0) }
            let value = LocatedValue(content: .list(list), line: 0)
            lines += Self.lines(value, after: "seeds: ", depth: 1)
        }
        let others = kept.flatMap { Self.lines($0.value, after: Self.label($0.key), depth: 1) }
        return (["{"] + lines + others + ["}\n"]).joined(separator: "\n")
    }

    /// The node's entry, if the file already has one. It is kept with all its keys, such as the
    /// data directory.
    private func entryInFile(of node: NodeConfiguration) -> LocatedValue? {
        guard case .list(let entries)? = members?.first(where: { $0.key == "nodes" })?.value.content
        else { return nil }
        return entries.first { entry in
            guard case .object(let keys) = entry.content else { return false }
            let value = { (key: String) in keys.first { $0.key == key }?.value.content }
            return value("id") == .integer(Int64(node.id.rawValue))
                && value("host") ?? .text("127.0.0.1") == .text(node.host)
        }
    }

    private static func entry(of node: NodeConfiguration) -> String {
        let roles = node.roles.map { NewCluster.quoted($0.rawValue) }.joined(separator: ", ")
        let addresses: [(String, String?)] = [
            ("id", node.id.digits), ("host", NewCluster.quoted(node.host)),
            ("zone", node.zone.isEmpty ? nil : NewCluster.quoted(node.zone)),
            ("adminHost", NewCluster.quoted(node.adminHost)),
            ("bindHost", node.bindHost.map(NewCluster.quoted)),
            ("clientURL", node.publicURL.map(NewCluster.quoted)),
            ("roles", node.roles.count == NodeRole.allCases.count ? nil : "[\(roles)]"),
        ]
        let ports: [(String, String?)] = [
            ("peerPort", "\(node.peerPort)"), ("clientPort", "\(node.clientPort)"),
            ("adminPort", "\(node.adminPort)"),
            ("coordinationPort", node.coordinationPort.map { "\($0)" }),
        ]
        let rows = [addresses, ports].map { row in
            row.compactMap { key, value in value.map { "\(key): \($0)" } }.joined(separator: ", ")
        }
        return "{ \(rows.joined(separator: ",\n      ")) }"
    }

    // MARK: JSON5

    /// One line if the value fits into it, and otherwise one for each of its parts.
    private static func lines(_ value: LocatedValue, after label: String, depth: Int) -> [String] {
        let indent = String(repeating: "  ", count: depth)
        let line = "\(indent)\(label)\(text(of: value)),"
        guard line.count > columnsMaximum else { return [line] }
        switch value.content {
        case .list(let elements):
            let inner = elements.flatMap { lines($0, after: "", depth: depth + 1) }
            return ["\(indent)\(label)["] + inner + ["\(indent)],"]
        case .object(let members):
            let inner = members.flatMap {
                lines($0.value, after: Self.label($0.key), depth: depth + 1)
            }
            return ["\(indent)\(label){"] + inner + ["\(indent)},"]
        case .null, .flag, .integer, .number, .text: return [line]
        }
    }

    private static func text(of value: LocatedValue) -> String {
        switch value.content {
        case .null: "null"
        case .flag(let flag): "\(flag)"
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        case .text(let text): NewCluster.quoted(text)
        case .list(let elements): "[\(elements.map(text).joined(separator: ", "))]"
        case .object(let members):
            "{ \(members.map { label($0.key) + text(of: $0.value) }.joined(separator: ", ")) }"
        }
    }

    private static func label(_ key: String) -> String {
        let isWord = !key.isEmpty && key.allSatisfy { $0.isASCII && $0.isLetter }
        return (isWord ? key : NewCluster.quoted(key)) + ": "
    }
}
