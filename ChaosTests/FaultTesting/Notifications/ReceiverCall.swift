public import Base

/// One request of a node to a push service or to the hook, and what became of it.
public struct ReceiverCall: Sendable {
    /// One notification. Ids have the form that clients see.
    public struct Notice: Hashable, Sendable {
        public enum Invitation: Hashable, Sendable {
            case added
            case friendRequest(from: String)
        }

        public let token: String
        let user: String
        let chat: String
        /// The `seq` of the message or the join. In a silent notification, how far the user has
        /// read. In a friend request, the request's time.
        public let seq: Int64
        public let isSilent: Bool
        public var invitation: Invitation?

        public var isMessage: Bool { !isSilent && invitation == nil }

        public init(token: String, user: String, chat: String, seq: Int64, isSilent: Bool) {
            (self.token, self.user, self.chat) = (token, user, chat)
            (self.seq, self.isSilent) = (seq, isSilent)
        }

        /// Nil if this event of a hook is no notification.
        public init?(event: JSONValue) {
            guard let token = event["token"]?.string else { return nil }
            let (kind, place) = (event["kind"]?.string, event["entry"] ?? event)
            self.init(
                token: token, user: event["user"]?.string ?? "",
                chat: place["chat"]?.string ?? "",
                seq: (place["seq"] ?? place["read"] ?? place["time"])?.integer ?? 0,
                isSilent: kind == "unread")
            if kind == "added" { invitation = .added }
            if kind == "friend_request" {
                invitation = .friendRequest(from: event["sender"]?.string ?? "")
            }
        }
    }

    /// One process of a node, from its start to its end.
    public struct Caller: Hashable, Sendable {
        public let node: Int
        public let processNumber: UInt32

        public init(node: Int, processNumber: UInt32) {
            (self.node, self.processNumber) = (node, processNumber)
        }
    }

    public enum Outcome: Sendable {
        /// The receiver has taken the notices, even if its answer is lost.
        case delivered
        /// The receiver has refused the notices, and wants no retry.
        case rejected
        /// The receiver has reported that the request's only token is no longer valid.
        case dead
        case failed
    }

    let receiver: Receiver
    public let caller: Caller
    let notices: [Notice]
    /// From the request to the arrival of its answer.
    public let times: ClosedRange<WorldTime>
    let outcome: Outcome
    /// The end of the `Retry-After` that the answer gave for the whole route.
    public var retryAt: WorldTime?
    /// When the node processed the answer with `Retry-After`. A paused node does so long after the
    /// answer has arrived.
    public var heard: WorldTime?
    /// How far the node's monotonic clock was ahead of the world's time when the node sent the
    /// request, and at `heard`, in nanoseconds.
    public var clockLeadWhenSent: Int64 = 0
    public var clockLeadWhenHeard: Int64 = 0

    public init(
        _ notices: [Notice], from caller: Caller, to receiver: Receiver,
        times: ClosedRange<WorldTime>, _ outcome: Outcome
    ) {
        (self.notices, self.caller, self.receiver) = (notices, caller, receiver)
        (self.times, self.outcome) = (times, outcome)
    }

    var sent: WorldTime { times.lowerBound }
}
