import Base
import ClusterRequests

/// The inputs that the senders of all groups' streams (`DeliveryPublisher`) share in one iteration
/// of the event loop (a turn).
struct StreamTurn: Sendable {
    /// This node.
    let own: NodeID
    let connected: ConnectedUsers
    /// Nodes whose sockets already have too much to send.
    let backlogged: [NodeID]
    let now: Instant
    let progressInterval: Duration

    /// When the next progress report is due: a batch that is sent even if it is empty, so that the
    /// subscriber learns how far the log has come. Like heartbeats, the reports fall on multiples
    /// of the interval, so that an idle node wakes only once for all groups.
    var nextProgress: Instant {
        let interval = progressInterval.nanoseconds
        return Instant(nanoseconds: (now.nanoseconds / interval + 1) * interval)
    }
}

/// A `DeliveryBatch` on its way to a subscriber, which is a node that gets a group's stream.
enum StreamedBatch<Event: StreamedEvent>: Sendable {
    /// To this node itself.
    case here(DeliveryBatch<Event>)
    /// To a peer, as bytes. A deferrable batch may wait for other traffic to that peer.
    case elsewhere(Bytes, isDeferrable: Bool)
}

/// Collects the events of one batch.
protocol EventCollecting<Machine> {
    associatedtype Machine: StreamedMachine
    var count: Int { get }
    /// An estimate of the events' encoded size.
    var bytes: Int { get }
    /// Adds the events of an effect for the users for whom `isHere` is true. The effect is `inout`
    /// only so that the compiler does not copy it for each subscriber.
    mutating func collect(
        _ applied: inout AppliedEffect<Machine.Effect>, from machine: borrowing Machine,
        where isHere: (UserID) -> Bool)
    /// Ends the batch, which covers the log up to `index`.
    mutating func end(through index: LogIndex)
}

/// Events for this node.
struct DeliveredEvents<Machine: StreamedMachine>: EventCollecting {
    private(set) var batch: DeliveryBatch<Machine.Event>
    private(set) var bytes = 0
    var count: Int { batch.events.count }

    init(stream: UInt32, from: LogIndex?, expecting count: Int) {
        batch = DeliveryBatch(stream: stream, from: from, through: .zero, events: [])
        if count > 0 { batch.events.reserveCapacity(count) }
    }

    @inline(never) mutating func collect(
        _ applied: inout AppliedEffect<Machine.Effect>, from machine: borrowing Machine,
        where isHere: (UserID) -> Bool
    ) {
        let first = count
        machine.addEvents(of: applied.effect, where: isHere, to: &batch.events)
        for index in first..<count {
            bytes += batch.events.read(at: index) { $0.encodedBytesEstimate }
        }
    }

    mutating func end(through index: LogIndex) { batch.through = index }
}

/// Events for another node, encoded directly from the state.
struct EncodedEvents<Machine: StreamedMachine>: EventCollecting {
    private var writer: ByteWriter
    private let head: DeliveryBatchHead
    private(set) var count = 0
    private(set) var through = LogIndex.zero
    /// Whether all events may wait until something else is sent to the node, as receipts may.
    private(set) var isDeferrable = true
    var bytes: Int { writer.count }

    init(stream: UInt32, from: LogIndex?, expecting count: Int) {
        writer = ByteWriter(reserving: 32 + 256 * count)
        head = DeliveryBatchHead(stream: stream, from: from, into: &writer)
    }

    @inline(never) mutating func collect(
        _ applied: inout AppliedEffect<Machine.Effect>, from machine: borrowing Machine,
        where isHere: (UserID) -> Bool
    ) {
        let added = machine.encodeEvents(of: applied.effect, where: isHere, into: &writer)
        if added > 0, !Machine.isDeferrable(applied.effect) { isDeferrable = false }
        count += added
    }

    mutating func end(through index: LogIndex) { through = index }

    /// Returns the encoded batch.
    mutating func take() -> Bytes {
        head.complete(through: through, count: count, in: &writer)
        return writer.take()
    }
}
