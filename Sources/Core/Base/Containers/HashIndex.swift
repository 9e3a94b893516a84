/// A hash index over elements that are stored elsewhere, such as in an array. It maps the hash of
/// an element's key to the element's number, such as its position in that array.
///
/// An element takes one slot of eight bytes, which contains a 32-bit hash and its number. The
/// caller compares the key itself. Clients may choose the keys if each process seeds the hash
/// differently: then nobody can prepare keys that collide. The index cannot be iterated, so
/// the seed changes no result.
public struct HashIndex: Sendable {
    /// The hash in the upper 32 bits, the number plus one in the lower ones; 0 is a free slot. Open
    /// addressing with linear probing. The number of slots is a power of two, and at most five
    /// eighths are used.
    @usableFromInline var slots: [UInt64] = []
    public private(set) var count = 0

    public init() {}

    /// Returns the number with this hash for which `matches` returns true.
    @inlinable
    public func find(_ hash: UInt32, where matches: (UInt32) -> Bool) -> UInt32? {
        slots.withUnsafeBufferPointer { slots in
            guard !slots.isEmpty else { return nil }
            let mask = slots.count - 1
            var position = Int(hash) & mask
            while slots[position] != 0 {
                if slots[position] >> 32 == hash {
                    let number = UInt32(truncatingIfNeeded: slots[position]) - 1
                    if matches(number) { return number }
                }
                position = (position + 1) & mask
            }
            return nil
        }
    }

    /// - Precondition: the index does not contain the number.
    public mutating func insert(_ number: UInt32, hash: UInt32) {
        if (count + 1) * 8 > slots.count * 5 { grow() }
        slots.withUnsafeMutableBufferPointer { Self.put(Self.slot(number, hash), into: $0) }
        count += 1
    }

    /// - Precondition: the index contains the number under this hash.
    public mutating func remove(_ number: UInt32, hash: UInt32) {
        let removed = Self.slot(number, hash)
        count -= 1
        slots.withUnsafeMutableBufferPointer { slots in
            let mask = slots.count - 1
            var hole = Int(hash) & mask
            while slots[hole] != removed {
                invariant(slots[hole] != 0, "\(number) is not in the index")
                hole = (hole + 1) & mask
            }
            // Move entries back that a collision had displaced past the hole, so that no deletion
            // marks are needed.
            var next = (hole + 1) & mask
            while slots[next] != 0 {
                let home = Int(slots[next] >> 32) & mask
                if (next - home) & mask >= (next - hole) & mask {
                    slots[hole] = slots[next]
                    hole = next
                }
                next = (next + 1) & mask
            }
            slots[hole] = 0
        }
    }

    public mutating func reserve(_ count: Int) {
        while count * 8 > slots.count * 5 { grow() }
    }

    private static func slot(_ number: UInt32, _ hash: UInt32) -> UInt64 {
        invariant(number < .max, "the index has no slot for \(number)")
        return UInt64(hash) << 32 | UInt64(number + 1)
    }

    private mutating func grow() {
        let old = slots
        slots = [UInt64](repeating: 0, count: max(4, old.count * 2))
        slots.withUnsafeMutableBufferPointer { slots in
            for slot in old where slot != 0 { Self.put(slot, into: slots) }
        }
    }

    @inline(__always)
    private static func put(_ slot: UInt64, into slots: UnsafeMutableBufferPointer<UInt64>) {
        let mask = slots.count - 1
        var position = Int(slot >> 32) & mask
        while slots[position] != 0 { position = (position + 1) & mask }
        slots[position] = slot
    }
}
