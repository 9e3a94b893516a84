public import Base

/// What a node knows about its links to one peer, for operators. A pair of nodes has two links, or
/// channels: a connection for Raft's messages, and one for everything else.
///
/// The node with the smaller id dials, so it knows more: the other one reports a link that never
/// opens as `down`.
public struct PeerLinkStatus: Hashable, Sendable {
    /// The state of the direct network path, without a relay. If the channels differ, the later
    /// case is reported, because it says more about the cause.
    public enum Condition: Hashable, Comparable, Sendable {
        case works
        /// The connection has ended, or cannot be established.
        case down
        /// Connections open and carry nothing. A peer whose process hangs looks the same.
        case stuck
        /// The peer answers small frames, but a large one does not pass.
        case losesLargeFrames
    }

    /// Why a handshake failed.
    public enum Refusal: Hashable, Sendable {
        case rejected(PeerRejection)
        case failedTLS(reason: String)
        /// The peer ended the connection without an answer.
        case closedByPeer

        public var explanation: String {
            switch self {
            case .rejected(let reason): reason.explanation
            case .failedTLS(let reason): "the TLS handshake failed: \(reason)"
            case .closedByPeer: "the peer closes the connection in the handshake: read its log"
            }
        }
    }

    public let peer: NodeID
    /// The condition of the worse channel.
    public let condition: Condition
    /// Since when both channels work directly, or since when one of them does not.
    public let since: Instant
    /// Whether both channels are open, directly or not.
    public let isReached: Bool
    /// The nodes that relay an open channel. The connection to the peer breaks if one of them
    /// stops.
    public let helpers: [NodeID]
    /// Why the last handshake failed. It is cleared when a direct connection works, or when the
    /// peer's process is found gone.
    public let refusal: Refusal?
}

extension PeeringInstance {
    /// One for each peer, in ascending order.
    public var statuses: [PeerLinkStatus] {
        links.filter { $0.channel == .consensus }.map { consensus in
            let both = links.range(of: consensus.peer).map { links[$0] }
            let broken = both.filter { $0.condition != .works }
            let helpers = both.filter(\.isOpen).compactMap { $0.detour?.helper }
            return PeerLinkStatus(
                peer: consensus.peer, condition: broken.map(\.condition).max() ?? .works,
                since: broken.map(\.since).min() ?? both.map(\.since).reduce(consensus.since, max),
                isReached: both.allSatisfy(\.isOpen), helpers: Set(helpers).sorted(),
                refusal: broken.compactMap(\.refusal).first)
        }
    }
}
