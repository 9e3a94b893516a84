public import Base

/// An event of a call, at either end. A call is one question and its answer on a connection of its
/// own, between nodes that need not be in each other's node list. A new node makes a call to ask
/// for admission, for example.
public enum PeerCallEvent: Hashable, Sendable {
    /// A caller has proved that it knows the cluster's secret, and asks the question in the bytes.
    /// Reply with `PeeringInstance.answer`.
    case asked(ConnectionID, by: PeerCaller, Bytes)
    /// This node's call is over.
    case ended(PeerCallResult)
}

/// The node that makes a call.
public struct PeerCaller: Hashable, Sendable {
    public let node: NodeID
    public let clusterID: ClusterID
    /// The node that the caller expects at this address; nil if it knows only the address, as that
    /// of a seed node.
    public let addressee: NodeID?

    public init(_ node: NodeID, of clusterID: ClusterID, calling addressee: NodeID? = nil) {
        (self.node, self.clusterID, self.addressee) = (node, clusterID, addressee)
    }
}

/// How a call ended. Only `answered` is authenticated: anybody could cause the other results.
public enum PeerCallResult: Hashable, Sendable {
    /// The answer, with the other node's cluster id. The caller must compare that with its own,
    /// because nodes of different clusters answer too.
    case answered(Bytes, by: ClusterID)
    /// The address belongs to the calling process itself.
    case reachedItself
    /// The other node's cluster has another name.
    case otherCluster
    case otherSecret
    /// The other side closed the connection without sending anything, as release 0.4 does.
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
    /// The called node's cluster id. Nil until its first frame, the challenge, has arrived.
    var acceptorID: ClusterID?

    var isChallenged: Bool { acceptorID != nil }
}
