public import Base

/// An event of a call, at either end. A call is one question and its answer on a connection of its
/// own, between nodes that need not be peers.
public enum PeerCallEvent: Hashable, Sendable {
    /// A caller has proved that it knows the secret, and asks this. Reply with `answer`.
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
    /// The answer, with the other node's cluster id. The caller must compare that with its own,
    /// because nodes of different clusters answer too.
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
    /// The cluster id in the challenge; nil until that has come.
    var acceptorID: ClusterID?

    var isChallenged: Bool { acceptorID != nil }
}
