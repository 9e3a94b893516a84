import Base
import FaultTesting
import Peering

/// One connection: its two ends, and the data in transit if it is a stream.
struct VirtualConnection: Sendable {
    enum State: Sendable { case dialling, open, closed }

    /// An item in transit in a stream.
    enum Item: Sendable {
        case bytes(Bytes)
        case end
    }

    struct Due: Sendable {
        var time: WorldTime
        var item: Item
    }

    struct End: Sendable {
        var endpoint: Endpoint
        /// Whether the process at this end has neither closed the connection nor received its
        /// close.
        var isOpen = true
        /// Sent but not yet received items, in order.
        var outgoing = FirstInFirstOut<Due>()
        var outgoingBytes = 0
        /// When the last item is due. Later items do not arrive earlier.
        var lastDue = WorldTime.start
        var isPumping = false
        /// Nothing is transferred before this time.
        var stalledUntil = WorldTime.start
        /// Nothing passes from this end any more, not even its close, and the sender is not told.
        var isStuck = false
        /// Whether the other end has stopped reading.
        var isUnread = false
        /// How fast the other end reads; nil if it reads all at once.
        var readBytesPerSecond: Int?
        /// The time of the first lost packet since the last one that passed; nil if the last one
        /// passed.
        var silentSince: WorldTime?
        /// How often that packet was sent again.
        var retries = 0
        /// The last backlog reported to the process.
        var reportedBacklog = 0
    }

    let port: VirtualPort
    var state = State.dialling
    var dialler: End
    var acceptor: End

    /// Whether frames may be lost, duplicated and delayed. Otherwise the connection is an ordered
    /// stream.
    var isLossy: Bool { port == .peer(.consensus) }

    var isBetweenNodes: Bool { if case .peer = port { true } else { false } }

    subscript(side: Side) -> End {
        @inline(__always) get { side == .dialler ? dialler : acceptor }
        @inline(__always) _modify {
            if side == .dialler { yield &dialler } else { yield &acceptor }
        }
    }
}

enum Side: UInt8, Sendable {
    case dialler, acceptor
    var other: Side { self == .dialler ? .acceptor : .dialler }
}
