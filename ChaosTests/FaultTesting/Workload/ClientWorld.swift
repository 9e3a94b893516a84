public import Base
public import ClientCore

/// What the clients of a `Workload` need: the time, timers, and connections to the nodes' client
/// and admin ports. The simulator provides it with a virtual network, and `chaos` with sockets.
public protocol ClientWorld {
    var now: WorldTime { get }
    /// Includes nodes that are down, or that join later.
    var nodesCount: Int { get }
    /// How far the correct wall time is ahead of `VirtualClock.wall(at: now)`.
    var wallOffsetMilliseconds: Int64 { get }
    var adminToken: String { get }

    /// `recordLine` adds a line to the simulator's transcript. `mix` adds numbers to the
    /// transcript's hash, which must be equal in two runs of one seed.
    mutating func recordLine(_ text: @autoclosure () -> String)
    mutating func mix(_ first: UInt64, _ second: UInt64)

    /// The address of the node with this index, as clients know it.
    func address(ofNode node: Int) -> ServerAddress

    /// Calls `Workload.run` for the client once `now` has reached `time`.
    mutating func wake(_ client: Int, at time: WorldTime)

    /// The connection's events go to `Workload.take`, but never from within one of these calls.
    mutating func dial(_ connection: ClientConnection, to node: Int)
    mutating func dialAdminPort(_ connection: ClientConnection, of node: Int)
    mutating func send(_ bytes: Bytes, over connection: ClientConnection)
    mutating func close(_ connection: ClientConnection)
}

/// One connection of one client.
public struct ClientConnection: Hashable, Sendable {
    /// The two kinds of connections of a client. Each kind numbers its connections separately.
    public enum Channel: UInt32, Sendable {
        case session = 1
        case request = 2
    }

    public let client: Int
    public let channel: Channel
    public let id: ConnectionID

    public init(_ client: Int, _ channel: Channel, _ id: ConnectionID) {
        self.client = client
        self.channel = channel
        self.id = id
    }
}

/// An event of a client's connection.
public struct ClientDelivery: Sendable {
    public enum Event: Sendable {
        case connected
        case received(Bytes)
        /// The connection ended, or could not be opened.
        case closed
    }

    public let connection: ClientConnection
    public let event: Event

    public init(_ event: Event, of connection: ClientConnection) {
        self.connection = connection
        self.event = event
    }
}
