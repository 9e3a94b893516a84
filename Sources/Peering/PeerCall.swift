public import Base

/// What a call has brought, at either end.
public enum PeerCallEvent: Hashable, Sendable {
    /// A process has proved the secret and asks this. `answer` replies.
    case asked(ConnectionID, by: NodeID, Bytes)
    /// This node's call is over.
    case ended(PeerCallResult)
}

/// How a call ended. Only an answer comes from a node that has proved the secret.
public enum PeerCallResult: Hashable, Sendable {
    case answered(Bytes)
    case otherCluster
    case otherSecret
    /// The other side closed the connection without a word, as programs before format 3 do.
    case hungUp
    /// No process answered in time, or the connection broke.
    case failed
}

/// The call that this node makes.
struct PeerCall: Sendable {
    let connection: ConnectionID
    let question: Bytes
    let nonce: PeerNonce
    let deadline: Instant
    var decoder = PeerFrameDecoder()
    var isChallenged = false
}
