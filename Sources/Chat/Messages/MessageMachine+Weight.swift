public import Base

// Measures ranges of a message group's partitions, so that a split can be planned.

extension MessageMachine {
    /// How large a group with only some of the partitions would be.
    public struct Weight: Sendable {
        /// The size of its snapshot. Unflushed entries and attachment parts are left out, because
        /// the next flush removes them from the state anyway.
        public let stateBytes: Int
        public let entriesCount: Int
        /// The size of the attachments on its disks.
        public let attachmentBytes: Int
    }

    /// Measures these partitions as if they had just been flushed and given to a successor. It
    /// encodes their state, so call it on a worker.
    public func weight(of partitions: PartitionRange) -> Weight {
        let flush = lastFlush.next(stamp: 0)
        var (packedPartitions, entriesCount) = (chats.packedPartitions, 0)
        for partition in partitions.map(Int.init) {
            let changes = chats.unwritten.map { $0.partitions[partition] } + [chats.open[partition]]
            let packed = changes.reduce(packedPartitions[partition]) {
                $0.updated(with: $1, by: flush.number)
            }
            for chat in packed.ids { entriesCount += Int(packed.chat(chat)?.head.rawValue ?? 0) }
            packedPartitions[partition] = packed
        }
        let flushed = MessageSnapshot(
            applied: applied, hooks: hooks, appendix: appendix, lastFlush: flush,
            packedPartitions: packedPartitions)
        let state = SuccessorSnapshot(parent: flushed, partitions: partitions, rules: rules)
        let files = attachments.keeping(partitions)
        return Weight(
            stateBytes: state.encode().count, entriesCount: entriesCount,
            attachmentBytes: files.storedBytes - files.coldBytes)
    }
}
