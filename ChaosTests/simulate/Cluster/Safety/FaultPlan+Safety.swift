import FaultTesting

extension NemesisKind {
    /// These lose data or bring a second cluster, so they come once, at the end of a run.
    static let endings: [NemesisKind] = [.otherLife, .wipeGroup]
    /// These make the controller move voters, or disturb it meanwhile.
    static let ofPlacement: [NemesisKind] = [
        .loseDomain, .smallDisk, .setReplicas, .cancelMove, .addresses,
    ]
}

extension FaultPlan {
    var disturbsPlacement: Bool { NemesisKind.ofPlacement.contains(where: has) }

    /// Whether the files of the late nodes name only themselves and seeds.
    var joinsFromSeeds: Bool { nodeChanges > 0 || lateNodes > 0 && has(.addresses) }

    /// Whether one node founds the cluster alone, and all others join it.
    var hasOneFounder: Bool { joinsFromSeeds && nodes - lateNodes == 1 }
}
