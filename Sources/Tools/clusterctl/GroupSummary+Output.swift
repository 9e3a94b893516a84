import AdminWire
import Base

extension GroupSummary {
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
        json.member("lease", holdsLease)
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

    static func table(_ summaries: [GroupSummary]) -> Table {
        var table = Table(columns: [
            .init("GROUP"), .init("KIND"), .init("LEADER"), .init("LEASE"), .init("PREFERRED"),
            .init("TERM", .right), .init("COMMIT", .right), .init("APPLIED", .right),
            .init("VOTERS"), .init("LEARNERS"), .init("REPLICAS"), .init("PARTITIONS"),
            .init("ACCOUNTS", .right),
        ])
        for group in summaries {
            table.append([
                "\(group.group)", group.kind.rawValue,
                group.leader.map { "\($0)" } ?? Table.nothing,
                group.holdsLease ? "held" : Table.nothing,
                group.preferred.map { "\($0)" } ?? Table.nothing, group.term.digits,
                group.commit.digits, group.applied.digits, group.votersText,
                list(group.nodes(.learner)), list(group.replicas.map(\.node)), group.partitionsText,
                group.accounts.map { "\($0)" } ?? Table.nothing,
            ])
        }
        return table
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
        return lines.isEmpty ? "" : "\n" + lines.joined()
    }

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
