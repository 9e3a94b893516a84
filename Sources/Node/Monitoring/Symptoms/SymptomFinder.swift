import AdminWire
import Base
import CrossGroup
import Gateway
import Hooks
import NodeReplicas
import Placement
import Raft
import Replication
import Settings

/// The thresholds at which symptoms are reported. `ProblemCode.when` describes them to operators.
private enum Threshold {
    /// The disk will be full within this time.
    static let diskSeconds = 86_400.0
    /// The mean duration of a sync.
    static let syncSeconds = 0.020
    /// For this long after a start, `syncSeconds` does not apply. A node that starts fills new
    /// files of its log with zeros, which slows its own syncs.
    static let startDuration = Duration.seconds(30)
    /// The share of the memory limit that is in use.
    static let memoryShare = 0.8
    /// The difference between this node's clock and the cluster's.
    static let clockMilliseconds: Int64 = 1_000
    /// The share of the clients' requests that fail.
    static let failedShare = 0.01
}

/// Finds the symptoms, or signs of trouble, that this node sees in itself, its peers and its
/// groups.
struct SymptomFinder {
    let readings: NodeReadings
    /// The rates of the last seconds.
    let recent: Figures
    /// The codes of the failures that clients got in that time.
    let failureCodes: [String]
    let secondsUntilDiskIsFull: Double?
    let hasMixedVersions: Bool
    /// The replica groups that the cluster should have.
    let planned: [PlannedGroup]

    var node: NodeID { readings.status.node }

    /// Returns the symptoms. For each symptom of a lagging replica, `lags` has the number of
    /// entries that the replica lacks.
    func find() -> (seen: [Symptom], lags: [Symptom: Int]) {
        let (now, replicas) = (readings.moment.monotonic, readings.replicas)
        var seen = serviceSymptoms + diskSymptoms + machineSymptoms
        seen += stallSymptoms + historySymptoms + keptHistorySymptoms + restartSymptoms
        seen += bucketSymptoms + linkSymptoms
        seen += backupSymptoms + readings.findings + purgeSymptoms(replicas)
        seen += keySymptoms(replicas)
        for (node, silence) in readings.silences {
            var symptom = Symptom(.nodeSilent, node: node)
            symptom.seconds = UInt32(clamping: silence.components.seconds)
            seen.append(symptom)
        }
        var lags: [Symptom: Int] = [:]
        for planned in planned {
            let group = planned.group
            // A voter that has lost its replica reports a missing leader too. If all voters have
            // lost theirs, nobody else would.
            var isVoter = planned.lastVoters.contains(node)
            if isPlanted(.onlyReplicasReport) { isVoter = false }
            if replicas.hasReplica(of: group) || isVoter, replicas.leader(of: group) == nil {
                seen.append(Symptom(.groupLeaderless, group: group))
            }
            guard replicas.isLeader(of: group), let raft = replicas.raft(of: group) else {
                continue
            }
            if raft.configuration.voters.count < planned.votersCount {
                seen.append(Symptom(.votersMissing, group: group))
            }
            let inStep = raft.membersInStep(at: now)
            for follower in raft.followers where !inStep.contains(follower.member) {
                // Skip a node that is disconnected or silent. Otherwise the time in which it was
                // away would count as time in which its replicas lagged.
                guard readings.heardPeers.contains(follower.member.node) else { continue }
                let symptom = Symptom(.replicaBehind, node: follower.member.node, group: group)
                lags[symptom] = follower.match.distance(to: raft.lastIndex)
                seen.append(symptom)
            }
        }
        return (seen, lags)
    }

    /// A symptom for each group whose log time has jumped ahead by more than a day. The clocks may
    /// be wrong, so such a group purges no expired messages until the operator confirms the time,
    /// or log time is set back.
    private func purgeSymptoms(_ replicas: ReplicaSet) -> [Symptom] {
        replicas.messages.compactMap { replica in
            guard let time = replicas.timeBeforeJump(of: replica.group) else { return nil }
            let detail = "purges of expired messages wait: the time jumped from \(time.iso8601)"
            return Symptom(.purgeWaits, group: replica.group, detail: detail)
        }
    }

    /// A symptom for each bot that has a suspended server key in a group that this node leads.
    private func keySymptoms(_ replicas: ReplicaSet) -> [Symptom] {
        let bots: [String] = replicas.servedGroups.flatMap { replicas.botsOfSuspendedKeys(in: $0) }
        return Set(bots).sorted().map { Symptom(.keySuspended, detail: $0) }
    }

    private var serviceSymptoms: [Symptom] {
        var seen = readings.hooks.parked.map { Symptom(.hookParked, detail: $0) }
        // The status lists the hooks that keep failing (are parked) too. Any further problem in it
        // is a notice, such as a limit in the configuration file that the node ignores.
        if readings.status.problems.count > seen.count { seen.append(own(.nodeNotice)) }
        seen += readings.pushServices.flatMap(\.problems).map { own(.pushFailing, $0) }
        if let cause = readings.mailProblem { seen.append(own(.mailFailing, cause)) }
        if let cause = readings.checks.problem(at: readings.moment.monotonic) {
            seen.append(own(.checkFailing, cause))
        }
        if readings.isFenced { seen.append(own(.nodeFenced, "fenced, rejects clients")) }
        if !readings.isFenced, readings.status.state != .ready { seen.append(own(.nodeNotReady)) }
        if readings.rosterState != .active {
            seen.append(own(.nodeDraining, "is \(readings.rosterState.rawValue)"))
        }
        if !readings.status.obstacles.isEmpty { seen.append(own(.replicaDamaged)) }
        if hasMixedVersions {
            seen.append(Symptom(.versionsMixed, detail: "the nodes run different versions"))
        }
        if recent[.failed] > recent[.requests] * Threshold.failedShare {
            // A refused connection counts as a failure but not as a request, so failures can
            // outnumber requests.
            let percent = Int(100 * recent[.failed] / max(recent[.requests], recent[.failed]))
            let codes = failureCodes.joined(separator: ", ")
            seen.append(own(.clientsRefused, "\(percent)% of the requests fail (\(codes))"))
        }
        return seen
    }

    private var machineSymptoms: [Symptom] {
        let vitals = readings.vitals
        var seen: [Symptom] = []
        if let limit = vitals.memoryBytesMaximum,
            Double(vitals.residentBytes) > Double(limit) * Threshold.memoryShare
        {
            let used = "\(vitals.residentBytes >> 20) of \(limit >> 20) MiB of memory are in use"
            seen.append(own(.memoryFullSoon, used))
        }
        let offset = readings.clockOffsetMilliseconds
        // The clocks of peers seem to be behind by the time that their frames are under way.
        var transit = offset < 0 ? readings.longestRoundTrip.nanoseconds / 1_000_000 : 0
        if isPlanted(.transitIsClockOffset) { transit = 0 }
        if abs(offset) > Threshold.clockMilliseconds + transit {
            seen.append(.clockOff(node, aheadMilliseconds: -offset, of: readings.onlyOtherClock))
        }
        return seen
    }

    private var diskSymptoms: [Symptom] {
        var seen: [Symptom] = []
        switch readings.spaceLevel {
        case .full: seen.append(own(.diskFull, shortage))
        case .low:
            let effect: String = readings.refusesUploads ? "uploads are refused: " : ""
            var symptom = own(.diskFullSoon, effect + shortage)
            // If other programs have filled the disk, the level becomes `full` only when the log
            // needs its next segment. So the symptom is critical once two segments no longer fit.
            symptom.isCritical =
                readings.space?.usableBytes ?? .max < 2 * readings.settings.log.segmentBytes
            symptom.stopsUploads = readings.refusesUploads
            seen.append(symptom)
        case .ample:
            if let left = secondsUntilDiskIsFull, left < Threshold.diskSeconds {
                let hours = Int(left / 3_600) + 1
                seen.append(own(.diskFullSoon, "at this rate the disk is full within \(hours) h"))
            }
        }
        let syncs: Symptom? = slowSyncSymptom
        if let symptom = readings.slowReads?.following(syncs) ?? syncs { seen.append(symptom) }
        return seen
    }

    private var slowSyncSymptom: Symptom? {
        if let symptom = readings.slowSyncs { return symptom }
        let uptime = readings.moment.monotonic - readings.vitals.startedAt
        guard uptime > Threshold.startDuration, let seconds = recent.meanSyncSeconds,
            seconds > Threshold.syncSeconds
        else { return nil }
        return own(.diskSlow, "syncs take \(Int(seconds * 1_000)) ms")
    }

    /// What the disk lacks.
    private var shortage: String {
        if let inodes = readings.scarceInodes {
            return "only \(inodes) inodes are free on the disk"
        }
        let free = "\((readings.space?.freeBytes ?? 0) >> 20) MiB are free"
        guard readings.space?.lacksBytes == false else {
            return readings.spaceLevel == .full ? "\(free) on its disk" : "only \(free) on the disk"
        }
        return "the disk has refused a write although \(free): check its quotas. On ext4 with"
            + " millions of files in one directory, turn on large_dir with tune2fs"
    }

    /// A symptom about this node.
    func own(_ code: ProblemCode, _ detail: String = "") -> Symptom {
        Symptom(code, node: node, detail: detail)
    }
}

extension Symptom {
    /// Merges this symptom of slow reads into `first`, the symptom of slow syncs, if there is one.
    /// The result is critical only if `first` is.
    package func following(_ first: Symptom?) -> Symptom {
        guard var both = first else { return self }
        both.detail += ", \(detail)"
        both.milliseconds = max(milliseconds ?? 0, both.milliseconds ?? 0)
        both.seconds = max(seconds, both.seconds)
        return both
    }
}
