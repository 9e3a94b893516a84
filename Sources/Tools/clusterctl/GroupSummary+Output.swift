import AdminWire
import Base

/// Prints what the nodes report about replica groups, as a table or as JSON.
extension GroupSummary {
    /// The most lagging replicas that are named. Every node has a replica of the coordination
    /// group, so its list could be very long.
    private static let laggingNamesMaximum = 3

    func write(into json: inout JSONWriter) {
        json.beginObject()
        json.member("group", UInt64(group.rawValue))
        json.member("kind", kind.rawValue)
        json.member(partitions: partitions)
        if let accounts { json.member("accounts", accounts) }
        if hasEnded { json.member("ended", true) }
        json.key("leader")
        if let leader { json.value(UInt64(leader.rawValue)) } else { json.null() }
        json.member("term", term.rawValue)
        json.member("commit", commit.rawValue)
        json.member("applied", applied.rawValue)
        json.key("members")
        json.beginArray()
        for member in members { member.write(into: &json) }
        json.endArray()
        json.member("joint", isJoint)
        json.key("preferred")
        if let preferred { json.value(UInt64(preferred.rawValue)) } else { json.null() }
        json.key("waits_for")
        json.beginArray()
        for node in waitsFor { json.value(UInt64(node.rawValue)) }
        json.endArray()
        json.key("copies")
        json.beginArray()
        for replica in replicas { replica.write(into: &json) }
        json.endArray()
        json.endObject()
    }

    static func write(_ summaries: [GroupSummary], into json: inout JSONWriter) {
        json.beginArray()
        for summary in summaries { summary.write(into: &json) }
        json.endArray()
    }

    static let columns: [Table.Column] = [
        .group,
        .kind,
        .leader,
        .term,
        .commit,
        .init("VOTERS", means: "the replicas that vote; \"old -> new\" while they change"),
        .init("LEARNERS", means: "the replicas that get the log but do not vote"),
        .init("REPLICAS", means: "the nodes that have answered with a replica"),
        .init(
            "LAG",
            means: "0, or each replica that is behind (in log entries) or does not answer"),
        .init(
            "PARTITIONS",
            means: "which of the 1,024 hash slots for chats or accounts this group stores"),
        .init("ACCOUNTS", .right, means: "how many a membership group has"),
    ]

    /// - Parameter down: the nodes that were queried and have not answered.
    static func table(_ summaries: [GroupSummary], down: [NodeID]) -> Table {
        var table = Table(columns: columns)
        for group in summaries {
            table.append([
                "\(group.group)", group.kind.rawValue,
                group.leader.map { "\($0)" } ?? Table.nothing, group.term.digits,
                group.commit.digits, group.votersText, list(group.nodes(.learner)),
                list(group.replicas.map(\.node)), group.lagText(down: down), group.partitionsText,
                group.accounts.map { "\($0)" } ?? Table.nothing,
            ])
        }
        return table
    }

    /// How many entries of the leader's log the replica has not confirmed. Only the leader knows
    /// that, so it is nil without a leader's report.
    func lag(of member: GroupMember) -> UInt64? {
        member.match.map { last.rawValue - min($0, last).rawValue }
    }

    /// The lag as text. It is unknown if the replica has confirmed nothing to a new leader yet.
    func lagText(of member: GroupMember) -> String {
        guard let lag = lag(of: member) else { return Table.nothing }
        return lag > 0 && member.match?.rawValue == 0 ? "unknown" : "\(lag)"
    }

    /// Names the replicas that lag or are down. In an idle group, a replica that is down has no
    /// lag, and would otherwise never show.
    private func lagText(down: [NodeID]) -> String {
        guard replicas.contains(where: { $0.role == .leader }) else { return Table.nothing }
        let behind = members.map { (node: $0.node, lag: lag(of: $0) ?? 0, text: lagText(of: $0)) }
            .filter { $0.lag > 0 || down.contains($0.node) }.sorted { $0.lag > $1.lag }
        guard !behind.isEmpty else { return "0" }
        let named = behind.prefix(Self.laggingNamesMaximum).map { node, lag, text -> String in
            guard down.contains(node) else { return "\(node): \(text)" }
            return lag == 0 ? "\(node): no answer" : "\(node): \(text) (no answer)"
        }
        let rest = behind.count - named.count
        return named.joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }

    /// A line for each group that is not bootstrapped yet or whose configuration is joint.
    static func remarks(_ summaries: [GroupSummary]) -> String {
        var lines: [String] = []
        for group in summaries {
            if !group.waitsFor.isEmpty {
                let nodes = group.waitsFor.map { "\($0)" }.joined(separator: ", ")
                lines.append("\(group.group) waits for first contact with \(nodes)\n")
            }
            if group.isJoint {
                lines.append("\(group.group) is joint: old and new voters must both agree\n")
            }
        }
        if summaries.contains(where: { $0.term.rawValue >= skippedTermsMinimum }) {
            lines.append("Large terms are normal: an election after a restart skips many.\n")
        }
        return lines.isEmpty ? "" : "\n" + lines.joined()
    }

    /// An election after a restart skips 50,000 to 100,000 terms, in case the disk is an old copy
    /// that has forgotten some. If a group's term is at least this large, the output says that
    /// large terms are normal.
    private static let skippedTermsMinimum: UInt64 = 50_000

    private var partitionsText: String {
        guard let partitions else { return Table.nothing }
        return "\(partitions.lowerBound)-\(partitions.upperBound - 1)" + (hasEnded ? " ended" : "")
    }

    /// The voters; while joint, the old and the new ones.
    private var votersText: String {
        let new = Self.list(nodes(.voter, .incoming))
        return isJoint ? "\(Self.list(nodes(.voter, .outgoing))) -> \(new)" : new
    }

    private static func list(_ nodes: [NodeID]) -> String {
        nodes.isEmpty ? Table.nothing : nodes.map { "\($0)" }.joined(separator: " ")
    }
}
