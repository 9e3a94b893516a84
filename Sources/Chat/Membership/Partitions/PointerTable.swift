internal import Base

/// Says which user or chat of another membership group has a `UniqueKey`, such as a name.
struct Pointer: Hashable, Sendable, ByteCodable {
    /// Reserves a key while another group is creating the user or chat that will have it.
    static let claim = Pointer(to: 0)

    let id: UInt64
    /// If the key is a device's push token, the log index at which the user registered it. A late
    /// cross-partition command that removes the token names this index, and so cannot remove a
    /// newer registration.
    let ticket: LogIndex

    init(to id: UInt64, ticket: LogIndex = .zero) {
        self.id = id
        self.ticket = ticket
    }

    func encode(into writer: inout ByteWriter) { writer.write(id, ticket) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (id, ticket) = try reader.readFields()
    }
}

/// The keys of a group's partitions whose owners are in other groups.
///
/// A name must be unique, but accounts are placed by id. Asking every group for a name would not
/// stop two groups from giving it at once. So the partition of the key alone decides who has it,
/// and keeps a pointer if that user or chat is in another group. A group finds its own users and
/// chats without a pointer, so a group with all partitions stores none.
struct PointerTable: Sendable {
    private(set) var rows = ChunkedArray<(key: UniqueKey, pointer: Pointer)>()
    private(set) var serverKeysCount = 0
    private var places = LookupTable<UniqueKey>()

    init() {}

    subscript(key: UniqueKey) -> Pointer? {
        get { place(of: key).map { rows[$0].pointer } }
        set {
            switch (place(of: key), newValue) {
            case (let place?, let pointer?): rows[place].pointer = pointer
            case (let place?, nil): remove(at: place)
            case (nil, let pointer?): append(UniqueKey(key.kind, key.bytes.detached()), pointer)
            case (nil, nil): break
            }
        }
    }

    private func place(of key: UniqueKey) -> Int? {
        rows.isEmpty ? nil : places.place(of: key, where: { rows[$0].key == key })
    }

    private mutating func append(_ key: UniqueKey, _ pointer: Pointer) {
        places.add(rows.count, for: key)
        rows.append((key, pointer))
        if key.kind == .serverKey { serverKeysCount += 1 }
    }

    /// Removes a row, and moves the last row to its place.
    private mutating func remove(at place: Int) {
        let last = rows.count - 1
        if rows[place].key.kind == .serverKey { serverKeysCount -= 1 }
        places.remove(place, for: rows[place].key)
        if place != last {
            places.remove(last, for: rows[last].key)
            places.add(place, for: rows[last].key)
            rows[place] = rows[last]
        }
        rows.removeLast(1)
    }
}

extension PointerTable: ByteCodable {
    func encode(into writer: inout ByteWriter) { Self.encode(rows, into: &writer) }

    /// Takes only the rows, so that a snapshot that is being written need not retain the whole
    /// table. Otherwise the next change would copy the hash index `places` (copy-on-write).
    static func encode(
        _ rows: ChunkedArray<(key: UniqueKey, pointer: Pointer)>, into writer: inout ByteWriter
    ) {
        writer.write(UInt32(rows.count))
        for place in 0..<rows.count { writer.write(rows[place].key, rows[place].pointer) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let count = try reader.read(UInt32.self)
        // A row has at least 21 bytes, so a damaged count cannot reserve too much memory.
        places.reserve(min(Int(count), reader.left / 21))
        for _ in 0..<count {
            let (key, pointer): (UniqueKey, Pointer) = try reader.readFields()
            try reader.expect(place(of: key) == nil, "second pointer of a key")
            append(key, pointer)
        }
    }
}
