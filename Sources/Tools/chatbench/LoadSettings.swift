public import Base

/// How a run loads the cluster.
public struct LoadSettings: Hashable, Sendable {
    /// Whether receivers are connected.
    public enum Receivers: String, CaseIterable, Hashable, Sendable {
        case online
        case offline
    }

    /// How senders send. Receivers are always connected by WebSocket.
    public enum Transport: String, CaseIterable, Hashable, Sendable {
        /// `send` over a WebSocket, which also receives every entry of the sender's chats.
        case socket
        /// A `POST` for each message on a persistent connection. Nothing is pushed, and a server
        /// answers each request before it reads the next one.
        case http
    }

    /// Which node a sender connects to.
    public enum Place: Hashable, Sendable, CustomStringConvertible {
        /// The node that `GET /v1/gateway` names.
        case home
        /// Like `home`, with senders and chats chosen so that this node also leads the chat's
        /// group.
        case leaders
        /// All nodes in turn, whatever the sender's home node is. Receivers connect in the same
        /// way.
        case any
        /// This node, whatever the sender's home node is.
        case node(NodeID)
        /// These nodes in turn. There are at least two.
        case nodes([NodeID])

        public var description: String {
            switch self {
            case .home: "home"
            case .leaders: "leaders"
            case .any: "any"
            case .node(let node): node.digits
            case .nodes(let nodes): nodes.map(\.digits).joined(separator: ",")
            }
        }
    }

    /// Number of sending sockets.
    public var connections = 64
    /// Unacknowledged messages of one connection. Each acknowledgement triggers the next message.
    public var inFlight = 1
    /// Messages that a connection sends to one chat before it goes on to the next.
    public var burst = 1
    /// How long the load is measured.
    public var seconds = 10
    /// How long the load runs before it is measured.
    public var warmUpSeconds = 2
    /// Number of chats, shared among the senders.
    public var chats = 64
    /// Connected members of every group chat besides the sender, each of whom receives every
    /// message; 0 for direct chats.
    public var audience = 0
    /// Length of each text, which is ASCII.
    public var textBytes = 100
    /// The rate at which users log in while the messages are sent.
    public var logInsPerSecond = 0
    /// How many accounts `chatbench accounts` creates.
    public var accounts = 1_000_000
    /// The number of group chats to which each of these accounts belongs.
    public var memberships = 0
    /// How many messages `chatbench search` writes.
    public var messages = 100_000
    /// The node that `chatbench crowd` kills.
    public var victim: NodeID?
    /// A folder that the processes of `chatbench crowd` share. Each marks there which step it has
    /// reached, and waits for the others.
    public var meeting: String?
    public var receivers = Receivers.offline
    public var place = Place.home
    public var transport = Transport.socket

    public init() {}

    /// Number of users who send. Connections beyond the number of chats are further devices of
    /// theirs.
    public var sendersCount: Int { min(connections, chats) }

    /// Whether each message goes to many members of a group chat. The run then measures deliveries.
    public var isFanOut: Bool { audience > 0 }

    /// The name of this load in the printed figures, such as `8x32`: connections x messages in
    /// flight. For a fan-out it is members x messages in flight.
    public var caseName: String {
        if isFanOut { return "fanout\(audience)x\(connections * inFlight)" }
        return "\(connections)x\(inFlight)" + (transport == .http ? "_http" : "")
            + (receivers == .online ? "_online" : "") + (place == .any ? "_any" : "")
            + (logInsPerSecond > 0 ? "_logins\(logInsPerSecond)" : "")
    }
}
