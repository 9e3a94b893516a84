public import Base

/// How a node finds its place in the cluster, for operators.
public enum RosterObservation: Hashable, Sendable, Loggable {
    case seedSilent(String)
    /// The seed has answered, but has not admitted this node yet.
    case waiting(seed: String)
    case joined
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
        case .undecodable(let failure):
            .warn(
                "roster.failed_decoding", "dropped a call between nodes: \(failure)",
                .reason("\(failure)")
            ).oncePerMinute
        }
    }
}
