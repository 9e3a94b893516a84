public import Base

/// What a call has brought, at either end.
public enum PeerCallEvent: Hashable, Sendable {
    /// A process has proved the secret and asks this. `answer` replies.
    case asked(ConnectionID, by: PeerCaller, Bytes)
    /// This node's call is over.
    case ended(PeerCallResult)
}

/// The node that makes a call.
public struct PeerCaller: Hashable, Sendable {
    public let node: NodeID
    public let clusterID: ClusterID
    /// The node that the caller expects at this address; nil if it calls a seed.
    public let addressee: NodeID?

    public init(_ node: NodeID, of clusterID: ClusterID, calling addressee: NodeID? = nil) {
        (self.node, self.clusterID, self.addressee) = (node, clusterID, addressee)
    }
}

/// How a call ended. Only an answer comes from a node that has proved the secret.
public enum PeerCallResult: Hashable, Sendable {
    /// The caller must compare the ids: a call is answered also if they do not fit.
    case answered(Bytes, by: ClusterID)
    /// The address is one of this very process.
    case reachedItself
    case otherCluster
    case otherSecret
    /// The other side closed the connection without a word, as release 0.4 does.
    case hungUp
    /// No process answered in time, or the connection broke.
    case failed
}

/// The call that this node makes.
struct PeerCall: Sendable {
    let connection: ConnectionID
    let question: Bytes
    let addressee: NodeID?
    let nonce: PeerNonce
    var deadline: Instant
    var decoder = PeerFrameDecoder()
    /// The id in the challenge; nil until that has come.
    var acceptorID: ClusterID?

    var isChallenged: Bool { acceptorID != nil }
}
