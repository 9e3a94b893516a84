import AdminWire
import Base
import FaultTesting

/// Finds the nodes that a step means.
extension PlanRun {
    /// Sets the fault's nodes, and writes them into its step. A target such as `leader of g100`
    /// stays in the step as it is.
    ///
    /// - Returns: false if there are no such nodes now.
    func aim(_ fault: Fault, _ nemesis: Nemesis) -> Bool {
        let present = machines.filter(\.isWanted).map(\.id)
        if let target = fault.step.on ?? draw(nemesis.victim, among: present, &fault.random) {
            fault.nodes = nodes(of: target, among: present, &fault.random)
            guard !fault.nodes.isEmpty else { return fault.refuse("there is no \(target)") }
            if nemesis.keys.contains(.on) {
                fault.step.on = target.group == nil ? .nodes(fault.nodes) : target
            }
            fault.harmed = fault.nodes
        }
        guard let target = fault.step.to else { return true }
        let rest = present.filter { !fault.nodes.contains($0) }
        fault.others = nodes(of: target, among: rest, &fault.random)
        fault.step.to = .nodes(fault.others)
        return !fault.others.isEmpty || fault.refuse("there is no other \(target)")
    }

    /// Those of the domain's nodes that should run.
    func nodes(in domain: FailureDomain) -> [NodeID] {
        machines.filter { $0.isWanted && files.domains(of: $0.id).contains(domain) }.map(\.id)
    }

    private func draw(
        _ victim: Nemesis.Victim, among present: [NodeID], _ random: inout SeededRandom
    ) -> PlanStep.Target? {
        switch victim {
        case .anyNode: .nodes([random.choice(of: present)])
        case .leader: .leader(of: random.choice(of: groups))
        case .several:
            .nodes(
                random.shuffled(present).prefix(random.within(2...max(2, present.count))).sorted())
        case .all: .all
        case .nobody: nil
        }
    }

    private func nodes(
        of target: PlanStep.Target, among present: [NodeID], _ random: inout SeededRandom
    ) -> [NodeID] {
        switch target {
        case .nodes(let nodes): nodes
        case .leader(let group): present.filter { $0 == watch.leadership(of: group)?.node }
        case .follower(let group):
            Array(random.shuffled(watch.followers(of: group).filter(present.contains)).prefix(1))
        case .minority: minority(of: random.shuffled(present))
        case .all: present
        }
    }

    /// Takes nodes in this order, as long as each group keeps a majority without them.
    private func minority(of order: [NodeID]) -> [NodeID] {
        let groups = self.groups.compactMap { watch.voters(of: $0) }
        guard groups.count == self.groups.count else { return [] }
        var taken: [NodeID] = []
        for node in order
        where groups.allSatisfy({ $0.count(where: (taken + [node]).contains) * 2 < $0.count }) {
            taken.append(node)
        }
        return taken.sorted()
    }
}
