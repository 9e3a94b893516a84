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

    /// Returns the index of the newest departure that had to make room, if any. It packs all
    /// departures anew, so add many at once.
    mutating func add(_ new: [Departure]) -> LogIndex? {
        // Most accounts get one new departure, and comparing with it costs less than hashing.
        let chats: [ChatID] = new.map(\.chat)
        var kept: [Departure] = all.filter { !chats.contains($0.chat) } + new
        kept.sort { ($0.index, $0.chat) < ($1.index, $1.chat) }
        let excess: Int = max(0, kept.count - MembershipBounds.updatesMaximum)
        let dropped: LogIndex? = excess > 0 ? kept[excess - 1].index : nil
        kept.removeFirst(excess)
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
