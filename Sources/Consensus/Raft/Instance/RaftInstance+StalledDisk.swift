import Base
import Settings

// A leader whose disk has stalled first stops its heartbeats, so that a voter with a faster disk
// can take over. After `diskStallTimeout` it steps down. `barrier` tracks its incomplete writes.
extension RaftInstance {
    /// Whether the oldest incomplete write has waited longer than `LeaderDurations.diskStall`.
    private func isDiskStalled(at now: Instant) -> Bool {
        guard let since = barrier.waitingSince else { return false }
        return now - since > durations.diskStall
    }

    /// Whether this leader's oldest incomplete write has taken over four times as long as a quorum
    /// of other voters needed for the same entries. If all disks are equally slow, the leader is
    /// often the last to finish, but no successor would do better.
    private func areOtherDisksFaster(at now: Instant) -> Bool {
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
        // A sole voter has no successor.
        guard isDiskStalled(at: now), !electorate.isOwnOnlyVoter, areOtherDisksFaster(at: now)
        else { return true }
        // If a change of voters (a joint configuration) is not committed yet, revert it now. The
        // change needs majorities of both the old and the new voters, and so may depend on the
        // stalled disk. Only the leader that has begun the change is allowed to revert it.
        if leadership?.jointDeadline != nil { leadership?.jointDeadline = now }
        revertJointIfStuck(at: now, into: &directives)
        if let since = barrier.waitingSince, now - since >= settings.diskStallTimeout {
            follow(nil, because: .diskStalled, at: now, into: &directives)
        }
        return false
    }
}
