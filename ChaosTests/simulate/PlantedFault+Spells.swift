import FaultTesting
import Settings

extension PlantedFault {
    /// Selects the spells of `slow_machines` that are likely to show the fault. Only a few seeds in
    /// a hundred draw such a spell. Nil if the search tries every seed.
    var spellFilter: ((SlowSpell) -> Bool)? {
        switch self {
        case .rivalsNeverYield, .transferTimeoutFixed:
            { $0.isDelay && $0.isOnAllNodes && (400...1_000).contains($0.value) }
        case .lateLeaderStays:
            { $0.hasLongRoundTrip && $0.isDelay && $0.nodes.count == 1 && $0.rise > 0 }
        case .transitIsClockOffset:
            { $0.hasLongRoundTrip && $0.isDelay && $0.nodes.count == 1 && !$0.isTolerated }
        case .listTimeoutFixed:
            { $0.hasLongRoundTrip && $0.isDelay && $0.isOnAllNodes && $0.isTolerated }
        case .peaksAreForgotten: { $0.hasLongRoundTrip && $0.isIntermittent && $0.isTolerated }
        case .slownessIsForgotten, .spellsNotReported:
            { $0.isIntermittent && $0.nodes.count == 1 && $0.value >= 500 && $0.isTolerated }
        case .deposedLeaderReturnsSoon:
            { $0.quantity == .pauseMilliseconds && $0.nodes.count == 1 && $0.value >= 600 }
        case .slowPairKeepsCoordination: { $0.isOnePair && !$0.isTolerated }
        case .slowVoterCounts: { $0.isDelay && $0.nodes.count == 1 && !$0.isTolerated }
        case .slowGroupToldToRecover: { $0.isDelay && $0.nodes.count > 1 && !$0.isTolerated }
        default: nil
        }
    }
}

extension SlowSpell {
    /// The plan `slow_machines` has three nodes.
    fileprivate var isOnAllNodes: Bool { nodes.count == 3 }
    fileprivate var hasLongRoundTrip: Bool { quantity == .roundTripMilliseconds && value >= 1_000 }
}
