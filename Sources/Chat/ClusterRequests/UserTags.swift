import Base

/// A set of pairs of a user and a 16-bit value, the tag, in slots of four bytes. The caller gives
/// the tags their meaning, such as a counter or the node on which the user has a session.
///
/// User ids are mostly dense. So each range of 65,536 ids has a hash table of its own, a segment,
/// which stores only the low 16 bits of an id. All tags of a user lie side by side, so an access
/// usually misses the processor's cache once. A segment is small enough to grow within one
/// iteration of the event loop.
struct UserTags: Sendable {
    /// Any number but 0, which marks a free slot.
    typealias Tag = UInt16

    private struct Slot: Equatable, Sendable {
        var lowBits: UInt16 = 0
        var tag: Tag = 0
    }

    /// A table with linear probing, whose size is a power of two. A quarter or more stays free.
    private struct Segment: Sendable {
        /// The lowest id of the segment's range.
        let first: UserID
        var slots = [Slot](repeating: Slot(), count: 4)
        var count = 0

        /// The slot at which the search for an id begins, by Fibonacci hashing.
        func home(of lowBits: UInt16) -> Int {
            (Int(UInt32(lowBits) &* 0x9E37_79B9) &* slots.count) >> 32
        }

        func wrapped(_ place: Int) -> Int { place & (slots.count &- 1) }

        /// The first matching slot of the user, or else the free slot after all of them.
        @inline(__always)
        func place(of lowBits: UInt16, where matches: (Tag) -> Bool) -> Int {
            var place = home(of: lowBits)
            while true {
                let slot = slots[place]
                if slot.tag == 0 || slot.lowBits == lowBits && matches(slot.tag) { return place }
                place = wrapped(place &+ 1)
            }
        }

        @inline(__always)
        mutating func update(
            _ lowBits: UInt16, where matches: (Tag) -> Bool, _ change: (Tag?) -> Tag?
        ) -> Tag? {
            let place = place(of: lowBits, where: matches)
            let old = slots[place].tag == 0 ? nil : slots[place].tag
            switch (change(old), old != nil) {
            case (let tag?, true): slots[place].tag = tag
            case (let tag?, false): insert(Slot(lowBits: lowBits, tag: tag))
            case (nil, true): remove(at: place)
            case (nil, false): break
            }
            return old
        }

        mutating func insert(_ slot: Slot) {
            if count >= slots.count / 4 * 3 {
                let old = slots
                (slots, count) = (Array(repeating: Slot(), count: 2 * old.count), 0)
                for kept in old where kept.tag != 0 { insert(kept) }
            }
            let free = place(of: slot.lowBits) { _ in false }
            slots[free] = slot
            count += 1
        }

        /// Empties a slot, and moves later slots back into the hole, so that no search stops there
        /// too early.
        mutating func remove(at place: Int) {
            var (hole, next) = (place, wrapped(place + 1))
            while slots[next].tag != 0 {
                if wrapped(next - home(of: slots[next].lowBits)) >= wrapped(next - hole) {
                    slots[hole] = slots[next]
                    hole = next
                }
                next = wrapped(next + 1)
            }
            slots[hole] = Slot()
            count -= 1
        }
    }

    private var segments: [Segment] = []
    /// The index in `segments` for the high bits of an id.
    private var numbers = HashTable<UserID, Int>()
    /// A sum of what `prefetch` has read. Storing it keeps the compiler from removing the reads.
    private var prefetched: Tag = 0

    var segmentsCount: Int { segments.count }

    var allocatedBytes: Int {
        segments.reduce(numbers.allocatedBytes) { $0 + $1.slots.count * MemoryLayout<Slot>.stride }
    }

    private static func split(_ user: UserID) -> (high: UserID, low: UInt16) {
        (UserID(rawValue: user.rawValue >> 16), UInt16(truncatingIfNeeded: user.rawValue))
    }

    /// Reads the users' slots in a tight loop, in which the processor overlaps the cache misses.
    mutating func prefetch(_ users: [UserID]) {
        var sum: Tag = 0
        for user in users {
            let (high, low) = Self.split(user)
            guard let number = numbers[high] else { continue }
            sum &+= segments[number].slots[segments[number].home(of: low)].tag
        }
        prefetched = sum
    }

    @inline(__always)
    func first(of user: UserID, where matches: (Tag) -> Bool) -> Tag? {
        let (high, low) = Self.split(user)
        guard let number = numbers[high] else { return nil }
        let tag = segments[number].slots[segments[number].place(of: low, where: matches)].tag
        return tag == 0 ? nil : tag
    }

    /// Replaces the user's matching tag with the result of `change`, and returns the old one. Nil
    /// stands for no tag, so this also adds and removes.
    @inline(__always) @discardableResult
    mutating func update(
        _ user: UserID, where matches: (Tag) -> Bool, _ change: (Tag?) -> Tag?
    ) -> Tag? {
        let (high, low) = Self.split(user)
        let number = numbers[high] ?? segments.count
        if number == segments.count {
            numbers[high] = number
            segments.append(Segment(first: UserID(rawValue: high.rawValue << 16)))
        }
        return segments[number].update(low, where: matches, change)
    }

    /// Removes the matching pairs of one segment, and returns them.
    mutating func removeAll(
        inSegment number: Int, where matches: (Tag) -> Bool
    ) -> [(user: UserID, tag: Tag)] {
        let first = segments[number].first.rawValue
        let pairs = segments[number].slots.filter { $0.tag != 0 && matches($0.tag) }
            .map { (user: UserID(rawValue: first | UInt64($0.lowBits)), tag: $0.tag) }
        for (user, tag) in pairs { update(user, where: { $0 == tag }, { _ in nil }) }
        return pairs
    }
}
