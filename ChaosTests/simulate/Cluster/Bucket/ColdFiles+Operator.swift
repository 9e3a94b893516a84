import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire
import HistoryStorage
import MessageWire
import Settings

/// What the operator orders, and the state that the bucket must reach without faults.
extension ColdFiles {
    /// The time limit of a wait. A node evicts no local copy for a minute after two of its
    /// downloads have got wrong bytes.
    static let waitSeconds: Int64 = 90
    /// Longer than a node works on one request.
    static let longTimeout = 12 * Nanoseconds.second

    var orderOn: Request {
        Request(AdminRoutes.bucketOn(BucketOrder(address: address, allowsReuse: true)))
    }

    var prefix: SimulatedBucket.Prefix {
        get { cluster.bucket[address] }
        set { world.cluster.bucket[address] = newValue }
    }

    mutating func moveReplica() {
        let group = random.choice(of: cluster.growth.messageGroups)
        guard let voters = cluster.voters(of: group),
            let target = cluster.plans.map(\.node).first(where: { !voters.contains($0) })
        else { return }
        let move = ReplicaMove(from: random.choice(of: voters), to: target)
        cluster.recordLine("operator orders \(move) of \(group)")
        send(Request(AdminRoutes.moveReplica(group, move)))
    }

    // MARK: On and off

    mutating func turnOn() throws(Violation) { try repeatOrder(orderOn, until: .on) }

    /// Repeats the order until the bucket is in that state. A refusal is no violation, because a
    /// faulty read of the object `owner` causes one.
    private mutating func repeatOrder(_ order: Request, until state: BucketStatus.State)
        throws(Violation)
    {
        try wait(seconds: Self.waitSeconds) { caller in
            let node = caller.chooseNode()
            let response = caller.world.attempt([(order, node)], within: Self.longTimeout)[0]
            let text = "n\(node + 1) answers \(order) -> \(response?.body.text ?? "nothing")"
            caller.cluster.recordLine(text)
            guard let response, response.status == 200 else {
                return Violation("WorkCompletes", text)
            }
            do throws(AdminFailure) {
                let status = try BucketStatus.decode(response.body)
                return status.state == state ? nil : Violation("WorkCompletes", text)
            } catch {
                return Violation("AnswersAreWellFormed", "\(text): \(error)")
            }
        }
    }

    /// Turns the bucket off, after which all files must be served without it. The operator then
    /// turns it on again: with the same prefix, an emptied one, or another one.
    mutating func turnOffAndOn() throws(Violation) {
        setBucketFaults(SimulatedBucket.Fault.allCases, probability: 0.1)
        try awaitSettling()
        // An earlier `on` may still be under way.
        pass(seconds: 1)
        let order = Request(AdminRoutes.bucketOff())
        send(order)
        pass(nanoseconds: random.delay(around: 300 * Nanoseconds.millisecond))
        disturb()
        try repeatOrder(order, until: .off)
        setBucketFaults([.refuses])
        cluster.tally.count("LastCopyStays")
        for part in cluster.currentParts.flatMap(\.local)
        where prefix.hasIntact(part) && cluster.holders(of: part).isEmpty {
            throw Violation("LastCopyStays", "`off` is done, and only the bucket has \(part.file)")
        }
        try downloadAll()
        cluster.count(.bucketsTurnedOff)
        try wait(seconds: Self.waitSeconds) { $0.lateChange }
        switch random.below(3) {
        case 0: needsCheck = true
        case 1:
            // A batch of deletions that has read `owner` may still be waiting for answers.
            pass(seconds: 1)
            cluster.recordLine("operator empties the prefix")
            prefix = SimulatedBucket.Prefix()
            cluster.count(.prefixesEmptied)
        default: address += "-next"
        }
        setBucketFaults(SimulatedBucket.Fault.allCases, probability: 0.1)
        try turnOn()
    }

    private mutating func disturb() {
        switch random.below(4) {
        case 0: moveReplica()
        case 1:
            let group = random.choice(of: cluster.growth.messageGroups)
            cluster.recordLine("operator orders split \(group)")
            send(Request(AdminRoutes.splitGroup(group)))
        case 2:
            let node = chooseNode()
            cluster.end(node, by: .powerLoss)
        default: break
        }
    }

    private mutating func awaitSettling() throws(Violation) {
        try wait(seconds: cluster.plan.healSeconds) {
            $0.world.isSettled ? nil : Violation("WorkCompletes", "the cluster does not settle")
        }
    }

    // MARK: At rest

    /// Ends the bucket's faults. Waits until the prefix has exactly the living parts, and the disks
    /// have none of them.
    mutating func awaitMaintenance() throws(Violation) {
        setBucketFaults([])
        try wait(seconds: Self.waitSeconds) { caller in
            let groups = caller.cluster.currentParts
            guard groups.count == caller.cluster.growth.messageGroups.count else {
                return Violation("WorkCompletes", "a message group has no leader")
            }
            if caller.needsCheck { caller.acceptLoss(in: groups) }
            return caller.lateChange ?? groups.compactMap(caller.unfinishedMaintenance).first
                ?? caller.leftover(beside: groups)
        }
        cluster.tally.count("OldFilesLeaveDisks", files.count)
        for file in files.indices where files[file].state == .ending {
            cluster.tally.count("EndedFilesLeaveBucket")
            files[file].state = .ended
            guard hasBeenCold(files[file]) else { continue }
            let isErased = files[file].owner >= people.count
            cluster.count(isErased ? .coldFilesErased : .coldFilesExpired)
        }
    }

    private var lateChange: Violation? {
        cluster.bucket.lateChanges.first.map { Violation("WorkCompletes", $0.request.text) }
    }

    private func unfinishedMaintenance(of parts: GroupParts) -> Violation? {
        guard let bucket = parts.bucket, bucket.address == address, bucket.localBytes == 0 else {
            let state = parts.bucket.map { "\($0)" } ?? "no bucket"
            return Violation("OldFilesLeaveDisks", "\(parts.group) has \(state)")
        }
        if let part = cluster.missingObjects(of: parts).first {
            return Violation("ColdPartsAreInBucket", "\(part.file) has no object")
        }
        guard bucket.pendingDeletionCount + bucket.deletedCount == 0 else {
            return Violation("EndedFilesLeaveBucket", "\(parts.group) has \(bucket)")
        }
        for file in parts.cold.map(\.file) {
            for node in cluster.members where cluster.nodes[node].disk.byteCount(of: file) > 0 {
                return Violation("OldFilesLeaveDisks", "n\(node + 1) keeps the cold \(file)")
            }
        }
        return nil
    }

    private func leftover(beside groups: [GroupParts]) -> Violation? {
        let ended = files.filter { $0.state == .ending || $0.state == .ended }.map(\.id)
        let left = prefix.parts.first { part in
            // An object that was written in a lost history may stay. `bucket check` cannot call it
            // a stray until the group has reached the number of the object's flush again.
            ended.contains(part.attachment)
                || !groups.contains { $0.has(part) }
                    && !(cluster.isRestored && standing(of: part) == .unknown)
        }
        return left.map { part in
            let standing = standing(of: part).map { "\($0)" } ?? "without a leader"
            return Violation("EndedFilesLeaveBucket", "\(part.objectKey) stays, and is \(standing)")
        }
    }

    private func standing(of part: AttachmentPart) -> PartStanding? {
        let group = cluster.growth.messageGroup(of: part.attachment.route)
        return leader(of: group).flatMap {
            cluster.nodes[$0].process[0].standing(of: part, in: group)
        }
    }

    func leader(of group: ReplicaGroupID) -> Int? {
        cluster.nodes.indices.first { cluster.leads($0, group) }
    }

    /// Makes the repairs of `clusterctl bucket check --accept-loss`. It accepts the loss of a part
    /// only if a recovery has undone the part's deletion, because no other object may be missing.
    private mutating func acceptLoss(in groups: [GroupParts]) {
        for part in groups.flatMap(cluster.missingObjects)
        where cluster.isRestored && cluster.bucketWatch.pendingDeletion.contains(part) {
            cluster.recordLine("operator accepts the loss of \(part.file)")
            send(Request(AdminRoutes.repairPart(PartRepair(part, bytes: nil))))
            cluster.count(.revivedPartsGivenUp)
        }
        for part in prefix.parts where standing(of: part) == .stray {
            cluster.recordLine("operator deletes the stray \(part.file)")
            send(Request(AdminRoutes.partStandings(StandingsQuery([part], deletesStrays: true))))
            cluster.count(.straysDeleted)
        }
    }
}
