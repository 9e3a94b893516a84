import FaultTesting

extension NemesisKind {
    /// These make the controller move voters, or disturb it meanwhile.
    static let ofPlacement: [NemesisKind] = [
        .loseDomain, .smallDisk, .setReplicas, .cancelMove, .addresses,
    ]
}

extension FaultPlan {
    /// Whether the controller has to move voters. Before an ending, that includes undoing the
    /// orders of `changeMembers`.
    var disturbsPlacement: Bool {
        NemesisKind.ofPlacement.contains(where: has) || hasBadVoter || interruptsMove
            || hasEnding && (has(.changeMembers) || lateNodes > 0)
    }

    /// Whether a script harms the cluster after the usual checks, beyond the loss of one domain.
    var hasEnding: Bool {
        goesBack || hasDeadNode || leavesLastCopies || replacesMachines || hasBucket || hasStuckMove
            || hasOneFounder || hasSecondCluster || NemesisKind.endings.contains(where: has)
            || hasBadVoter || interruptsMove || hasBusyBackups || suppliesRuns || returnsToCopies
    }

    var hasStuckMove: Bool { has(.cancelMove) && nodes >= StuckMove.nodesMinimum }
    var hasSecondCluster: Bool { lateNodes > 0 && has(.addresses) }
    var mayHaveFewReplicas: Bool { has(.setReplicas) || nodes - lateNodes < 3 }
    var usesBucket: Bool { hasBucket || addsBucket }

    /// Whether the configurations of the late nodes name only themselves and seeds.
    var joinsFromSeeds: Bool { nodeChanges > 0 || hasSecondCluster }

    /// Whether one node founds the cluster alone, and all others join it.
    var hasOneFounder: Bool { joinsFromSeeds && nodes - lateNodes == 1 }
}
