import AdminWire
import Base

/// Warnings for commands after which the cluster no longer survives the loss of a zone or a host.
///
/// The warnings are derived from the node list. The command is still carried out, since the
/// operator may know better. But it warns at once, because `clusterctl status` names the risk only
/// when the voters have moved, and a removal can no longer be cancelled by then.
extension RosterStatus {
    func warning(aboutRemoving removed: [NodeID]) -> String? {
        guard let count = replicas.map({ Int($0) }) else { return nil }
        // Three voters are the fewest with which the coordination group survives a loss.
        let choices: [Choice] = [
            (count, staying(with: .storage)), (3, staying(with: .coordination)),
        ]
        let undoing =
            removed.count == 1
            ? "Until \(removed[0]) is gone, \"clusterctl node undrain \(removed[0])\" ends the"
                + " removal"
            : "Until a node is gone, \"clusterctl node undrain\" ends its removal"
        return choices.compactMap { count, nodes in
            let rest = nodes.filter { !removed.contains($0.node) }
            return Self.lostDomain(from: (count, nodes), to: (count, rest))
        }.first.map {
            "without \(Diagnosis.names(removed)), groups will not survive the loss of a \($0). "
                + undoing
        }
    }

    /// Why these nodes cannot all be removed: too few nodes would be left for some role. Nil if
    /// enough remain.
    func shortage(without removed: [NodeID]) -> String? {
        let needs: [(NodeRole, Int)] = [
            (.storage, Int(replicas ?? 1)), (.coordination, 1), (.gateway, 1),
        ]
        return needs.lazy.compactMap { role, needed in
            let before = staying(with: role)
            let after = before.count { !removed.contains($0.node) }
            guard after < before.count, after < needed else { return nil }
            return "without \(Diagnosis.names(removed)), the role \"\(role.rawValue)\" would have"
                + " \(after) of the \(needed) nodes that it needs: add nodes first"
                + (role == .storage ? ", or use \"clusterctl set replicas\"" : "")
        }.first
    }

    /// A line for each kind of failure that the groups survive now, and will not with `count`.
    func warning(aboutReplicas count: Int) -> String? {
        guard let before = replicas.map({ Int($0) }) else { return nil }
        let nodes = staying(with: .storage)
        var lines: [String] = []
        if let domain = Self.lostDomain(from: (before, nodes), to: (count, nodes)) {
            lines.append(
                "groups will not survive the loss of a \(domain). With \(before) they do")
        }
        let (spare, spareBefore) = ((count - 1) / 2, (before - 1) / 2)
        if spare < spareBefore {
            lines.append(
                "a group stops when it loses \(spare + 1) of its nodes. With \(before) it takes"
                    + " \(spareBefore + 1)")
        }
        if count == 1, before > 1 {
            lines.append("only a backup brings back the messages and accounts of a lost disk")
        }
        return lines.isEmpty
            ? nil : lines.map { "with replicas at \(count), \($0)" }.joined(separator: "\n")
    }

    func warning(about move: ReplicaMove, of group: ReplicaGroupID) -> String? {
        let voters = self[group]?.assigned ?? []
        let before = voters.compactMap { self[$0] }
        let after = voters.compactMap { self[$0 == move.from ? move.to : $0] }
        return Self.lostDomain(from: (before.count, before), to: (after.count, after)).map {
            "after this move, \(group) will not survive the loss of a \($0)"
        }
    }

    /// How many voters a group has, and the nodes among which they are chosen.
    private typealias Choice = (votersCount: Int, nodes: [RosterNode])

    /// The nodes with this role that are not being removed. Drained nodes count, because they keep
    /// their votes, and a drain usually ends soon.
    private func staying(with role: NodeRole) -> [RosterNode] {
        nodes.filter { $0.roles.contains(role) && $0.state != .leaving && $0.state != .gone }
    }

    /// Returns "host" if a group could survive the loss of any one host before the change, and
    /// cannot afterwards. Otherwise returns "zone" if the same holds for zones, or nil.
    private static func lostDomain(from before: Choice, to after: Choice) -> String? {
        let domains: [(name: String, of: KeyPath<RosterNode, String>)] = [
            ("host", \.host), ("zone", \.zone),
        ]
        return domains.first { canSpread(before, over: $0.of) && !canSpread(after, over: $0.of) }?
            .name
    }

    /// Whether the voters can be chosen so that each host, or each zone, has less than half of
    /// them.
    private static func canSpread(
        _ choice: Choice, over domain: KeyPath<RosterNode, String>
    ) -> Bool {
        let minority = (choice.votersCount - 1) / 2
        let places = Dictionary(grouping: choice.nodes) { $0[keyPath: domain] }.values
        return places.reduce(0) { $0 + min($1.count, minority) } >= choice.votersCount
    }
}
