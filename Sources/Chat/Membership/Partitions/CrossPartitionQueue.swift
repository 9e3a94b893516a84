internal import Base
internal import MembershipWire

/// The cross-partition commands that a group has queued and not removed yet, and how far it has
/// applied the commands of other groups.
///
/// A leader can fail after it has sent a batch and before it has recorded that, so commands arrive
/// more than once. Yet each must be applied once, and in order. So a group numbers its commands,
/// and a batch always begins with the oldest command that waits for the receiving group. The
/// receiver then needs only the highest applied number of each sending partition to skip
/// duplicates. If a batch began where the previous one ended, it could arrive first or alone. The
/// receiver would then take the earlier commands for duplicates, and they would be lost.
///
/// Queues and numbers by group would be simpler, but a split replaces the group at either end while
/// commands wait. Partitions outlive splits. So both ends of a command are partitions, successors
/// continue their parent's numbers, and a split only divides the queues.
struct CrossPartitionQueue: Sendable {
    private static let batchCommandsMaximum = 1_024
    /// The size limit of a batch. A batch of a single command may be larger, because
    /// `CrossPartitionCommand.claimed` forwards a whole `MembershipCommand`.
    private static let batchBytes = 128 << 10

    /// One queue for each receiving partition. Each queue is ascending by number, and none is
    /// empty.
    private(set) var queues: SortedMap<PartitionID, [SentCrossPartitionCommand]> = SortedMap()
    private(set) var count = 0
    private(set) var lastNumber: UInt64 = 0
    /// For each sending partition, the highest number among its commands that this group has
    /// applied. The receiving partition need not be recorded: a batch is for the whole group and
    /// leaves out no earlier command, so all of that sender's commands to this group with lower
    /// numbers are applied too.
    var applied: SortedMap<PartitionID, UInt64> = SortedMap()
    /// For each sending partition, the highest number that was removed from the queues, and the
    /// receiver of that command. `CrossPartitionCut` uses it to verify a backup.
    private(set) var removed: SortedMap<PartitionID, (receiver: PartitionID, number: UInt64)> =
        SortedMap()

    init() {}

    /// Returns the command's number.
    mutating func append(
        _ command: CrossPartitionCommand, from sender: PartitionID, to receiver: PartitionID
    ) -> UInt64 {
        lastNumber &+= 1
        count += 1
        queues[receiver, default: []].append(
            SentCrossPartitionCommand(
                sender: sender, number: lastNumber, body: command.encoded().detached()))
        return lastNumber
    }

    func batch(for receivers: PartitionRange) -> CrossPartitionBatch? {
        var oldest: [SentCrossPartitionCommand] = []
        for place in places(of: receivers) {
            oldest += queues.values[place].prefix(Self.batchCommandsMaximum)
        }
        oldest.sort { $0.number < $1.number }
        var bytes = 0
        let taken = oldest.prefix(Self.batchCommandsMaximum).prefix { sent in
            defer { bytes += sent.body.count }
            return bytes == 0 || bytes + sent.body.count <= Self.batchBytes
        }
        return taken.isEmpty ? nil : CrossPartitionBatch(commands: Array(taken))
    }

    mutating func remove(for receivers: PartitionRange, through last: UInt64) {
        for receiver in Array(queues.keys[places(of: receivers)]) {
            let queue = queues[receiver] ?? []
            let end = queue.indices.lowerBound { queue[$0].number <= last }
            for sent in queue[..<end] where sent.number > removed[sent.sender]?.number ?? 0 {
                removed[sent.sender] = (receiver, sent.number)
            }
            count -= end
            queues[receiver] = end < queue.count ? Array(queue[end...]) : nil
        }
    }

    private func places(of receivers: PartitionRange) -> Range<Int> {
        let first = queues.lowerBound(of: PartitionID(receivers.lowerBound))
        return first..<queues.lowerBound(of: PartitionID(receivers.upperBound))
    }

    /// Forgets which commands were removed for these receivers. They may have lost commands that
    /// they had applied, and the check of a backup (`CrossPartitionCut`) must not expect those.
    mutating func forgetRemoved(for receivers: PartitionRange) {
        for sender in removed.filter({ receivers.contains($0.value.receiver) }).map(\.key) {
            removed[sender] = nil
        }
    }

    /// Moves the numbers ahead after a recovery or a restore: by 2^32, and at least to `number`.
    /// The lost log entries have used further numbers, and receivers would skip new commands with
    /// those numbers as duplicates. The cap of 2^63 prevents an overflow.
    mutating func skip(to number: UInt64) {
        lastNumber = max(min(lastNumber, 1 << 63) + 1 << 32, number)
    }

    /// What a successor with these partitions takes over: the waiting commands that its partitions
    /// have sent, the parent's last number, and all applied numbers.
    ///
    /// A command carries what its caller has read about users of other groups, such as their blocks
    /// (`UserFacts`), with their group's `lastNumber`. If a higher number from such a user's
    /// partition has been applied since, `mayMissBlock` makes the caller read again. But suppose
    /// that the caller reads from the parent, one of the parent's users then blocks another, and
    /// the command reaches a successor. The block stayed within one group, so it got no number.
    /// Therefore each successor uses up one number, and records it as applied for each partition of
    /// its sibling. All that was read from the parent then counts as outdated.
    func kept(by partitions: PartitionRange, of parent: PartitionRange) -> CrossPartitionQueue {
        var kept = CrossPartitionQueue()
        (kept.lastNumber, kept.applied) = (lastNumber &+ 1, applied)
        for sibling in parent where !partitions.contains(sibling) {
            kept.applied[PartitionID(sibling)] = kept.lastNumber
        }
        for (receiver, queue) in queues {
            let own = queue.filter { partitions.contains($0.sender) }
            if !own.isEmpty { kept.queues[receiver] = own }
            kept.count += own.count
        }
        for (sender, last) in removed where partitions.contains(sender) {
            kept.removed[sender] = last
        }
        return kept
    }
}

/// The numbers of a group's cross-partition commands at one moment. The verification of a backup
/// compares them between groups, to see whether the groups' states fit together.
public struct CrossPartitionCut: Sendable {
    let partitions: PartitionRange
    let queue: CrossPartitionQueue

    /// Whether the two states fit together: this group has sent every command that the receiver has
    /// applied, and the receiver has applied every command that this group has removed.
    public func agrees(with receiver: CrossPartitionCut) -> Bool {
        receiver.queue.applied.allSatisfy {
            !partitions.contains($0.key) || $0.value <= queue.lastNumber
        }
            && queue.removed.allSatisfy { sender, last in
                !receiver.partitions.contains(last.receiver)
                    || last.number <= receiver.queue.applied[sender] ?? 0
            }
    }
}

extension CrossPartitionQueue: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(lastNumber, queues.keys, queues.values, applied.keys, applied.values)
        writer.writeList(removed.keys) { $0.write($1) }
        for last in removed.values { writer.write(last.receiver, last.number) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (receivers, waiting): ([PartitionID], [[SentCrossPartitionCommand]])
        let (senders, numbers): ([PartitionID], [UInt64])
        (lastNumber, receivers, waiting, senders, numbers) = try reader.readFields()
        for (receiver, queue) in zip(receivers, waiting) where !queue.isEmpty {
            queues[receiver] = queue.map {
                SentCrossPartitionCommand(
                    sender: $0.sender, number: $0.number, body: $0.body.detached())
            }
            count += queue.count
        }
        for (sender, number) in zip(senders, numbers) { applied[sender] = number }
        for sender in try reader.readList(of: PartitionID.self) {
            removed[sender] = (try reader.read(), try reader.read())
        }
    }
}

extension CrossPartitionQueue {
    func checkInvariants() {
        let waiting = queues.values.reduce(0) { $0 + $1.count }
        invariant(count == waiting, "the queue counts \(count) of \(waiting) commands")
        for (receiver, queue) in queues {
            let numbers = queue.map(\.number)
            invariant(
                numbers.isAscending && numbers.last.map { $0 <= lastNumber } == true,
                "commands \(numbers) wait for \(receiver), and the last one was \(lastNumber)")
        }
    }
}
