public import Base
public import Raft

/// A query or command for the leader of a replica group, on its way between nodes.
public struct RoutedRequest: Hashable, Sendable {
    public enum Kind: UInt8, Hashable, Sendable {
        /// Goes into the group's log.
        case command = 0
        /// A command for a membership group that changes a chat, such as the removal of a member.
        /// It is answered only when the chat's message group has applied that change too.
        case decision = 1
        /// A linearizable read.
        case query = 2
    }

    /// This bit is set in the byte that encodes `kind`.
    private static let deferrableBit: UInt8 = 0x80

    public var request: RequestID
    public var group: ReplicaGroupID
    /// The number of the request's *stream*: a series of the sender's requests to the group that
    /// must stay in order. So a receiver that has refused one request refuses all later ones of the
    /// same stream. The sender begins a new stream after a refusal, or for another receiver.
    public var stream: UInt64
    public var kind: Kind
    public var payload: Bytes
    /// Whether the result may be a little late, which saves work on a busy node. The request and
    /// its result then travel together with later messages, a command joins the next append to the
    /// log, and a query may wait for the next round of heartbeats.
    public var isDeferrable: Bool
    /// For a query: that the sender's replica followed the receiver when the query left. That can
    /// save the leader a round of heartbeats. It is made anew each time the query is sent.
    public var confirmation: LeaderConfirmation?

    public init(
        request: RequestID, group: ReplicaGroupID, stream: UInt64, kind: Kind, payload: Bytes,
        isDeferrable: Bool = false, confirmation: LeaderConfirmation? = nil
    ) {
        self.request = request
        self.group = group
        self.stream = stream
        self.kind = kind
        self.payload = payload
        self.isDeferrable = isDeferrable
        self.confirmation = confirmation
    }

    /// Encodes everything but the group, which the enclosing message between the nodes names.
    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 56 + payload.count)
        encode(into: &writer)
        return writer.take()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(atMost: 17) { pen in
            pen.writeLittleEndian(request.rawValue)
            pen.writeLittleEndian(stream)
            pen.write(kind.rawValue | (isDeferrable ? Self.deferrableBit : 0))
        }
        writer.write(added: .leaderConfirmation, confirmation, before: payload)
    }

    public init(group: ReplicaGroupID, decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        self.group = group
        request = RequestID(try reader.read())
        stream = try reader.read()
        let rawKind = try reader.read(UInt8.self)
        isDeferrable = rawKind & Self.deferrableBit != 0
        guard let kind = Kind(rawValue: rawKind & ~Self.deferrableBit) else {
            throw .invalid(what: "request kind \(rawKind)", offset: reader.offset - 1)
        }
        self.kind = kind
        (confirmation, payload) = try reader.read(added: .leaderConfirmation)
        try reader.expectEnd()
    }
}

/// Whether a request may be sent again when nobody knows what became of it.
public enum Repetition: Hashable, Sendable {
    /// A retry does no harm. That is so for queries, and for commands with an id by which a
    /// duplicate is detected.
    case harmless
    case harmful
}

/// How the router treats one request.
public struct RequestHandling: Sendable {
    public enum Origin: Hashable, Sendable {
        /// Users can cause any number of these. So they are sent only as fast as the leader
        /// answers, and may be refused.
        case user
        /// The node's own requests, whose number the caller limits. They overtake the waiting
        /// requests of users.
        case node
    }

    let repetition: Repetition
    public var origin: Origin
    let isDeferrable: Bool
    /// How long the caller waits for the result, if that is less than `requestTimeout`.
    public var callerTimeout: Duration?

    /// - Parameter isDeferrable: see `RoutedRequest.isDeferrable`.
    public init(_ repetition: Repetition, from origin: Origin, isDeferrable: Bool = false) {
        self.repetition = repetition
        self.origin = origin
        self.isDeferrable = isDeferrable
    }
}
