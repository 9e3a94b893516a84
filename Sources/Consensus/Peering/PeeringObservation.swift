public import Base

/// What happened to a connection between nodes, for operators.
public enum PeeringObservation: Hashable, Sendable {
    case opened(NodeID, PeerChannel)
    case lost(NodeID, PeerChannel)
    /// The connection was closed, because no byte had arrived on it for several seconds.
    case stuck(NodeID, PeerChannel)
    /// The connections were closed, because a relay is far quicker.
    case lagging(NodeID, roundTrip: Duration)
    /// The peer answered the small first frame of the handshake, but not the large ping that
    /// follows. The network may be dropping large packets.
    case lostLargeFrame(NodeID)
    /// The peer cannot be reached directly, so another node relays the link.
    case detoured(NodeID, through: NodeID)
    /// The peer did not accept a connection.
    case unreachable(NodeID)
    /// A connection was closed because of what came over it.
    case rejected(ConnectionID, PeerRejection)
}

extension PeeringObservation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .opened(let node, let channel):
            .info(
                "peering.connected", "connected to \(node) (\(channel))", .peer(node),
                .channel("\(channel)"))
        case .lost(let node, let channel):
            .warn(
                "peering.lost_connection", "lost connection to \(node) (\(channel))", .peer(node),
                .channel("\(channel)"))
        case .stuck(let node, let channel):
            .warn(
                "peering.closed_stuck_connection",
                "closed the connection to \(node) (\(channel)), which carried nothing: check that"
                    + " node, and tunnels and proxies on the way", .peer(node),
                .channel("\(channel)"))
        case .lagging(let node, let roundTrip):
            .warn(
                "peering.closed_lagging_connection",
                "closed the connections to \(node), whose round trip takes at least"
                    + " \(roundTrip.components.seconds) s: check the network between this node and"
                    + " \(node)", .peer(node))
        case .lostLargeFrame(let node):
            .warn(
                "peering.lost_large_frame",
                "\(node) answers small frames, but no large one: check the MTU of both machines and"
                    + " of the network between them", .peer(node)
            ).oncePerMinute
        case .detoured(let node, let helper):
            .warn(
                "peering.took_detour",
                "connected to \(node) through \(helper): check the network between this node and"
                    + " \(node)", .peer(node)
            ).oncePerMinute
        case .unreachable(let node):
            .warn("peering.failed_connection", "cannot connect to \(node)", .peer(node))
                .oncePerMinute
        case .rejected(let connection, .frame(let failure)):
            .warn(
                "peering.received_invalid_frame",
                "closed connection \(connection) on the peer port: \(failure.explanation)",
                .connection(connection), .reason(failure.explanation)
            ).oncePerMinute
        case .rejected(let connection, let reason):
            LogLine(
                reason.level, "peering.rejected_connection",
                "rejected connection \(connection) on the peer port: \(reason.explanation)",
                [.connection(connection)] + (reason.peer.map { [.peer($0)] } ?? [])
                    + [.reason(reason.explanation)]
            ).oncePerMinute
        }
    }
}

extension PeerRejection {
    /// Some rejections are harmless: a node that has just restarted may leave delayed frames of its
    /// handshake behind.
    fileprivate var level: LogLevel {
        switch self {
        case .staleIncarnation, .unexpected: .info
        case .otherCluster, .unknownNode, .wrongAddressee, .noCommonFormat, .wrongSecret, .frame,
            .secondProcess, .otherClusterID:
            .warn
        case .alreadyRunning: .error
        }
    }

    /// The configured node at the other end, if it is known. An id that is not configured gives
    /// nil, because anybody could claim thousands of ids and fill the log.
    fileprivate var peer: NodeID? {
        switch self {
        case .wrongSecret(let node), .secondProcess(let node, _), .alreadyRunning(let node, _),
            .otherClusterID(let node, _, _):
            node
        case .otherCluster, .unknownNode, .wrongAddressee, .noCommonFormat, .staleIncarnation,
            .unexpected, .frame:
            nil
        }
    }

    var explanation: String {
        switch self {
        case .otherCluster: "it belongs to another cluster"
        case .otherClusterID(let node, let id, let own):
            "\(node) has the cluster id \(id), and this node has \(own): one of them has the data"
                + " of another cluster, or data from before a restore"
        case .unknownNode(let node): "neither the roster nor the configuration lets \(node) connect"
        case .wrongAddressee(let node):
            "it meant to reach \(node): compare the nodes' addresses in the configuration files"
        case .noCommonFormat(let node, let formats, let own)
        where olderPeer != nil && own.contains(.oldestServed):
            "\(node) reads at most format \(formats.upperBound.digits), this node needs \(own.text):"
                + " \(node) runs release 0.8 or earlier. Either go back to that release here"
                + " and upgrade the cluster through 0.9 first, or stop all nodes and start this"
                + " program on all of them"
        case .noCommonFormat(let node, let formats, let own):
            "\(node) reads \(formats.text), this node needs \(own.text): install the same program on"
                + " both"
        case .wrongSecret(let node):
            "\(node) has another cluster secret: copy the secrets of one node to all"
        case .staleIncarnation: "it comes from an earlier incarnation of the peer"
        case .secondProcess(let node, let running):
            "\(node) already runs as incarnation \(running.digits): two machines use the same id or"
                + " copies of one data directory, stop one of them"
        case .alreadyRunning(let peer, let running):
            "\(peer) is connected to another process of this node, incarnation \(running.digits):"
                + " two machines use the same id or copies of one data directory, stop one of them"
        case .unexpected(let what): "unexpected \(what)"
        case .frame(let failure): failure.explanation
        }
    }
}

extension PeerFrameFailure {
    fileprivate var explanation: String {
        switch self {
        case .notOurProtocol: "it does not speak the protocol between nodes"
        case .version(let version): "frame of version \(version), which this program does not know"
        case .kind(let kind): "frame of unknown kind \(kind)"
        case .tooLong(let bytes): "frame of \(bytes) bytes is too long"
        case .checksum: "frame with a wrong checksum"
        case .undecodable(let failure): "malformed frame: \(failure)"
        }
    }
}
