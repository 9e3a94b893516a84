public import Base

/// What happens while a node joins its cluster or meets another cluster, for operators.
public enum RosterObservation: Hashable, Sendable, Loggable {
    /// A seed, an address that this node calls to join its cluster, does not answer.
    case seedSilent(String)
    /// The seed has answered, but has not admitted this node yet.
    case waiting(seed: String)
    case joined
    /// A node of an existing cluster has contacted this node, which has no node list yet. So this
    /// node joins that cluster instead of creating one.
    case called(by: NodeID)
    /// This node had just created a new cluster when a node of an older cluster contacted it.
    case calledTooLate(by: NodeID, nonce: UInt64)
    case otherCluster(OtherClusters.Sighting)
    case undecodable(DecodeFailure)

    /// For the log and for `clusterctl problems`: the text about a node that has created a second
    /// cluster, with the steps to keep either cluster.
    package static func adviceForSecondCluster(nonce: UInt64, caller: NodeID) -> String {
        "takes no part, since it has created a new cluster but \(caller) lists it in an older one."
            + " Keep the data of \(caller). To return to the older cluster and give up what the new"
            + " one has stored, stop all nodes of the new one and move their data directories away."
            + " To keep the new cluster, stop the older one, and start this node with --keep-log"
            + " \(nonce) (see emergencies.md in the manual)"
    }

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
        case .calledTooLate(let node, let nonce):
            .error(
                "roster.founded_second_cluster",
                "this node " + Self.adviceForSecondCluster(nonce: nonce, caller: node),
                .peer(node))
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
