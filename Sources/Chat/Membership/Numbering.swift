internal import Base

/// Maps the index of a user or chat in the state's array, its "place", to its id and back. Ids
/// count from 1, and jump ahead after each election, restore or recovery, so that the id of a lost
/// user or chat is never assigned again.
///
/// If there are several membership groups, each assigns only ids that hash to its own partitions.
/// So no two groups assign the same id.
struct Numbering: Sendable {
    private struct Jump: Sendable {
        let place: Int
        /// The id of the element at `place`.
        let id: UInt64
    }

    /// Ascending by place and by id.
    private var jumps: [Jump] = []
    /// A group that has only some of the partitions lists all its ids here, and does not use
    /// `jumps`.
    private var table: Table?

    private struct Table: Sendable {
        let partitions: PartitionRange
        /// Ascending.
        var ids = ChunkedArray<UInt64>()
        var next: UInt64
    }

    init() {}

    /// For a successor in a split, whose parent has assigned the ids below `next`.
    init(in partitions: PartitionRange, from next: UInt64) {
        table = Table(partitions: partitions, next: Self.firstID(from: next, in: partitions))
    }

    /// The first id from `lowest` on that hashes to one of these partitions.
    static func firstID(from lowest: UInt64, in partitions: PartitionRange) -> UInt64 {
        guard partitions != .allPartitions else { return lowest }
        return (lowest...UInt64.max).first { partitions.contains(.inAccounts(id: $0)) } ?? .max
    }

    /// In a split, appends the id of a user or chat that the successor takes over.
    mutating func keep(_ id: UInt64) { table?.ids.append(id) }

    /// Call it when a new user or chat has got the next id.
    mutating func advance() {
        guard let next = table?.next, let partitions = table?.partitions else { return }
        table?.ids.append(next)
        table?.next = Self.firstID(from: next + 1, in: partitions)
    }

    /// Whether the table lists exactly this many ids. True if there is no table.
    func hasIDs(for count: Int) -> Bool { table.map { $0.ids.count == count } ?? true }

    func id(at place: Int) -> UInt64 {
        if let table { return place < table.ids.count ? table.ids[place] : table.next }
        let next: Int = jumps.indices.lowerBound { jumps[$0].place <= place }
        guard next > 0 else { return UInt64(place) + 1 }
        let jump: Jump = jumps[next - 1]
        return jump.id + UInt64(place - jump.place)
    }

    /// Nil if none of the first `count` elements has this id.
    func place(of id: UInt64, among count: Int) -> Int? {
        if let ids = table?.ids {
            let place = (0..<ids.count).lowerBound { ids[$0] < id }
            return place < min(count, ids.count) && ids[place] == id ? place : nil
        }
        let next: Int = jumps.indices.lowerBound { jumps[$0].id <= id }
        let end: Int = next < jumps.count ? min(count, jumps[next].place) : count
        guard next > 0 else { return id > 0 && id <= UInt64(end) ? Int(id) - 1 : nil }
        let jump: Jump = jumps[next - 1]
        let offset: UInt64 = id - jump.id
        return offset < UInt64(max(0, end - jump.place)) ? jump.place + Int(offset) : nil
    }

    /// Raises the id that the next element, at `place`, gets.
    mutating func raise(by step: CounterJump, at place: Int) {
        let next: UInt64 = id(at: place)
        let raised: UInt64 = step.raising(next)
        if raised > next { jump(to: raised, at: place) }
    }

    /// Makes `id` the next id.
    ///
    /// - Precondition: no element has `place` yet, and `id` is above the id that the next element
    ///   would otherwise get.
    mutating func jump(to id: UInt64, at place: Int) {
        if let partitions = table?.partitions {
            table?.next = Self.firstID(from: id, in: partitions)
            return
        }
        jumps.removeAll { $0.place >= place }
        jumps.append(Jump(place: place, id: id))
    }
}

extension Numbering: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeList(jumps) { $0.write(UInt32($1.place), $1.id) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.read(UInt32.self)) {
            let jump = Jump(place: Int(try reader.read(UInt32.self)), id: try reader.read())
            let isAscending = jump.place > jumps.last?.place ?? -1 && jump.id > id(at: jump.place)
            // The bound keeps later additions to the id from overflowing.
            try reader.expect(isAscending && jump.id < 1 << 62, "a jump to id \(jump.id)")
            jumps.append(jump)
        }
    }
}

extension Numbering {
    func encodeTable(into writer: inout ByteWriter) {
        guard let table else { unreachable("a group with all partitions has no table of ids") }
        writer.write(table.next, UInt32(table.ids.count))
        for place in 0..<table.ids.count { writer.write(table.ids[place]) }
    }

    init(_ reader: inout ByteReader, in partitions: PartitionRange) throws(DecodeFailure) {
        var table = Table(partitions: partitions, next: try reader.read())
        try reader.expect(table.next < 1 << 62, "next id \(table.next)")
        var last: UInt64 = 0
        for _ in 0..<(try reader.read(UInt32.self)) {
            let id = try reader.read(UInt64.self)
            try reader.expect(last < id && id < table.next, "order of ids")
            table.ids.append(id)
            last = id
        }
        self.table = table
    }
}
