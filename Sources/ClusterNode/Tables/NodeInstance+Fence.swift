import Base
import Gateway
import Settings

/// A node that cannot confirm its registration rejects clients. It fences itself by its own clock,
/// before its session expires at the leader of the coordination group and the controller gives its
/// arcs to others.
extension NodeInstance {
    /// Without a coordination group no node gives the arcs to others.
    private func shouldBeFenced(at now: Instant) -> Bool {
        guard coordination != nil else { return false }
        if isPlanted(.fenceNeverUp), isFenced == false { return false }
        guard let until = coordination?.session.confirmedUntil else { return true }
        return now >= until
    }

    /// Checks the clock before anything else happens: the process may have been stopped for long.
    mutating func keepFence(at moment: Moment) {
        let should = shouldBeFenced(at: moment.monotonic)
        guard should != isFenced else { return }
        isFenced = should
        followClocks(at: moment)
        observations.append(should ? .fenced : .unfenced)
        if should { revocations.fenced() }
        fenceGateway(at: moment)
        for group in replicas.groups { allowLeadership(of: group, at: moment) }
        bootstrapGroups(at: moment)
        reportIgnoredLimits()
    }

    var fenceDeadline: Instant? {
        if isPlanted(.fenceNeverUp) { return nil }
        return isFenced ? nil : coordination?.session.confirmedUntil
    }
}
