import Base

/// Whether this process has once had all its replicas whole, for `/readyz?replicas=whole`.
///
/// Tools replace the next machine as soon as this one passes. The answer never goes back to no: a
/// probe that followed the groups would take all nodes out of service when one of them dies.
///
/// A follower cannot tell how far it is behind, because heartbeats carry only the index that it has
/// reached. So a probe asks the nodes for their reports, and the leaders' word counts.
public struct ReplicaReadiness: Sendable {
    /// The node may stand in for a machine that had another id.
    public let beganEmpty: Bool
    public var isWhole: Bool = false
    private var nextSurvey = Instant(nanoseconds: 0)

    init(beganEmpty: Bool) { self.beganEmpty = beganEmpty }

    /// Whether a probe may ask the other nodes now. Probes need no token, so they take turns.
    public mutating func beginSurvey(at now: Instant) -> Bool {
        guard nextSurvey <= now else { return false }
        nextSurvey = now + .seconds(1)
        return true
    }
}
