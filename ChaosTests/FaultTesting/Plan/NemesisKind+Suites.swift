import Base

/// Which suite has a nemesis, and which keys and values its steps take. The keys for `chaos` are in
/// its `Nemesis` values.
extension NemesisKind {
    /// The nemeses that only the simulator has, each with its description in `chaos --list`.
    public static let onlySimulated: [NemesisKind: String] = [
        .weekPasses: "all wall clocks advance by seven days",
        .loseQuorum: "two voters of a message group are down for 10 to 25 s; it needs five nodes",
        .logInWithoutQuorum: "clients log in again while two voters of a message group are down",
        .crashTwice: "a node is killed while it saves a snapshot, and loses power as it recovers",
        .secondProcess: "a second machine runs with the id of a node, mostly on a copy of its disk",
        .backUp: "the data directory of node `on` is copied, and put back at the end of the run",
        .readsHang: "for 40 s, a leader's reads of history files and attachments do not return",
        .filesHang: "for 40 s, a leader's writes of history, attachments and snapshots hang",
        .logHangs: "for 40 s, a leader's writes to its write-ahead log hang",
        .filesRefused: "for 40 s, a disk reports free space but refuses history and attachments",
        .fallBehind: "a node is down for 10 s, and must then catch up over slow links",
        .slowReader: """
        a ZooKeeper client sends 256 reads of 8 KiB at once, and takes 5 to 10 s to read the \
        answers, as in the plan `slow_readers`. It needs `coordinationClients`
        """,
    ]

    /// The nemeses that `chaos` has.
    static let real: [NemesisKind] = allCases.filter { onlySimulated[$0] == nil }

    /// The nemeses in whose steps `on` names a replica group.
    public static let ofGroups: [NemesisKind] = [.transferLeader, .changeMembers, .cancelMove]

    private static let keysInSimulator: [(keys: [PlanStep.Key], kinds: [NemesisKind])] = [
        ([.on], [.wipe, .otherLimits, .otherShards, .otherTimeouts, .otherSettings, .cancelMove]),
        ([.on], [.backUp]),
        ([.on, .value], [.damage, .harmRun]),
        ([.on, .seconds], [.killOne, .killLeader, .killSeveral, .killAll, .killInRecovery]),
        ([.on, .seconds], [.stayAway, .gracefulRestart, .pause, .suspend, .rollBack]),
        (
            [.on, .seconds],
            [.partition, .isolate, .isolateLeader, .refusingPartition, .loseReplies]
        ),
        ([.on, .seconds], [.diskStall, .logStall, .overload]),
        ([.on, .value, .seconds], [.powerOffOne, .powerOffAll, .killMidWrite, .loseDomain]),
        ([.on, .value, .seconds], [.failSync, .slowDisk, .slowDiskReads, .diskFull, .smallDisk]),
        ([.on, .value, .seconds], [.clockDrift, .wallJump, .clocksAhead, .holdLink, .addresses]),
        ([.on, .to], [.transferLeader]),
        ([.on, .to, .value], [.changeMembers]),
        ([.on, .to, .seconds], [.partialPartition, .linksStick]),
        ([.on, .to, .value, .seconds], [.oneWay, .noise, .slowLinks, .laggingLink]),
        ([.on, .to, .value, .seconds], [.largeFramesLost, .breakConnections, .stallConnections]),
        ([.seconds], [.killVoter, .isolateNextLeader]),
        ([.value], [.setLimit, .setReplicas]),
        ([.value, .seconds], [.oneClockAhead]),
    ]

    /// The keys that the simulator accepts in a step.
    public var simulatedKeys: [PlanStep.Key] {
        Self.keysInSimulator.first { $0.kinds.contains(self) }?.keys ?? []
    }

    /// The keys that only `chaos` accepts in a step. The simulator cannot limit a fault to certain
    /// files, and has no time limit for a start. It plays `otherLife` and `wipeGroup` at the end of
    /// a run, and overloads with the workload's own connections.
    public var keysOnlyInChaos: [PlanStep.Key] {
        let keys: [NemesisKind: [PlanStep.Key]] = [
            .killMidWrite: [.files], .diskStall: [.files], .slowDisk: [.files],
            .slowDiskReads: [.files], .failSync: [.files], .diskFull: [.files], .harmRun: [.files],
            .otherShards: [.seconds], .otherLife: [.on, .seconds], .wipeGroup: [.on],
            .overload: [.value],
        ]
        return keys[self] ?? []
    }

    /// The `value` that only `chaos` accepts. The simulator's disks have no quota, and it does not
    /// truncate logs.
    public var valueOnlyInChaos: Int64? { self == .diskFull ? 1 : self == .damage ? 2 : nil }

    /// The range of a step's `value` in both suites. Nil if the nemesis takes no value, or if
    /// `chaos` checks the range itself.
    public var values: ClosedRange<Int64>? { Self.ranges[self] }

    private static let ranges: [NemesisKind: ClosedRange<Int64>] = [
        .powerOffOne: 0...100, .powerOffAll: 0...100, .lyingSync: 0...100,
        .killMidWrite: 1...1_000_000, .failSync: 1...1_000_000,
        .slowDisk: 1...60_000, .slowDiskReads: 1...60_000, .diskFull: 0...1, .smallDisk: 1...1_000,
        .damage: 0...2, .harmRun: 0...2,
        .wallJump: -1_000_000_000...1_000_000_000, .clocksAhead: 1...10_000,
        .oneClockAhead: 1...1_000_000_000, .clockDrift: 1...500,
        .oneWay: 0...1, .holdLink: 0...1, .flap: 50...60_000, .noise: 1...50,
        .slowLinks: 1...10_000, .laggingLink: 1...LinkLag.peakMilliseconds.upperBound,
        .narrowLinks: 100...1_000_000_000, .largeFramesLost: 100...65_535,
        .breakConnections: 1...100, .flippedByte: 1...100, .stallConnections: 1...100,
        .loseDomain: 0...1, .addresses: 0...1, .changeMembers: 0...2,
        // The lower bound is high enough that most texts of the workload are still accepted.
        .setLimit: 500...Int64(Limits.textScalarsMaximum),
        .setReplicas: 1...Int64(Limits.votersMaximum),
    ]
}
