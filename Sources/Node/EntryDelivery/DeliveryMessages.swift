import Base

/// A node's request to a group's leader for the stream of events that the node's users should get.
struct DeliverySubscribe: Hashable, Sendable {
    /// The subscriber numbers its streams, so that it can ignore late batches of an earlier one.
    /// The leader does not restart a stream that it is already sending.
    var stream: UInt32
    /// The last log index that the subscriber received; nil if it wants only future events.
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

/// One batch of a stream: all events for the subscriber at log indexes `from + 1 ... through`.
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
        // The count comes from the network, so it must not decide the size of an allocation.
        if count > 0 { events.reserveCapacity(min(count, 256)) }
        for _ in 0..<count { events.append(try Event(from: &reader, after: events)) }
        try reader.expectEnd()
    }
}

/// Encodes the fields of a batch that precede its events. `through` and the count are known only
/// after the events, so `complete` fills them in.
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
