public import Base

/// At the end, each voter and learner of a message group has each of its chats, with the same
/// history.
public enum ReplicasAgree {
    /// One chat on one node.
    public struct Replica: Hashable, Sendable {
        let node: NodeID
        let head: SequenceNumber
        /// All that must be equal at equal heads.
        let state: String

        public init(on node: NodeID, head: SequenceNumber, state: String) {
            self.node = node
            self.head = head
            self.state = state
        }
    }

    private static let name = "ReplicasAgree"
    private static let op = "replicas"

    /// The record of one chat.
    ///
    /// - Parameter members: the nodes that must have it. Others may still have an old replica.
    public static func call(
        _ chat: ChatID, members: [NodeID], _ replicas: [Replica], at now: WorldTime
    ) -> Call {
        var call = Call(
            op, key: chat.digits, .array(members.map { .integer(Int64($0.rawValue)) }),
            by: "operator", at: now)
        let rows = replicas.map { replica -> JSONValue in
            [
                "node": .integer(Int64(replica.node.rawValue)),
                "head": .integer(Int64(clamping: replica.head.rawValue)),
                "state": .text(replica.state),
            ]
        }
        call.complete(.ok, .array(rows), at: now)
        return call
    }

    /// Whether all nodes in `members` have the chat, at the newest head.
    public static func haveCaughtUp(_ members: [NodeID], _ replicas: [Replica]) -> Bool {
        !members.isEmpty && laggards(members, replicas).isEmpty
    }

    private static func laggards(_ members: [NodeID], _ replicas: [Replica]) -> [NodeID] {
        let newest = replicas.map(\.head).max()
        return members.filter { node in
            !replicas.contains { $0.node == node && $0.head == newest }
        }
    }

    /// Nil if the run did not get as far as the comparison.
    public static func finding(in history: History) -> Finding? {
        let calls = history.calls.filter { $0.op == op }
        guard !calls.isEmpty else { return nil }
        let count = calls.reduce(0) { $0 + ($1.output.array?.count ?? 0) }
        var finding = Finding(
            name, count: count, lookedAt: "\(count) replicas of \(calls.count) chats")
        for call in calls {
            let members = (call.input.array ?? []).compactMap(node)
            let replicas = (call.output.array ?? []).compactMap(replica)
            if members.isEmpty { finding.doubts.append("the group of c\(call.key) has no leader") }
            guard let fault = fault(members, replicas) else { continue }
            var violation = Violation(name, "c\(call.key): \(fault)")
            violation.times = call.invoked...call.invoked
            violation.operations = replicas.map { "\($0.node) is at \($0.head) with \($0.state)" }
            finding.violations.append(violation)
        }
        return finding
    }

    private static func fault(_ members: [NodeID], _ replicas: [Replica]) -> String? {
        for first in replicas {
            let other = replicas.first { $0.head == first.head && $0.state != first.state }
            if let other { return "\(first.node) and \(other.node) differ at \(first.head)" }
        }
        guard let node = laggards(members, replicas).first else { return nil }
        guard let own = replicas.first(where: { $0.node == node }) else {
            return "\(node) belongs to its group, and does not show it"
        }
        return "\(node) stays behind the others, at \(own.head)"
    }

    private static func node(_ value: JSONValue?) -> NodeID? {
        value?.integer.flatMap { UInt16(exactly: $0) }.map { NodeID($0) }
    }

    private static func replica(_ value: JSONValue) -> Replica? {
        guard let node = node(value["node"]), let state = value["state"]?.string,
            let head = value["head"]?.integer.flatMap({ UInt64(exactly: $0) })
        else { return nil }
        return Replica(on: node, head: SequenceNumber(head), state: state)
    }
}
