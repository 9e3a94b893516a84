import AdminWire
import Backup
import Base
import FaultTesting
import HTTPWire
import HistoryStorage
import LogStorage
import MessageWire

/// The endings of a plan with `goesBack`: backups, restores and recoveries with cold files.
extension ColdFiles {
    private enum Loss: CaseIterable {
        case restoreOntoDisks, restoreIntoPrefix, recoverFromReplica, recoverFromBackup
    }

    /// Loses data in one of four ways, and brings the cluster back.
    ///
    /// - Parameter file: a cold file to delete. The loss undoes that deletion.
    mutating func goBack(deleting file: Int) throws(Violation) {
        let loss = random.choice(of: Loss.allCases)
        let group = cluster.growth.messageGroup(of: files[file].id.route)
        cluster.recordLine("ending: \(loss)")
        cluster.isRestored = true
        setBucketFaults(SimulatedBucket.Fault.allCases, probability: 0.1)
        // A new file, so that the saved state has one that is still on its way into the bucket.
        try sendFile(by: 0)
        switch loss {
        case .restoreOntoDisks: try restoreBeside(into: nil, deleting: file)
        case .restoreIntoPrefix: try restoreBeside(into: "s3://simulated/restored", deleting: file)
        case .recoverFromReplica: try recover(group, deleting: file)
        case .recoverFromBackup: try rebuild(group, deleting: file)
        }
    }

    /// Lets `Rewind` act as the operator.
    private mutating func rewinding<Result>(_ body: (inout Rewind) throws(Violation) -> Result)
        throws(Violation) -> Result
    {
        var rewind = Rewind(world)
        defer { world = rewind.world }
        return try body(&rewind)
    }

    private mutating func startAgain() throws(Violation) {
        for node in cluster.nodes.indices { start(node, after: 1) }
        try settle()
        for person in people.indices { people[person] = try logIn(people[person].name) }
    }

    // MARK: Backups

    /// Makes a backup and checks *BackupsOpen*: the nodes must supply all cold parts, even those of
    /// a file that is deleted after the state was captured.
    private mutating func backUp(deleting file: Int) throws(Violation) -> SavedBackup {
        try settle()
        _ = try backUp(attempts: 10)
        // A fault of the bucket could lead to a second capture, which would lack the file.
        let faults = cluster.bucket.faults
        setBucketFaults([])
        defer { cluster.bucket.faults = faults }
        try settle()
        var (isCaptured, isDeleted) = (false, false)
        let backup = try backUp { caller, step in
            if step == .captureAccounts { isCaptured = true }
            guard step == nil, isCaptured, !isDeleted else { return }
            isDeleted = true
            try caller.delete(file)
            caller.pass(seconds: 2)
        }
        guard backup.manifest.parts.contains(where: { $0.attachment == files[file].id }) else {
            throw Violation("BackupsOpen", "the backup lacks \(files[file].id.text)")
        }
        cluster.tally.count(.coldPartsBackedUp, backup.cut.coldParts.count)
        return backup
    }

    /// Runs a restored copy of the cluster, and then goes on with the original. The two share only
    /// the bucket, so they need not run at the same time. Each deletes files that the other must
    /// still serve.
    private mutating func restoreBeside(into target: String?, deleting file: Int) throws(Violation)
    {
        let saved = files
        let backup = try backUp(deleting: file)
        try awaitMaintenance()
        var original = self
        files = saved
        try runCopy(of: backup, into: target)
        cluster.recordLine("the original cluster goes on")
        original.cluster.bucket = cluster.bucket
        original.cluster.transcript = cluster.transcript
        original.cluster.violations = cluster.violations
        original.cluster.tally = cluster.tally
        self = original
    }

    private mutating func runCopy(of backup: SavedBackup, into target: String?)
        throws(Violation)
    {
        cluster.recordLine("the restored cluster starts")
        stop(Array(cluster.nodes.indices))
        cluster.bucketWatch = BucketWatch(identity: .restored)
        address = target ?? address
        for node in cluster.nodes.indices {
            cluster.nodes[node].disk = try backup.disk(of: cluster.plans[node], files: target)
        }
        if let target { try fill(target, from: backup) }
        // A second cluster from the same restore may have claimed the prefix first.
        let isOwner = target != nil && random.chance(0.7)
        if target != nil, !isOwner {
            prefix.handOver(to: .stranger)
            cluster.count(.prefixesOfOthers)
        }
        if isOwner { setBucketFaults(SimulatedBucket.Fault.allCases, probability: 0.1) }
        if random.chance(0.5) { try rewinding { $0.crashWhileStarting() } }
        try startAgain()
        try downloadAll()
        let wrong = cluster.currentParts.first { $0.bucket?.address != target }
        if let wrong { throw Violation("BackupsOpen", "\(wrong.group) has the wrong bucket") }
        while !people.isEmpty { try eraseLastPerson() }
        if isOwner { try awaitMaintenance() } else { pass(seconds: 4) }
        cluster.count(target == nil ? .restoresOntoDisks : .restoresIntoPrefix)
    }

    /// Fills the prefix twice, because each machine runs its own restore. The second restore may
    /// meet a server that ignores `If-None-Match`, and then reserves the prefix by a listing.
    private mutating func fill(_ target: String, from backup: SavedBackup) throws(Violation) {
        var claims: [ListedObject] = []
        for ignoresConditions in [false, random.chance(0.5)] {
            try expecting("BackupsOpen") {
                try backup.fill(target) { requests in
                    requests.map { request -> ObjectResult in
                        switch request.action {
                        case .writeIfAbsent where ignoresConditions: return .done
                        case .write(let key, let bytes) where key.hasPrefix("restored-claims/"):
                            let name = String(key.dropFirst("restored-claims/".count))
                            claims.append(
                                ListedObject(key: name, bytesCount: bytes.count, isArchived: false))
                            return .done
                        case .list where request.address != target: return .page(claims, next: nil)
                        case .read, .write, .writeIfAbsent, .delete, .list:
                            return cluster.bucket.perform(request, for: .restored)
                        }
                    }
                }
            }
        }
    }

    // MARK: Recoveries

    /// Makes the bucket differ from the state that the group will be recovered to. The bucket gets
    /// an object that this state does not know, and loses one that this state still has.
    private mutating func diverge(after deleted: Int) throws(Violation) {
        let added = try sendFile(by: 0)
        for file in [deleted, added] { files[file].state = .uncertain }
        pass(seconds: 3)
        needsCheck = true
    }

    private mutating func recover(_ group: ReplicaGroupID, deleting file: Int) throws(Violation) {
        try settle()
        guard let present = cluster.voters(of: group) else {
            throw Violation("WorkCompletes", "\(group) has no leader")
        }
        let voters = random.shuffled(present).map(\.index)
        stop([voters[0]])
        try delete(file)
        try diverge(after: file)
        try rewinding { rewind throws(Violation) in
            rewind.leaveOnlyFirst(of: voters)
            try rewind.recoverAllGroups()
        }
        try startAgain()
        cluster.count(.recoveriesFromReplica)
    }

    private mutating func rebuild(_ group: ReplicaGroupID, deleting file: Int) throws(Violation) {
        let backup = try backUp(deleting: file)
        try diverge(after: file)
        try rewinding { rewind throws(Violation) in
            let last = try rewind.loseMajority(of: group)
            rewind.replaceDisks(of: [last])
            rewind.pass(seconds: 12)
            try rewind.rebuild(group, from: backup)
        }
        try startAgain()
        try turnOn()
        cluster.count(.recoveriesFromBackup)
    }
}
