internal import Base

/// A sorted set of znodes, each given by its slot, which is its index in `ZnodeTree.nodes`.
///
/// Slots differ between replicas, for example after one has restored a snapshot. So their order
/// must never affect a reply or the replicated state.
struct SlotSet: Sendable {
    private(set) var slots: [UInt32] = []

    var count: Int { slots.count }

    mutating func insert(_ slot: UInt32) {
        let index = lowerBound(of: slot)
        if index < slots.count, slots[index] == slot { return }
        slots.insert(slot, at: index)
    }

    mutating func remove(_ slot: UInt32) {
        let index = lowerBound(of: slot)
        if index < slots.count, slots[index] == slot { slots.remove(at: index) }
    }

    private func lowerBound(of slot: UInt32) -> Int {
        slots.indices.lowerBound { slots[$0] < slot }
    }
}
