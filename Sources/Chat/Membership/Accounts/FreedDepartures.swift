internal import Base
internal import MembershipWire

/// A user's departures from freed chats. A device that was away must still learn of them, or it
/// would have to load all its chats anew. Here each takes about 5 bytes, far less than an update.
struct FreedDepartures: Sendable {
    struct Departure: Sendable {
        let index: LogIndex
        let chat: ChatID
    }

    /// Two varints for each departure: its index and its chat, each XORed with the one before.
    private var packed: Bytes = Bytes()

    init() {}

    var isEmpty: Bool { packed.isEmpty }

    /// Ascending by index.
    var all: [Departure] {
        do throws(DecodeFailure) {
            return try Self.unpack(packed)
        } catch {
            unreachable("the departures from freed chats do not decode: \(error)")
        }
    }

    /// Returns the index of the oldest departure if that had to make room.
    mutating func add(_ new: Departure) -> LogIndex? {
        var kept: [Departure] = all.filter { $0.chat != new.chat }
        let place: Int = kept.firstIndex { $0.index > new.index } ?? kept.count
        kept.insert(new, at: place)
        var dropped: LogIndex?
        if kept.count > MembershipBounds.updatesMaximum { dropped = kept.removeFirst().index }
        var writer: ByteWriter = ByteWriter()
        var last: Departure = Departure(index: .zero, chat: ChatID(0))
        for departure in kept {
            writer.writeVarint(departure.index.rawValue ^ last.index.rawValue)
            writer.writeVarint(departure.chat.rawValue ^ last.chat.rawValue)
            last = departure
        }
        packed = writer.take().detached()
        return dropped
    }

    private static func unpack(_ bytes: Bytes) throws(DecodeFailure) -> [Departure] {
        var reader: ByteReader = ByteReader(bytes)
        var found: [Departure] = []
        var (index, chat): (UInt64, UInt64) = (0, 0)
        while !reader.isAtEnd {
            index ^= try reader.readVarint()
            chat ^= try reader.readVarint()
            found.append(Departure(index: LogIndex(index), chat: ChatID(chat)))
        }
        return found
    }
}

extension FreedDepartures: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.writeCounted(packed) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let bytes: Bytes = try reader.readCounted()
        let count: Int = try Self.unpack(bytes).count
        try reader.expect(count <= MembershipBounds.updatesMaximum, "departures from freed chats")
        packed = bytes.detached()
    }
}
