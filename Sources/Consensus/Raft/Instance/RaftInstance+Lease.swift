public import Base
import Settings

// Lease reads: a leader answers reads by itself while no other node can be elected (thesis §6.4.1).
extension RaftInstance {
    /// The index at which to answer reads if this node is certainly the only leader at `now`;
    /// otherwise nil, and `requestRead` must ask a quorum.
    ///
    /// The caller must read `now` first and take the value for its reply in the same call, before
    /// anything else happens to this replica. A lease that is checked first and used later proves
    /// nothing.
    public func leaseReadIndex(at now: Instant) -> LogIndex? {
        guard let leadership, mayTrustCommit else { return nil }
        // No other node can be elected.
        if electorate.isOwnOnlyVoter { return commitIndex }
        guard !isTransferInDoubt(leadership), !isDiskStalled(at: now),
            let start = leaseStart(of: leadership, at: now), now - start < leaseDuration
        else { return nil }
        return commitIndex
    }

    /// The vote leases do not grow with the measured delays, so the lease must not either.
    private var leaseDuration: Duration {
        guard isPlanted(.leaseGrowsWithDelays) else { return durations.lease }
        return durations.lease + delays.slowest.writeAllowance
    }

    private var mayTrustCommit: Bool {
        if isPlanted(.readBeforeOwnTermCommits) { return role == .leader }
        return hasCommittedInTerm
    }

    /// Some voter was told to campaign and may still do so.
    private func isTransferInDoubt(_ leadership: Leadership) -> Bool {
        if isPlanted(.leaseKeptDuringTransfer) { return false }
        return leadership.transfer != nil || !leadership.unconfirmedTransfers.isEmpty
    }

    /// The start of the newest round that a quorum has confirmed (both quorums while joint). Each
    /// of these voters refuses other candidates for a while, counted from that moment or later.
    private func leaseStart(of leadership: Leadership, at now: Instant) -> Instant? {
        if isPlanted(.leaseFromAnswerTime) {
            let own = electorate.ownPosition
            let responding = electorate.reached {
                UInt64(($0 == own ? now : leadership.followers[$0].lastResponseAt).nanoseconds)
            }
            return Instant(nanoseconds: Int64(responding))
        }
        return leadership.marks.start(
            ofLatestThrough: confirmedRound, after: leadership.leaseFloor)
    }

    // MARK: A leader with a stalled disk

    /// True when a write has waited for more than half of a lease.
    func isDiskStalled(at now: Instant) -> Bool {
        guard let since = barrier.waitingSince else { return false }
        return now - since > durations.diskStall
    }

    /// Whether a quorum of other voters has stored the oldest incomplete write several times as
    /// fast. Among equally slow disks the leader is often the last, and no successor would do
    /// better.
    private func areOtherDisksFaster(at now: Instant) -> Bool {
        if isPlanted(.slowDiskSilencesLeader) || isPlanted(.slownessIgnored) { return true }
        guard let since = barrier.waitingSince, let others = barrier.othersTook else {
            return false
        }
        return now - since > max(others, delays.quorum.sync) * 4
    }

    /// Called at each heartbeat. Returns false if this leader must stay silent so that others can
    /// take over.
    mutating func diskAllowsHeartbeat(
        at now: Instant, into directives: inout [RaftDirective]
    ) -> Bool {
        // The only voter has no successor to make way for.
        guard isDiskStalled(at: now), !electorate.isOwnOnlyVoter, areOtherDisksFaster(at: now)
        else { return true }
        if let since = barrier.waitingSince, now - since >= settings.diskStallTimeout {
            follow(nil, because: .diskStalled, at: now, into: &directives)
        }
        return false
    }
}
