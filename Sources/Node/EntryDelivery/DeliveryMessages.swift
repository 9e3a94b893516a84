import Base

/// A node asks the leader of a group for what concerns its users.
struct DeliverySubscribe: Hashable, Sendable {
    /// The number of the stream. The leader ignores a repeated request for one that it sends.
    var stream: UInt32
    /// The last log index that it received; nil if it wants only what comes from now on.
    var cursor: LogIndex?

    func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 16)
        writer.write(stream)
        writer.writeOptional(cursor) { $0.write($1.rawValue) }
        return writer.take()
    }

    init(stream: UInt32, cursor: LogIndex?) {
        self.stream = stream
        self.cursor = cursor
    }

    init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        stream = try reader.read()
        cursor = try reader.readOptional { (reader) throws(DecodeFailure) in
            LogIndex(try reader.read())
        }
        try reader.expectEnd()
    }
}

/// A part of a stream: all entries for the subscriber at log indexes `from + 1 ... through`.
package struct DeliveryBatch<Event: StreamedEvent>: Hashable, Sendable {
    /// The number that the subscriber gave to the stream.
    var stream: UInt32
    /// Where the previous batch ended. Nil at the start of a stream that could not continue from
    /// the subscriber's cursor: the clients must fetch what they missed.
    var from: LogIndex?
    var through: LogIndex
    var events: [Event]

    package init(
        stream: UInt32, from: LogIndex?, through: LogIndex, events: [Event]
    ) {
        self.stream = stream
        self.from = from
        self.through = through
        self.events = events
    }

    init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        stream = try reader.read()
        from = try reader.readOptional { (reader) throws(DecodeFailure) in
            LogIndex(try reader.read())
        }
        through = LogIndex(try reader.read())
        let count = Int(try reader.read(UInt32.self))
        events = []
        if count > 0 { events.reserveCapacity(min(count, 256)) }
        for _ in 0..<count { events.append(try Event(from: &reader, after: events)) }
        try reader.expectEnd()
    }
}

/// The fields of a batch before its events. Two of them are known only after the events.
struct DeliveryBatchHead: Sendable {
    private let throughOffset: Int

    init(stream: UInt32, from: LogIndex?, into writer: inout ByteWriter) {
        writer.write(stream)
        writer.writeOptional(from) { $0.write($1.rawValue) }
        throughOffset = writer.count
        writer.write(UInt64(0))
        writer.write(UInt32(0))
    }

    func complete(through: LogIndex, count: Int, in writer: inout ByteWriter) {
        writer.overwrite(long: through.rawValue, at: throughOffset)
        writer.overwrite(UInt32(count), at: throughOffset + 8)
    }
}
