internal import Base

/// A set of chats that takes 8 bytes for each in memory, and about 3 in a snapshot.
struct ChatSet: Sendable {
    /// The chats of each partition, ascending. It has no partitions until a chat is added.
    private var partitions: [[ChatID]] = []

    init() {}

    var isEmpty: Bool { partitions.allSatisfy { $0.isEmpty } }

    /// Ascending.
    subscript(partition: Int) -> [ChatID] { partitions.isEmpty ? [] : partitions[partition] }

    func contains(_ chat: ChatID) -> Bool {
        guard !partitions.isEmpty else { return false }
        let chats: [ChatID] = partitions[ChatTable.partition(of: chat)]
        let place: Int = chats.indices.lowerBound { chats[$0] < chat }
        return place < chats.count && chats[place] == chat
    }

    /// - Precondition: the chats ascend, belong to this partition, and are not in the set yet.
    mutating func add(_ chats: [ChatID], to partition: Int) {
        guard !chats.isEmpty else { return }
        if partitions.isEmpty {
            partitions = [[ChatID]](repeating: [], count: Int(Limits.partitionsCount))
        }
        // Appending to the old array could double its memory. The old ids are copied in runs.
        let old: [ChatID] = partitions[partition]
        var all: [ChatID] = []
        all.reserveCapacity(old.count + chats.count)
        var start: Int = 0
        for chat in chats {
            let end: Int = (start..<old.count).lowerBound { old[$0] < chat }
            all.append(contentsOf: old[start..<end])
            all.append(chat)
            start = end
        }
        all.append(contentsOf: old[start...])
        partitions[partition] = all
    }

    func keeping(_ range: PartitionRange) -> ChatSet {
        var kept: ChatSet = self
        for partition in partitions.indices where !range.contains(UInt16(partition)) {
            kept.partitions[partition] = []
        }
        return kept
    }
}

extension ChatSet: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        for partition in 0..<Int(Limits.partitionsCount) {
            writer.writeVarint(count: self[partition].count)
            var previous: UInt64 = 0
            for chat in self[partition] {
                writer.writeVarint(chat.rawValue - previous)
                previous = chat.rawValue
            }
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for partition in 0..<Int(Limits.partitionsCount) {
            var chats: [ChatID] = []
            var id: UInt64 = 0
            for _ in 0..<(try reader.readVarintCount()) {
                let step: UInt64 = try reader.readVarint(upTo: UInt64.max - id)
                id += step
                let isInPlace: Bool = step > 0 && ChatTable.partition(of: ChatID(id)) == partition
                try reader.expect(isInPlace, "order of a set of chats")
                chats.append(ChatID(id))
            }
            add(chats, to: partition)
        }
    }
}
