import Backup
import Base
import LogStorage
import MessageWire
import Messages
import Replication
import Settings
import Testing

private let newAddress = "s3://files/chat-2"

struct ColdRestoreTests {
    private func restore(
        _ backup: ColdBackup, files: String?
    ) throws -> (plan: RestorePlan, snapshot: SnapshotFile, machine: MessageMachine) {
        let group = backup.manifest.groups[0]
        let placed = GroupPlan(id: group.id, kind: .messages, shard: nil, voters: [NodeID(1)])
        var plan = RestorePlan(cluster: "harbor", groups: [placed], files: files)
        let snapshot = try plan.snapshot(of: group, state: backup.state)
        let bytes = try #require(snapshot.body.last)
        return (plan, snapshot, try MessageMachine(group: group.id, restoring: bytes))
    }

    @Test(
        "a restore puts cold parts onto the disks, and forgets the bucket",
        arguments: [false, true])
    func ontoDisks(isLeaving: Bool) throws {
        let backup = try ColdBackup(isLeaving: isLeaving)
        let (plan, _, machine) = try restore(backup, files: nil)
        let (group, all) = (backup.manifest.groups[0], backup.cold.map(\.part) + [backup.local])
        #expect(group.parts == all && plan.localParts(of: group) == all)
        #expect(machine.bucket == nil && machine.flushedContents.parts == all)
    }

    @Test(
        "with a new prefix, cold parts stay cold and none is pending deletion",
        arguments: [false, true])
    func intoPrefix(isLeaving: Bool) throws {
        let backup = try ColdBackup(isLeaving: isLeaving)
        let (plan, _, machine) = try restore(backup, files: newAddress)
        let (bucket, cold) = (try #require(machine.bucket), backup.cold.map(\.part))
        #expect(bucket.address == newAddress && !bucket.isClaimed && !bucket.isLeaving)
        #expect(machine.partsPendingDeletion.isEmpty)
        #expect(machine.coldParts == cold && backup.cut.coldParts == cold)
        #expect(plan.localParts(of: backup.manifest.groups[0]) == [backup.local])
    }

    @Test("directories of several machines fit together only if they name the same prefix")
    func machines() throws {
        let backup = try ColdBackup()
        let addresses: [String?] = [newAddress, newAddress, "s3://files/chat-3", nil]
        let snapshots = try addresses.map { try restore(backup, files: $0).snapshot }
        #expect(snapshots[0].encode() == snapshots[1].encode())
        #expect(Set(snapshots.map(\.configuration)).count == 3)
    }

    @Test("a prefix inside the original's is refused, and so is any for an old format")
    func refusals() throws {
        var cut = try ColdBackup().cut
        try cut.expectFit(ofFiles: newAddress)
        #expect(throws: BackupFailure.self) {
            try cut.expectFit(ofFiles: ColdBackup.address + "/2")
        }
        let (id, index) = (ColdBackup.share.group, LogIndex(1))
        let old = CapturedState(
            of: MessageMachine(group: id), at: index, time: WallTime(milliseconds: 0),
            rules: MachineRules())
        _ = try cut.add(id, at: index, state: old.encode())
        #expect(throws: BackupFailure.self) { try cut.expectFit(ofFiles: newAddress) }
    }

    @Test("a group that is recovered from a backup gets its cold parts too")
    func recovery() throws {
        let backup = try ColdBackup()
        let making = RebuiltImageMaking<MessageMachine>(
            ColdBackup.share, from: .captured(backup.state, at: backup.manifest.groups[0].index),
            under: ColdBackup.rules, voter: (NodeID(1), ReplicaID(1)))
        let image = try #require(making.restore() as? RebuiltImage.Outcome).get()
        #expect(image.parts == backup.cold.map(\.part) + [backup.local])
    }
}

/// The objects below `newAddress`.
private final class MemoryPrefix {
    var objects: [String: Bytes] = [:]
    private(set) var requestsCount = 0
    private(set) var writesCount = 0
    /// Runs before each request, and may answer in its place.
    var fault: (ObjectRequest.Action) throws -> ObjectResult? = { _ in nil }

    func restore(_ backup: ColdBackup) throws {
        let prefix = RestoredPrefix(newAddress, for: backup.manifest)
        try prefix.reserve { try $0.map(perform) }
        for part in backup.cold { try prefix.fill([part]) { try $0.map(perform) } }
    }

    func expectRefusal(of backup: ColdBackup, _ reason: String) {
        let failure = #expect(throws: BackupFailure.self) { try restore(backup) }
        #expect(failure?.description.contains(reason) == true)
    }

    private func perform(_ request: ObjectRequest) throws -> ObjectResult {
        #expect(request.address.hasPrefix(newAddress))
        requestsCount += 1
        if let result = try fault(request.action) { return result }
        switch request.action {
        case .read(let key): return objects[key].map { .bytes($0) } ?? .missing
        case .list:
            let folder = (request.address + "/").dropFirst(newAddress.count + 1)
            let listed = objects.filter { $0.key.hasPrefix(folder) }.map {
                ListedObject(key: String($0.dropFirst(folder.count)), bytesCount: $1.count)
            }
            return .page(listed, next: nil)
        case .writeIfAbsent(let key, _) where objects[key] != nil: return .exists
        case .write(let key, let bytes), .writeIfAbsent(let key, let bytes):
            (objects[key], writesCount) = (bytes, writesCount + 1)
            return .done
        case .delete: return .failure("a restore must delete nothing")
        }
    }
}

struct RestoredPrefixTests {
    private let backup: ColdBackup
    private let prefix = MemoryPrefix()

    init() throws { backup = try ColdBackup() }

    @Test("a restore survives an interruption or another machine at any request")
    func interrupted() throws {
        try prefix.restore(backup)
        #expect(backup.cold.allSatisfy { prefix.objects[$0.part.objectKey] == $0.bytes })
        for request in 1...prefix.requestsCount {
            let (broken, shared) = (MemoryPrefix(), MemoryPrefix())
            broken.fault = { _ in broken.requestsCount == request ? .failure("gone") : nil }
            broken.expectRefusal(of: backup, "gone")
            try broken.restore(backup)
            #expect(broken.objects == prefix.objects && broken.writesCount == 3)
            shared.fault = { _ in
                if shared.requestsCount == request { try shared.restore(backup) }
                return nil
            }
            try shared.restore(backup)
            #expect(shared.objects == prefix.objects)
        }
    }

    @Test(
        "a used prefix is refused and stays unchanged",
        arguments: [
            ("owner", "a cluster owns"), ("restored", "another backup"), ("a", "not empty"),
        ])
    func used(key: String, reason: String) {
        prefix.objects[key] = Bytes("other")
        prefix.expectRefusal(of: backup, reason)
        #expect(prefix.writesCount == 0)
    }

    @Test("a restore stops once a cluster has claimed the prefix")
    func claimed() {
        prefix.fault = { action in
            if case .write = action { prefix.objects[ObjectRequest.ownerKey] = Bytes("id") }
            return nil
        }
        prefix.expectRefusal(of: backup, "a cluster owns")
        #expect(prefix.objects[backup.cold[1].part.objectKey] == nil)
    }

    @Test("without conditional writes, the claim of another restore refuses the prefix")
    func withoutCondition() throws {
        prefix.fault = { action in
            if case .writeIfAbsent(let key, _) = action { prefix.objects[key] = nil }
            return nil
        }
        for _ in 0..<2 { try prefix.restore(backup) }
        prefix.objects["restored-claims/other"] = Bytes("other")
        prefix.expectRefusal(of: backup, "another backup")
    }

    @Test("a repeat replaces wrong bytes, and notices a server that drops writes")
    func wrongServer() throws {
        try prefix.restore(backup)
        let whole = prefix.objects
        prefix.objects[backup.cold[0].part.objectKey] = Bytes("file 9")
        prefix.fault = { if case .write = $0 { .done } else { nil } }
        prefix.expectRefusal(of: backup, "does not return it")
        prefix.fault = { _ in nil }
        try prefix.restore(backup)
        #expect(prefix.objects == whole)
    }
}
