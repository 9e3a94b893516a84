public import Base

/// What happens while a node joins its cluster or meets another cluster, for operators.
public enum RosterObservation: Hashable, Sendable, Loggable {
    /// A seed, an address that this node calls to join its cluster, does not answer.
    case seedSilent(String)
    /// The seed has answered, but has not admitted this node yet.
    case waiting(seed: String)
    case joined
    /// A node of an existing cluster has contacted this node, which has no node list yet. So this
    /// node joins that cluster.
    case called(by: NodeID)
    /// This node has started without data and without seeds. `advice` says what it waits for.
    case empty(advice: String)
    case otherCluster(OtherClusters.Sighting)
    case undecodable(DecodeFailure)

    public var logLine: LogLine {
        switch self {
        case .seedSilent(let seed):
            .warn(
                "roster.missed_seed", "the seed \(seed) does not answer: trying the seeds in turn"
            ).oncePerMinute
        case .waiting(let seed):
            .info(
                "roster.awaited_record",
                "waiting until the seed \(seed) has written the record of this node"
            ).oncePerMinute
        case .joined: .info("roster.joined", "joined the cluster")
        case .called(let node):
            .info(
                "roster.was_called",
                "\(node) knows this node as a member: asking it for the roster",
                .peer(node))
        case .empty(let advice): .info("roster.awaited_cluster", "this node " + advice)
        case .otherCluster(let sighting):
            .warn("roster.met_other_cluster", "\(sighting)").oncePerMinute
        case .undecodable(let failure):
            .warn(
                "roster.failed_decoding", "dropped a call between nodes: \(failure)",
                .reason("\(failure)")
            ).oncePerMinute
        }
    }
}
