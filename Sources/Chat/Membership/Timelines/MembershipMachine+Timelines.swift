public import Base
internal import ChatTypes
internal import MembershipWire

// What happens to ids and tokens when a new, recovered or restored group begins a `Timeline`. A
// group `isDivided` if other membership groups have some of the partitions. `restores` is the part
// of the state that has the timeline, the token epoch and the jumps of the ids.
extension MembershipMachine {
    /// Ids jump at least this far, in case the lost log entries gave out more than one id each
    /// millisecond.
    private static let skippedIDsMinimum: UInt64 = 1_000_000

    public static var followsTimelines: Bool { true }

    /// Takes over the format of these rules, and their timeline if it is a new one.
    public mutating func follow(_ rules: MachineRules) {
        followedFormat = rules.format
        timelines = rules.timelines
        guard let timeline = rules.timelines.current, timeline != restores.timeline else { return }
        // A group that has never had a command counts its ids from 1. An earlier cluster with the
        // same secrets may have issued tokens for these ids, so the group begins a new token epoch.
        // Each token's signature covers that number, so the earlier tokens become invalid.
        let isBlank = restores.timeline == nil && applied.index == .zero
        let latest = max(applied.time, restores.timeline?.time ?? applied.time)
        restores.timeline = timeline
        if isBlank { beginTokenEpoch(in: timeline) }
        guard timeline.followsLoss else { return }
        skipLostIDs(since: latest, at: timeline.time)
        // The lost history's elections have moved its ids further than that.
        if rules.has(.electionTimelines) {
            raiseIDs(by: CounterJump(from: latest, to: timeline.time))
        }
        // The lost log entries may have given out MLS key packages that must be used only once.
        dropOneTimeKeyPackages()
        endCredentials(afterLossIn: timeline, under: rules.format)
    }

    public mutating func skipNumbers(before position: AppliedPosition) {
        guard let own = restores.timeline else { return }
        let last: WallTime = applied.index > own.shared ? applied.time : own.time
        raiseIDs(by: CounterJump(from: last, to: position.time))
    }

    /// The jump is the same however many partitions the group has. A lost history may have split,
    /// and must not have jumped further for that.
    private mutating func raiseIDs(by jump: CounterJump) {
        restores.users.raise(by: jump, at: users.count)
        restores.chats.raise(by: jump, at: chats.count)
        devicesCreated = jump.raising(devicesCreated)
        restores.reportsSkipped = jump.raising(
            max(restores.reportsSkipped, apps.reports.newest.rawValue))
        // Snapshots must include `apps` from now on, or the jump of its audit log would be lost.
        apps.isUsed = true
        apps.audit.raise(by: jump)
    }

    mutating func carryOut(
        _ command: TimelineCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let timeline = restores.timeline else { return .refused(.undecodable) }
        switch command {
        case .voidTokens:
            voidTokens(in: timeline, under: format)
            effects.append(.tokensVoided)
            return .revoked(at: applied.index)
        case .repair(let digests):
            for digest in digests { repair(digest, into: &effects) }
        // The repair after a loss is done between this group and `group`.
        case .agree(let group, let other):
            // After a split, the successors report their parent's timeline. That does not count as
            // a new recovery.
            let isKnown = restores.agreements.values.contains { $0.other == other.id }
            if other.cause == .recovery, !isKnown { restores.lastRecovery = applied.index }
            restores.agreements[group] = Restores.Agreement(own: timeline.id, other: other.id)
        }
        return .recorded
    }

    /// Moves all ids beyond those that were lost.
    ///
    /// The state does not show how many ids were given out by the lost log entries, or after
    /// another restore of the same backup. So ids go on at about the present time in milliseconds.
    /// No other timeline has reached that number, if the clock is right and ids grew by less than
    /// 1,000 a second on average.
    ///
    /// Each counter of ids first rises by a minimum step, and at least to the state's time in
    /// milliseconds. Then the milliseconds from that time until now are added to it. So two
    /// timelines from one state get ids as far apart as their beginnings, even if the ids were
    /// ahead of the clock already.
    ///
    /// - Parameter latest: the time of the state.
    private mutating func skipLostIDs(since latest: WallTime, at now: WallTime) {
        let (then, now) = (Self.id(at: latest), Self.id(at: now))
        // If the clock is behind the state, the difference is added too, so that two restores of
        // one backup still get different ids.
        let passed = now >= then ? now - then : (then - now) % (1 << 32)
        // The fewer partitions a group has, the further apart its ids lie.
        let least = Self.skippedIDsMinimum * UInt64(Int(Limits.partitionsCount) / partitions.count)
        func jump(from id: UInt64) -> UInt64 { max(min(id, 1 << 61) + least, then) + passed }
        // The numbers of cross-partition commands jump too, by about a million for each
        // millisecond.
        if isDivided { crossPartitionQueue.skip(to: (then + passed) << 20) }
        restores.users.jump(to: jump(from: restores.users.id(at: users.count)), at: users.count)
        restores.chats.jump(to: jump(from: restores.chats.id(at: chats.count)), at: chats.count)
        devicesCreated = max(devicesCreated, jump(from: devicesCreated))
        restores.reportsSkipped = jump(
            from: max(restores.reportsSkipped, apps.reports.newest.rawValue))
        // Snapshots must include `apps` from now on, or the jump of its audit log would be lost.
        apps.isUsed = true
        apps.audit.skip(to: jump(from: apps.audit.count))
    }

    /// Converts a time to an id: the milliseconds since 2020. Counting from 2020 and not from 1970
    /// keeps the ids smaller. The time is capped, because clients need numbers below 2^53.
    private static func id(at time: WallTime) -> UInt64 {
        let milliseconds = min(UInt64(clamping: time.milliseconds), 1 << 43)
        return milliseconds - min(milliseconds, 1_577_836_800_000)
    }
}
