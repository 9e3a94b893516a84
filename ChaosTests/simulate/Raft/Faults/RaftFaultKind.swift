/// Faults around one replicated log.
public enum RaftFaultKind: String, CaseIterable, Sendable {
    /// A process is killed. Everything that it wrote remains.
    case killOne
    case killLeader
    case killSeveral
    case killAll
    /// A machine loses power and all data that was not synced.
    case powerOffOne
    case powerOffLeader
    case powerOffAll
    /// The next host that grants or requests a vote is killed.
    case killVoter
    /// The next elected leader is killed or isolated at once.
    case killNextLeader
    case isolateNextLeader
    /// A process is suspended while its messages accumulate.
    case pause
    case pauseLeader
    /// The hosts are split into two parts that cannot communicate.
    case partition
    case isolate
    case isolateLeader
    /// The leader lives on, but its connections are reset and refused, as if it had died.
    case refusingLeader
    /// One host can send but not receive, or the reverse.
    case oneWay
    /// Two halves communicate only through one host between them.
    case bridge
    /// Each host communicates with its two neighbours only.
    case chain
    case cutPair
    /// Messages are lost, duplicated and reordered.
    case noise
    case slowLinks
    /// Links stop one after another and resume in another order. Messages are delayed meanwhile.
    case swizzle
    case clockDrift
    case diskStall
    case slowDisk
    /// Hundreds of proposals at once.
    case burst
    /// An operator changes the configuration: learners, promotions, removals, whole sets of voters.
    case changeConfiguration
    case transfer
    /// Several leadership transfers in a row, to random hosts.
    case transferStorm
    case priorities
    /// A host's disk is wiped, but only if a quorum still has all committed entries.
    case wipe

    /// True if the fault needs hosts beyond the initial voters.
    var needsSpares: Bool {
        self == .changeConfiguration || self == .wipe
    }
}
