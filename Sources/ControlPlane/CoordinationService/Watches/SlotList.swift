import Base

/// A sorted set of connections, each given by its slot, which is its index in `ConnectionTable`.
struct SlotList: Sendable {
    private(set) var slots: [Int32] = []

    var isEmpty: Bool { slots.isEmpty }

    mutating func insert(_ slot: Int32) {
        let index = lowerBound(of: slot)
        if index < slots.count, slots[index] == slot { return }
        slots.insert(slot, at: index)
    }

    mutating func remove(_ slot: Int32) {
        let index = lowerBound(of: slot)
        if index < slots.count, slots[index] == slot { slots.remove(at: index) }
    }

    mutating func formUnion(_ other: SlotList) {
        if slots.isEmpty {
            slots = other.slots
        } else {
            for slot in other.slots { insert(slot) }
        }
    }

    /// Returns all slots and empties the list.
    mutating func take() -> SlotList {
        let taken = self
        slots = []
        return taken
    }

    private func lowerBound(of slot: Int32) -> Int {
        slots.indices.lowerBound { slots[$0] < slot }
    }
}
