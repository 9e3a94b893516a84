import Base

/// The pairs of keys that occur together in a set of plans, as a measure of their coverage. It
/// counts only the keys that a `MixedPlan` may have or lack.
public struct KeyPairs: Sendable {
    private static let keys: [PlanKey] = PlanKey.all.filter {
        switch $0.draw {
        case .never, .always: false
        case .sometimes, .asUsers, .asEnding: true
        }
    }

    /// Only for lookups: its order is random.
    private var pairs: Set<[String]> = []

    public init() {}

    /// These pairs, and all others for which a random search finds a plan that the simulator
    /// accepts.
    public var completed: KeyPairs {
        var (all, random): (KeyPairs, SeededRandom) = (self, SeededRandom(seed: 0))
        for pair in Self.pairs(of: Self.keys) where !all.pairs.contains(pair) {
            if let plan = MixedPlan.plan(with: pair, &random) { all.add(plan) }
        }
        return all
    }

    public var count: Int { pairs.count }

    public mutating func add(_ plan: FaultPlan) {
        let usual: FaultPlan = FaultPlan(name: plan.name)
        pairs.formUnion(
            Self.pairs(of: Self.keys.filter { $0.text(in: plan) != $0.text(in: usual) }))
    }

    private static func pairs(of keys: [PlanKey]) -> [[String]] {
        keys.indices.flatMap { index in keys[..<index].map { [$0.name, keys[index].name] } }
    }
}
