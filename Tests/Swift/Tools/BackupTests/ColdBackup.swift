import Backup
import Base
import MessageWire
import Messages
import Replication
import Testing

/// The backup of a message group with two cold attachment parts, a local part, and a part that is
/// pending deletion.
struct ColdBackup {
    static let address = "s3://files/chat"
    static let share = GroupShare(ReplicaGroupID(100), partitions: .allPartitions)
    static let rules = MachineRules(version: MachineRules.newestVersion(in: .fifth), shardsCount: 1)

    let cold: [(part: AttachmentPart, bytes: Bytes)]
    let local: AttachmentPart
    let state: Bytes
    let cut: CutCheck
    let manifest: BackupManifest

    /// - Parameter isLeaving: whether `bucket off` is under way.
    init(at time: WallTime = WallTime(milliseconds: 1_800_000_000_000), isLeaving: Bool = false)
        throws
    {
        var (machine, index) = (MessageMachine(group: Self.share.group), LogIndex.zero)
        machine.follow(Self.rules)
        func apply(_ command: Bytes) {
            var effects: [AppliedChange] = []
            index = index.next
            let position = AppliedPosition(index: index, time: time, rules: Self.rules)
            _ = machine.apply(command, at: position, into: &effects)
        }
        func order(_ command: AttachmentCommand) {
            apply(MessageCommand.attachment(command).encoded())
        }
        func content(of id: AttachmentID) -> Bytes { Bytes("file \(id.rawValue)") }
        let user = UserID(1)
        for number: UInt64 in 1...4 {
            let id = AttachmentID(number)
            let upload = Upload(owner: user, name: Bytes("a"), type: Bytes("a/b"), bytesCount: 6)
            order(.create(id, upload, quotaBytes: 1 << 30))
            order(.append(id, by: user, offset: 0, content(of: id), chunkEnd: 6))
        }
        order(.bucket(.turnOn(address: Self.address)))
        apply(machine.flushCommand(stamp: 5))
        let (parts, epoch) = (machine.flushedParts, try #require(machine.bucket).epoch)
        try #require(parts.count == 4)
        order(.bucket(.step(.copied(Array(parts[..<3])), epoch: epoch)))
        order(.bucket(.step(.cool, epoch: epoch)))
        apply(machine.flushCommand(stamp: 6))
        order(.delete(parts[2].attachment, by: user))
        if isLeaving {
            order(.bucket(.turnOff))
            apply(machine.flushCommand(stamp: 7))
        }
        try #require(machine.partsPendingDeletion == [parts[2]])
        let state = CapturedState(of: machine, at: index, time: time, rules: Self.rules).encode()
        var cut = CutCheck(of: try #require(BackupGroups([Self.share])))
        let group = try cut.add(Self.share.group, at: index, state: state)
        manifest = BackupManifest(cluster: "harbor", time: time, groups: [group])
        cold = parts[..<2].map { ($0, content(of: $0.attachment)) }
        (local, self.state, self.cut) = (parts[3], state, cut)
    }
}
