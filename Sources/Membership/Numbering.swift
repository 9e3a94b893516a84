internal import Base

/// The ids of users, or of chats, by their places in the state. They count from 1, and jump after
/// each restore or recovery.
struct Numbering: Sendable {
    private struct Jump: Sendable {
        let place: Int
        /// Of the element at `place`.
        let id: UInt64
    }

    /// Ascending by place and by id.
    private var jumps: [Jump] = []

    func id(at place: Int) -> UInt64 {
        guard let jump = jumps.last(where: { $0.place <= place }) else { return UInt64(place) + 1 }
        return jump.id + UInt64(place - jump.place)
    }

    /// Nil if none of the first `count` elements has this id.
    func place(of id: UInt64, among count: Int) -> Int? {
        var end = count
        for jump in jumps.reversed() {
            if id >= jump.id {
                let offset = id - jump.id
                return offset < UInt64(max(0, end - jump.place)) ? jump.place + Int(offset) : nil
            }
            end = min(end, jump.place)
        }
        return id > 0 && id <= UInt64(end) ? Int(id) - 1 : nil
    }

    /// - Precondition: no element has `place` yet, and `id` is above the one that it would get.
    mutating func jump(to id: UInt64, at place: Int) {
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
            try reader.expect(isAscending && jump.id < 1 << 62, "a jump to id \(jump.id)")
            jumps.append(jump)
        }
    }
}
