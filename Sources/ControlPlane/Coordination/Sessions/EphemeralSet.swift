internal import Base
internal import ZooKeeperWire

/// The ephemeral znodes of one session, each given by its slot, which is its index in the tree.
///
/// All replicas must delete them in the same order when the session ends. Slots differ between
/// replicas, so that order is by path. The set keeps it all the time, because sorting 200,000 paths
/// at the end would stall the node. It is divided into chunks, so that a change moves few slots.
struct EphemeralSet: Sendable {
    private static let chunkMaximum = 512

    /// No chunk is empty.
    private var chunks: [[UInt32]] = []
    private(set) var count = 0

    /// Ascending by path.
    var slots: [UInt32] { chunks.flatMap { $0 } }
    var first: UInt32? { chunks.first?.first }

    /// - Precondition: the znode is in `tree`, and not in this set.
    mutating func insert(_ slot: UInt32, in tree: ZnodeTree) {
        count += 1
        guard let (chunk, index) = position(of: slot, at: tree[slot].path, in: tree) else {
            return chunks.append([slot])
        }
        chunks[chunk].insert(slot, at: index)
        guard chunks[chunk].count > Self.chunkMaximum else { return }
        let (full, half) = (chunks[chunk], Self.chunkMaximum / 2)
        chunks[chunk] = Array(full[..<half])
        chunks.insert(Array(full[half...]), at: chunk + 1)
    }

    /// The znode may have left `tree` already.
    mutating func remove(_ slot: UInt32, at path: ZnodePath, in tree: ZnodeTree) {
        guard let (chunk, index) = position(of: slot, at: path, in: tree),
            index < chunks[chunk].count, chunks[chunk][index] == slot
        else { return }
        count -= 1
        chunks[chunk].remove(at: index)
        if chunks[chunk].isEmpty { chunks.remove(at: chunk) }
    }

    /// Where a znode stands or belongs; nil if the set is empty. It never reads `tree[slot]`.
    private func position(of slot: UInt32, at path: ZnodePath, in tree: ZnodeTree) -> (Int, Int)? {
        guard let first else { return nil }
        // A session that has ended deletes from the front.
        if first == slot { return (0, 0) }
        func isBefore(_ other: UInt32) -> Bool { other != slot && tree[other].path < path }
        // The last chunk also takes the paths that follow all others.
        let chunk = (0..<(chunks.count - 1)).lowerBound {
            isBefore(chunks[$0][chunks[$0].count - 1])
        }
        let slots = chunks[chunk]
        return (chunk, slots.indices.lowerBound { isBefore(slots[$0]) })
    }
}
