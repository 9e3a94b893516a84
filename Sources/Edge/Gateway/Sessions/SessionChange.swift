public import Base

/// A change of one user's sessions on a node, which all other nodes must learn.
public struct SessionChange: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        /// The user's first session has begun, or the last one has ended.
        case began, ended
        /// The user's sessions have lost their last socket and wait for a client to reconnect, or
        /// have a socket again.
        case suspended, resumed
    }

    let kind: Kind
    let user: UserID

    public init(_ kind: Kind, of user: UserID) {
        self.kind = kind
        self.user = user
    }

    /// The message that tells other nodes of this change alone. `number` counts this node's
    /// changes, and the other nodes acknowledge it.
    func message(numbered number: UInt64) -> ConnectedUsersMessage {
        switch kind {
        case .began, .ended: .changed(change: number, user, isHere: kind == .began)
        case .suspended, .resumed: .socket(of: user, isOpen: kind == .resumed)
        }
    }
}

extension SessionChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(kind.rawValue)
        writer.write(user)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let tag = try reader.read(UInt8.self)
        guard let kind = Kind(rawValue: tag) else {
            throw reader.unknown("change of sessions", tag: tag)
        }
        self.init(kind, of: try reader.read())
    }
}

/// The changes that a node collects, to send them in one message. Only the nodes of a cluster
/// larger than `smallClusterNodesMaximum` do that.
struct SessionChangeBatch: Sendable {
    private static let delayMinimum: Duration = .milliseconds(25)
    /// A batch that is not full waits at least this time multiplied by the number of peers. Every
    /// peer gets the batch, so such batches cost a node at most 2,000 messages a second.
    private static let microsecondsPerPeer = 500
    private static let changesMaximum = 1_024

    private(set) var changes: [SessionChange] = []
    private(set) var deadline: Instant?

    var isFull: Bool { changes.count >= Self.changesMaximum }

    mutating func add(_ change: SessionChange, peersCount: Int, at now: Instant) {
        changes.append(change)
        let delay = max(Self.delayMinimum, .microseconds(Self.microsecondsPerPeer * peersCount))
        deadline = deadline ?? now + delay
    }
}
