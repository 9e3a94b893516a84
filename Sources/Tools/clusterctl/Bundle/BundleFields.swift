import AdminWire
import Base
import Configuration
import Settings

/// The allowlist for a support bundle, which is the file that `clusterctl bundle` writes for a bug
/// report. The bundle may contain numbers, Booleans, and the strings that are listed here.
///
/// A list of what to remove would miss the next field that quotes a name or a URL. Fields with free
/// text, such as error messages, are never allowed, because they can quote paths and the answers of
/// hooks and mail servers.
///
/// The keys of objects are not filtered, so the answers in a bundle must never use a name as a key.
enum BundleFields {
    /// The JSON paths of strings that may stay, such as `groups.kind`. The elements of an array
    /// have the array's path.
    typealias Texts = Set<String>

    private static let node: Texts = [
        "state", "incarnation", "cluster_id", "disk", "dropped.reason",
    ]
    private static let group: Texts = [
        "kind", "role", "replica", "members.replica", "members.standing",
    ]
    private static let health: Texts = [
        "version", "commit", "symptoms.code", "refusals", "planned.kind",
    ]

    static let problem: Texts = ["code", "severity"]
    static let event: Texts = ["event", "level", "replica"]
    static let placement: Texts = ["groups.kind"]
    static let settings: Texts = ["settings.key"]
    static let roster: Texts = [
        "nodes.state", "nodes.host", "nodes.zone", "nodes.roles", "nodes.admin", "nodes.peer",
        "nodes.coordination", "groups.kind",
    ]
    static let nodeStatus = under("node", node).union(under("groups", group))
        .union(under("health", health))
    static let clusterStatus = under("nodes", node).union(under("groups", group))
        .union(under("groups.copies", group)).union(under("diagnosis", problem))
        .union(["cluster_id", "must_not_fail.kind", "must_not_fail.name", "zones.name"])

    /// The labels of metrics whose values come from the program, and not from a file or a request.
    private static let labels: Set<Substring> = [
        "le", "code", "result", "route", "status", "home", "provider", "outcome", "group", "state",
        "change", "reason", "version", "commit", "kind",
    ]

    private static func under(_ path: String, _ texts: Texts) -> Texts {
        Set(texts.map { "\(path).\($0)" })
    }

    /// `value` without the texts that are not listed. In a list they become null, so that its
    /// length stays.
    static func filter(_ value: JSONValue, keeping texts: Texts, at path: String = "") -> JSONValue
    {
        switch value {
        case .null, .bool, .integer, .number: return value
        case .string: return texts.contains(path) ? value : .null
        case .array(let elements):
            return .array(elements.map { filter($0, keeping: texts, at: path) })
        case .object(let object):
            var kept = JSONObject()
            for member in object.members {
                guard let key = member.key.text else { continue }
                let place = path.isEmpty ? key : "\(path).\(key)"
                let inner = filter(member.value, keeping: texts, at: place)
                if !inner.isNull || member.value.isNull { kept.set(key, to: inner) }
            }
            return .object(kept)
        }
    }

    /// The samples in the text of `/metrics`. A sample with a label that is not listed loses all
    /// its labels.
    static func samples(in page: String) -> [String] {
        page.split(separator: "\n").filter { !$0.hasPrefix("#") }.compactMap { line in
            let name = line.prefix { $0 != "{" && $0 != " " }
            guard Metric.allCases.contains(where: { name.hasPrefix($0.name) }),
                let value = line.split(separator: " ").last, Double(value) != nil
            else { return nil }
            // Splitting at the quotation marks gives label names and values in alternation.
            let pieces = line.dropFirst(name.count).split(
                separator: "\"", omittingEmptySubsequences: false)
            let isListed = stride(from: 0, to: pieces.count - 1, by: 2).allSatisfy {
                labels.contains(pieces[$0].dropFirst().dropLast())
            }
            return isListed ? String(line) : "\(name) \(value)"
        }
    }

    /// The numbers, Booleans and nodes of a configuration file, with the defaults filled in.
    static func file(_ file: ClusterConfiguration) -> JSONValue {
        let settings = file.settings.node
        var json: JSONObject = [
            "shards": .integer(Int64(file.shardsCount)), "replicas": .integer(Int64(file.replicas)),
            "nodes": .array(file.nodes.map(fields)), "seeds": .integer(Int64(file.seeds.count)),
            "tls": .bool(file.tls != nil),
            "tls.required": .array(
                NodePort.allCases.filter(file.requiresTLS).map { .text($0.rawValue) }),
            "hooks": .integer(Int64(settings.hooks.count)), "mail": .bool(settings.mail != nil),
            "push": .array(settings.push.providers.map { .text($0.rawValue) }),
            "push.texts": .bool(settings.push.showsTexts),
            "accounts.issuers": .integer(Int64(settings.issuers.count)),
            "accounts.reach": .text(settings.gateway.reach.rawValue),
            "accounts.directory": .bool(settings.gateway.hasDirectory),
            "accounts.openRegistration": .bool(settings.gateway.isRegistrationOpen),
        ]
        for key in SettingTable.keys {
            json.set("\(key.section).\(key.name)", to: .integer(key.value(in: file.settings)))
        }
        return .object(json)
    }

    private static func fields(of node: NodeConfiguration) -> JSONValue {
        [
            "node": .integer(Int64(node.id.rawValue)), "zone": .text(node.zone),
            "peer": .text(node.peerAddress), "admin": .text(node.adminAddress),
            "clientPort": .integer(Int64(node.clientPort)),
            "roles": .array(node.roles.map { .text($0.rawValue) }),
        ]
    }
}
