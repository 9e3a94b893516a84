public import Base

/// What `PeeringInstance` wants done, and what it has learnt. A pair of nodes has two connections,
/// called channels. The messages in their frames are called sections.
public enum PeeringDirective: Sendable {
    /// Connect to the peer; answer with `dialled` or `dialFailed` under the same id.
    case dial(ConnectionID, NodeID, PeerChannel)
    /// One whole frame.
    case send(ConnectionID, Bytes)
    case close(ConnectionID)
    /// The channel carries sections from now on.
    case opened(NodeID, PeerChannel)
    /// The channel no longer carries sections.
    case lost(NodeID, PeerChannel)
    /// No process listens at the peer's address.
    case refused(NodeID)
    /// The peer has restarted: another process answers at its address.
    case replaced(NodeID)
    /// The peer's address accepted the connection, but the handshake failed. The next dial should
    /// try another of its addresses. Another program may have answered, or another path may work.
    case greetingFailed(NodeID, PeerChannel)
    /// This node has learnt its cluster id, or the half of it that it did not know (see
    /// `ClusterID`). It must save the id before it acts on any later directive.
    case identified(ClusterID)
    /// The process at the peer's address knows the cluster's secret, but has this other cluster id.
    case metOtherCluster(NodeID, ClusterID)
    /// A frame has arrived with these sections.
    case received(NodeID, PeerChannel, [PeerSection], PeerProgress)
    /// An event of a call, which is one question and its answer on a connection of its own.
    indirect case call(PeerCallEvent)
    indirect case observe(PeeringObservation)
}

/// What every frame says of its sender.
public struct PeerProgress: Hashable, Sendable {
    public var incarnation: Incarnation
    public var wall: WallTime
    /// How far the sender's write-ahead log is durable, as the number of its last synced batch.
    public var durableFrame: UInt64
}

/// Why a connection between nodes was turned away.
public enum PeerRejection: Hashable, Sendable {
    /// The peer's cluster has another name, of which this is the hash.
    case otherCluster(UInt64)
    /// The peer's cluster has the same name and secret, but another id.
    case otherClusterID(NodeID, ClusterID, own: ClusterID)
    case unknownNode(NodeID)
    /// The dialer wanted to reach another node than this one.
    case wrongAddressee(NodeID)
    /// There is no cluster format that both the peer and this node accept.
    case noCommonFormat(NodeID, ClosedRange<ClusterFormat>, own: ClosedRange<ClusterFormat>)
    case wrongSecret(NodeID)
    /// The proof comes from another process of the peer than the one that began the handshake.
    case staleIncarnation
    /// Another live process with the dialer's node id is connected already.
    case secondProcess(NodeID, running: Incarnation)
    /// The peer has refused this process, because it is connected to another one with this node's
    /// id.
    case alreadyRunning(by: NodeID, running: Incarnation)
    case unexpected(String)
    case frame(PeerFrameFailure)
}

/// How this node identifies itself to its peers.
public struct PeeringIdentity: Sendable {
    /// A hash of the cluster's name.
    public var cluster: UInt64
    public var node: NodeID
    public var incarnation: Incarnation
    /// Known only to the nodes of the cluster.
    public var secret: Bytes
    /// The formats that the node accepts from peers.
    public var formats: ClosedRange<ClusterFormat>
    public var clusterID = ClusterID.unknown

    public init(
        cluster: UInt64, node: NodeID, incarnation: Incarnation, secret: Bytes,
        formats: ClosedRange<ClusterFormat> = .oldestServed ... .newest
    ) {
        self.formats = formats
        self.cluster = cluster
        self.node = node
        self.incarnation = incarnation
        self.secret = secret
    }
}
