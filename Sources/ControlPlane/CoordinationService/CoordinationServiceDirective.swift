public import Coordination
public import Base
public import ZooKeeperWire

/// What a coordination service wants done. Carry directives out in the order of the array.
public enum CoordinationServiceDirective: Hashable, Sendable {
    /// Appends bytes to the socket's output. At most one per connection and `endTurn`, and one more
    /// before a `close`.
    case send(ConnectionID, Bytes)
    /// Closes the socket once all its output is sent. Nothing more is sent to it.
    case close(ConnectionID)
    /// Stops reading from the socket until `resume`, because its client sends requests faster than
    /// they are answered.
    case pause(ConnectionID)
    case resume(ConnectionID)
    /// Proposes a command of `Coordination` to the group's leader. Commands of one stream must
    /// reach the log in this order or not at all: when one is lost, call `commandFailed` and let no
    /// later command of the stream follow it. Only `applied` reports the result of a command.
    ///
    /// If `term` is set, the command must reach the log in that term or not at all. Its loss need
    /// not be reported if that term is over.
    case propose(Bytes, CoordinationStream, term: Term? = nil)
    /// Asks for the leader's commit index, as of a moment after this directive was issued (Raft's
    /// ReadIndex). Answer it exactly once, with `readReached` or `readFailed`.
    case readBarrier(CoordinationBarrier)
    /// Tells the leader which sessions were active on this node. Deliver it to `touched` there. A
    /// later `readBarrier` must not overtake this message. If the message may have been lost, call
    /// `leaderChanged`.
    case tellLeader(NodeID, [CoordinationSessionID])
    /// Changes the group's voters, and then writes the new configuration to `/zookeeper/config`.
    /// The client gets its answer from that write. Call `reconfigurationRefused` if the change is
    /// not possible.
    indirect case reconfigure(CoordinationReconfiguration)
    /// A client has sent a four-letter word, such as `ruok`. Answer it with
    /// `answer(_:on:vitals:machine:into:)`.
    case word(ConnectionID, FourLetterWord)
    case observe(CoordinationServiceObservation)
}

/// A sequence of commands that must keep their order.
public enum CoordinationStream: Hashable, Sendable {
    /// The commands of one client. The stream ends with its connection and is never used again.
    case connection(ConnectionID)
    /// The leader's own commands. Append them to this node's log if it still leads in this term,
    /// and never forward them. Lost ones are proposed again.
    case housekeeping(Term)
}

/// Numbers a read barrier: a request of this node for the leader's commit index. Reads wait until
/// that index is applied here.
public struct CoordinationBarrier: Identifier {
    public static let symbol = "b"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }

    static let none = CoordinationBarrier(0)
}

/// A client's request to change the voters.
public struct CoordinationReconfiguration: Hashable, Sendable {
    public let connection: ConnectionID
    /// Pass it to `CoordinationCommand.publishConfiguration`, so that the client is answered.
    public let requester: CoordinationRequester
    public let identities: [AccessIdentity]
    public let request: ReconfigRequest
}

/// The leader of the coordination group, as far as this node knows.
public enum CoordinationLeadership: Hashable, Sendable {
    /// There is no contact with a leader, or this node leads without a quorum.
    case unknown
    case other(NodeID, Term)
    case own(Term)

    /// The leader's term, if there is a leader.
    public var term: Term? {
        switch self {
        case .unknown: nil
        case .other(_, let term), .own(let term): term
        }
    }
}

/// Why a command failed.
public enum CommandFailure: Hashable, Sendable {
    /// The command is in no log and never will be.
    case noLeader
    /// Like `noLeader`, but no other leader is expected soon, so a retry would not help.
    case overloaded
    /// The command may still be applied.
    case unknown
}
