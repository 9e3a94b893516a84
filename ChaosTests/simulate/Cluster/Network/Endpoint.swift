public import Base
public import Peering

/// The process at one end of a connection.
public enum Place: Hashable, Sendable, CustomStringConvertible {
    /// The node at this position in the plan.
    case node(Int)
    case client(Int)

    public var description: String {
        switch self {
        case .node(let index): "n\(index + 1)"
        case .client(let index): "client\(index + 1)"
        }
    }
}

/// A port of a node.
public enum VirtualPort: Hashable, Sendable {
    case peer(PeerChannel)
    case chat
    case admin
    case coordination
}

/// One end of a connection, with the id that its process uses.
public struct Endpoint: Hashable, Sendable {
    public var place: Place
    /// Number of the process at this end. Deliveries for an earlier process are dropped.
    public var processNumber: UInt32
    public var connection: ConnectionID

    public init(place: Place, processNumber: UInt32, connection: ConnectionID) {
        self.place = place
        self.processNumber = processNumber
        self.connection = connection
    }
}
