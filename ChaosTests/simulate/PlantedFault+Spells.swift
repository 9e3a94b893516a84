import FaultTesting
import Settings

extension PlantedFault {
    /// Selects the spells of `slow_machines` that are likely to show the fault. Only a few seeds in
    /// a hundred draw such a spell. Nil if the search tries every seed.
    var spellFilter: ((SlowSpell) -> Bool)? {
        switch self {
        case .transitIsClockOffset:
            { $0.hasLongRoundTrip && $0.isDelay && $0.nodes.count == 1 && !$0.isTolerated }
        case .listTimeoutFixed:
            { $0.hasLongRoundTrip && $0.isDelay && $0.isOnAllNodes && $0.isTolerated }
        case .peaksAreForgotten: { $0.hasLongRoundTrip && $0.isIntermittent && $0.isTolerated }
        default: nil
        }
    }
}

extension SlowSpell {
    /// The plan `slow_machines` has three nodes.
    fileprivate var isOnAllNodes: Bool { nodes.count == 3 }
    fileprivate var hasLongRoundTrip: Bool { quantity == .roundTripMilliseconds && value >= 1_000 }
}
