public import Base
public import HistoryStorage
import Membership
import MessageWire
import Messages
import Placement
import Replication

/// Checks that the states of a backup are consistent with each other.
///
/// The groups are captured one after the other, and one such set of states is a cut. They may
/// differ by changes that are still in an outbox or in a queue of cross-partition commands, because
/// a restored cluster delivers those. Any other difference is a mismatch. For example, if version 7
/// of a chat's members has left the outbox, and the message group's state has only version 6,
/// nothing would ever deliver version 7.
///
/// The check has only one state in memory at a time.
public struct CutCheck: Sendable {
    public struct Mismatch: Hashable, Sendable {
        public let chat: ChatID
        /// The version of the last change that has left the outbox.
        public let delivered: UInt64
        /// The version of the last change that the message group has applied.
        public let applied: UInt64
    }

    /// The receiver lacks a cross-partition command that the sender has removed from its queue, or
    /// has a command that was queued after the sender's capture.
    public struct CrossPartitionMismatch: Hashable, Sendable {
        public let sender: ReplicaGroupID
        public let receiver: ReplicaGroupID
    }

    private let groups: BackupGroups
    private let previous: BackupManifest?
    /// For each message group, its chats with the versions of their members that the group may have
    /// applied, according to the membership groups.
    private var expected: SortedMap<ReplicaGroupID, [(ChatID, ClosedRange<UInt64>)]> = SortedMap()
    /// The chats that a message group may have freed. Used only for lookups.
    private var deleted: Set<ChatID> = []
    /// For each membership group, which cross-partition commands it has sent and received.
    private var cuts: [(group: ReplicaGroupID, cut: CrossPartitionCut)] = []
    private var histories: [(group: BackupManifest.Group, timelines: Timelines)] = []
    /// For each message group, the random numbers that identify its flushes.
    private var stamps: SortedMap<ReplicaGroupID, FlushStamps> = SortedMap()
    public private(set) var mismatches: [Mismatch] = []
    public private(set) var crossPartitionMismatches: [CrossPartitionMismatch] = []
    /// Checks that the states have the attachments that they use.
    public private(set) var attachments = AttachmentCut()
    /// The attachment parts that the backup's cluster kept only in a bucket.
    public private(set) var coldParts: [AttachmentPart] = []
    /// The newest format of the states.
    public private(set) var format: ClusterFormat = ClusterFormat.supported.lowerBound
    /// The addresses under which the message groups keep attachments in an S3 bucket.
    private var buckets: [String] = []
    /// Whether all states are in a format that can keep attachments in a bucket.
    private var canUseBucket = true

    public var usesBucket: Bool { !buckets.isEmpty }

    /// - Parameter previous: the backup that the new one will replace. `add` refuses a state
    ///   whose history does not include the state in that backup.
    public init(of groups: BackupGroups, continuing previous: BackupManifest? = nil) {
        self.groups = groups
        self.previous = previous
    }

    /// Checks a captured state, and returns its entry for the manifest, still without history
    /// files.
    ///
    /// - Parameter state: the bytes of a `CapturedState`.
    /// - Precondition: the membership groups are added before the message groups.
    public mutating func add(
        _ id: ReplicaGroupID, at index: LogIndex, state: Bytes
    ) throws(BackupFailure) -> BackupManifest.Group {
        let share = groups.share(of: id)
        let group = BackupManifest.Group(share, at: index, flush: .none, state: state)
        let image = try group.image(in: state)
        let messages = try messages(of: group, in: image)
        var added = BackupManifest.Group(
            share, at: index, flush: messages?.lastFlush ?? .none, state: state)
        added.parts = messages?.flushedParts ?? []
        added.timeline = image.rules.timelines.presentID
        added.descent = image.rules.descent
        let timelines = image.rules.timelines
        stamps[id] = messages?.stamps
        if let previous,
            previous.group(continuedBy: added, timelines: timelines, stamps: stamps[id]) == nil
        {
            throw .otherHistory(id)
        }
        histories.append((added, timelines))
        return added
    }

    /// For each added state, in order, the flushes that belong to its history.
    public var knownHistories: [KnownHistory] {
        histories.map { group, _ in
            KnownHistory(in: group.scope, through: group.flush, stamps: stamps[group.id])
        }
    }

    /// Why the added states may not join the series that ends with this backup; nil if they may. A
    /// series is the successive backups of one cluster in a bucket, in which each new backup may
    /// delete older ones.
    ///
    /// A restored cluster continues the history of its backup. But it may be a test restore that
    /// runs beside the real cluster, whose backups it must not delete.
    public func objection(toSeriesOf backup: BackupManifest) -> String? {
        for (group, timelines) in histories {
            guard
                let known = backup.group(
                    continuedBy: group, timelines: timelines, stamps: stamps[group.id])
            else {
                return "the newest backup has another or a longer history of \(group.id) than the"
                    + " cluster"
            }
            if timelines.hasRestore(after: known.timeline) { return "the cluster was restored" }
        }
        return nil
    }

    /// Decodes the state of a group in an existing backup, and compares it with the states before
    /// it, as `add` does. Returns the state's last flush.
    @discardableResult
    public mutating func open(
        _ group: BackupManifest.Group, state: Bytes
    ) throws(BackupFailure) -> HistoryFlush {
        try messages(of: group, in: try group.image(in: state))?.lastFlush ?? .none
    }

    /// The address under which the backup's cluster keeps attachments in a bucket, if that equals
    /// `address` or contains it.
    public func attachmentPrefix(around address: String) -> String? {
        buckets.first { (address + "/").hasPrefix($0 + "/") }
    }

    /// Throws if the states show that the restored cluster cannot keep its attachments at
    /// `address`.
    public func expectFit(ofFiles address: String) throws(BackupFailure) {
        guard canUseBucket else {
            let reason = "the backup is from before format 5, so it has none in a bucket"
            throw .prefix(address, reason: reason + ". Omit --files")
        }
        // A restore accepts only a prefix that is empty and that no cluster owns
        // (`RestoredPrefix`). A prefix inside that of the backup's cluster would pass both tests,
        // so it is refused here.
        guard let outer = buckets.first(where: { address.hasPrefix($0 + "/") }) else { return }
        throw .prefix(address, reason: "it is inside \(outer), which the backup's cluster uses")
    }

    private mutating func compare(_ cut: CrossPartitionCut, of group: ReplicaGroupID) {
        for other in cuts {
            if !other.cut.agrees(with: cut) {
                crossPartitionMismatches.append(
                    CrossPartitionMismatch(sender: other.group, receiver: group))
            }
            if !cut.agrees(with: other.cut) {
                crossPartitionMismatches.append(
                    CrossPartitionMismatch(sender: group, receiver: other.group))
            }
        }
        cuts.append((group, cut))
    }

    /// Decodes a state and compares it with the earlier states. Returns the state machine of a
    /// message group, and nil for a membership group.
    private mutating func messages(
        of group: BackupManifest.Group, in image: StateImage
    ) throws(BackupFailure) -> MessageMachine? {
        format = max(format, image.rules.format)
        guard GroupNumbers.storesMessages(group.id) else {
            let accounts = try group.machine(MembershipMachine.self, in: image)
            accounts.forEachChat { chat, versions in
                expected[groups.messages.group(of: chat), default: []].append((chat, versions))
                if accounts.hasRecordOfDeleted(chat) { deleted.insert(chat) }
            }
            compare(accounts.crossPartitionCut, of: group.id)
            attachments.add(accounts)
            return nil
        }
        let messages = try group.machine(MessageMachine.self, in: image)
        canUseBucket = canUseBucket && image.rules.has(.attachmentsInBucket)
        if let address = messages.bucket?.address { buckets.append(address) }
        coldParts += messages.coldParts
        attachments.add(messages)
        for (chat, versions) in expected.removeValue(forKey: group.id) ?? [] {
            if messages.hasFreed(chat), deleted.contains(chat) { continue }
            let applied = messages.membersVersion(of: chat)
            guard !versions.contains(applied) else { continue }
            mismatches.append(
                Mismatch(chat: chat, delivered: versions.lowerBound, applied: applied))
        }
        return messages
    }
}
