/// Why a frame or a connection from another node was dropped.
public enum PeerDrop: String, Hashable, Sendable, CaseIterable {
    case otherCluster = "other_cluster"
    case otherVersion = "other_version"
    /// The frame is from or for an earlier process of one of the two nodes.
    case otherIncarnation = "other_incarnation"
    case unknownNode = "unknown_node"
    case wrongSecret = "wrong_secret"
    /// The frame is damaged, or of a kind that this version does not know.
    case malformed = "malformed"
    /// A frame of the handshake came twice, or out of order.
    case unexpected = "unexpected"
    /// Another process of the same node is connected.
    case secondProcess = "second_process"
}

/// How many frames and connections were dropped, by reason.
public struct PeerDropCounts: Hashable, Sendable {
    private var counts: [UInt64] = []

    public init() { counts = PeerDrop.allCases.map { _ in 0 } }

    public subscript(_ reason: PeerDrop) -> UInt64 { counts[Self.index(of: reason)] }

    public var total: UInt64 { counts.reduce(0, +) }

    mutating func count(_ reason: PeerDrop) { counts[Self.index(of: reason)] += 1 }

    private static func index(of reason: PeerDrop) -> Int {
        PeerDrop.allCases.firstIndex(of: reason) ?? 0
    }
}

extension PeerRejection {
    /// The reason under which the rejection is counted.
    var drop: PeerDrop {
        switch self {
        case .otherCluster, .otherClusterID: .otherCluster
        case .unknownNode, .wrongAddressee: .unknownNode
        case .noCommonFormat: .otherVersion
        case .wrongSecret: .wrongSecret
        case .staleIncarnation: .otherIncarnation
        case .secondProcess, .alreadyRunning: .secondProcess
        case .unexpected: .unexpected
        case .frame(let failure): failure.drop
        }
    }
}

extension PeerFrameFailure {
    fileprivate var drop: PeerDrop {
        switch self {
        case .version, .notOurProtocol: .otherVersion
        case .kind, .tooLong, .checksum, .undecodable: .malformed
        }
    }
}
