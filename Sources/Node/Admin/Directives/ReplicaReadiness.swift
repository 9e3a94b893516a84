import Base

/// Whether all replicas of this process have at some time been whole, that is, voters that have
/// caught up and have all their history. It answers `/readyz?replicas=whole`.
///
/// Deployment tools replace the next machine as soon as this one passes. The answer never goes back
/// to no: a probe that followed the groups' health would take all nodes out of service when one of
/// them dies.
///
/// A follower cannot tell how far it is behind, because heartbeats carry only the index that it has
/// reached. So to answer a probe, the node asks all nodes for their status reports (a survey), and
/// relies on those of the leaders.
public struct ReplicaReadiness: Sendable {
    /// Whether the node started without any replica. If so, it may replace a lost node that had
    /// another id, and so must also wait for the replicas that the controller may still move to it.
    public let beganEmpty: Bool
    public var isWhole: Bool = false
    private var nextSurvey = Instant(nanoseconds: 0)

    init(beganEmpty: Bool) { self.beganEmpty = beganEmpty }

    /// Whether a probe may ask the other nodes now. Probes need no token, so this is limited to
    /// once a second.
    public mutating func beginSurvey(at now: Instant) -> Bool {
        guard nextSurvey <= now else { return false }
        nextSurvey = now + .seconds(1)
        return true
    }
}
