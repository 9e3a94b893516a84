internal import Base

/// The slots of some znodes, ascending, four bytes each.
///
/// Slot numbers depend on a replica's history, snapshots included, so their order must never be
/// observable.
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

    mutating func removeAll() { slots = [] }

    private func lowerBound(of slot: UInt32) -> Int {
        slots.indices.lowerBound { slots[$0] < slot }
    }
}
