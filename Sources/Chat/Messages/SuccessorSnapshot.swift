internal import Base

/// The state with which a successor in a split begins: that of its parent, cut to its own
/// partitions.
///
/// It keeps the parent's log index, time and flushes, so the flushed state of its chats and the
/// history files stay as they are. Before format 6 it also keeps the records of all deleted
/// messages (`Erasures`), even those of other partitions, because a split in a stored log must
/// give the same successor again.
struct SuccessorSnapshot: MachineSnapshot {
    let parent: MessageSnapshot
    let partitions: PartitionRange
    let rules: MessageRules

    func encode(into writer: inout ByteWriter) {
        invariant(parent.unwritten.isEmpty, "a successor begins with an unwritten flush")
        // The chats as of the last flush, and those that have changed since, by partition.
        var (packedPartitions, open) = (parent.packedPartitions, parent.open)
        for partition in packedPartitions.indices where !partitions.contains(UInt16(partition)) {
            packedPartitions[partition] = PackedPartition()
            open?[partition] = MessagePartition()
        }
        let erasures = parent.appendix.erasures
        let appendix = Appendix(
            attachments: parent.appendix.attachments.keeping(partitions),
            uses: parent.appendix.uses.keeping(partitions),
            erasures: rules.has(.dividedErasures) ? erasures.keeping(partitions) : erasures,
            stamps: parent.appendix.stamps)
        MessageSnapshot(
            applied: parent.applied, hooks: parent.hooks.keeping(partitions), appendix: appendix,
            lastFlush: parent.lastFlush, packedPartitions: packedPartitions, open: open
        ).encode(into: &writer)
    }
}
