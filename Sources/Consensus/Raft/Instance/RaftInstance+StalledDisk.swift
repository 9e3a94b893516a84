import Base
import Settings

// A leader with a stalled disk makes way for a voter with a faster one.
extension RaftInstance {
    private func isDiskStalled(at now: Instant) -> Bool {
        guard let since = barrier.waitingSince else { return false }
        return now - since > durations.diskStall
    }

    /// Whether a quorum of other voters has stored the oldest incomplete write several times as
    /// fast. Among equally slow disks the leader is often the last, and no successor would do
    /// better.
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
        // The only voter has no successor to make way for.
        guard isDiskStalled(at: now), !electorate.isOwnOnlyVoter, areOtherDisksFaster(at: now)
        else { return true }
        // No successor may revert this leader's joint phase, and that may need this disk.
        if leadership?.jointDeadline != nil { leadership?.jointDeadline = now }
        revertJointIfStuck(at: now, into: &directives)
        if let since = barrier.waitingSince, now - since >= settings.diskStallTimeout {
            follow(nil, because: .diskStalled, at: now, into: &directives)
        }
        return false
    }
}
