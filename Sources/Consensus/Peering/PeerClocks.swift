public import Base
import Settings

/// The offsets of the peers' wall clocks, so that no single clock can move a group's log time far
/// from the others.
///
/// A leader gives each command a time. That time decides when messages expire, when a silenced
/// member may write again, and whether a message's `client_id`, which contains a time, is too old
/// to accept. If the leader used its own clock, one wrong clock would decide for the whole group.
/// Every frame between nodes carries its sender's wall clock. So each node keeps a *reading* of
/// each peer's offset, and derives three times from the readings:
///
/// - `GroupTimes.stamp` is the time for new commands. It is this node's clock, kept between 100 ms
///   behind and 1 s ahead of the median of the group's voters.
/// - `GroupTimes.majority` is an upper bound: more than half of the group's voters show this time
///   or an earlier one. Log time that is more than a minute ahead of it is wrong by most clocks,
///   and is set back (see `GroupClock`).
/// - `reachedTime` is a lower bound: more than half of all nodes show this time or a later one.
///   What has expired by then has expired by most clocks, so a purge may destroy it (see `Expiry`).
///
/// It takes three clocks to outvote a wrong one. So if fewer than three of a group's voters are
/// known, the clocks of all nodes stand in for them.
///
/// Two clocks have no median. The earlier one takes its place, so that no message expires early.
/// But that clock may be months behind. Log time would not follow it back, so every `client_id`
/// made by that clock would be refused as too old. So the later clock counts if it is near the
/// cluster's last known time (see `follow`).
///
/// A reading counts for 10 s. The median is that of the clocks that are known, because a group must
/// go on. The other two times are nil unless a majority is known, because what they decide can
/// wait.
///
/// So a node without fresh readings goes by its own clock, and orders no purge of expired messages.
/// A leader that wakes from a pause is the exception: its followers may still accept its entries,
/// so it computes their time from its old readings.
///
/// Suppose that n3 is down, and n1 and n2 restart on 10 June. Their last entry is of 9 June. Both
/// follow n1, whether the clock of n2 shows 3 January or 3 December. Nothing about the choice
/// between two clocks is stored or sent.
public struct PeerClocks: Sendable {
    /// What the clocks say about the log time of one group.
    public struct GroupTimes: Sendable {
        /// The time that this node may put into the log.
        public let stamp: WallTime
        /// More than half of the clocks show this time or an earlier one. Nil if too few clocks are
        /// known, or if only the voters' clocks count and this node is no voter.
        public let majority: WallTime?
    }

    /// How the known clocks of some nodes compare with this node's, which always counts as one of
    /// them.
    private struct Comparison: Sendable {
        let madeAt: Moment
        let clocksCount: Int
        /// The median of the offsets. With an even number of clocks it is the lower of the two in
        /// the middle, except that `choose` decides between exactly two.
        var medianOffsetMilliseconds: Int64
        /// The smallest offset that most of the clocks do not exceed. Nil unless a majority of the
        /// clocks is known. Also nil if this node is not one of the nodes, because its clock must
        /// not count towards their majority.
        let majorityOffsetMilliseconds: Int64?
    }

    private struct Reading: Sendable {
        let offsetMilliseconds: Int64
        var receivedAt: Instant
        /// When `offsetMilliseconds` was measured.
        let measuredAt: Moment
        /// Since when all of the peer's frames have looked late.
        var lateSince: Instant?

        func isFresh(at moment: Moment) -> Bool {
            moment.monotonic - measuredAt.monotonic <= freshness
        }

        /// The peer's clock minus this node's clock.
        func offset(at moment: Moment) -> Int64 {
            // If this node's clock was set since the reading, take that out. Without this
            // correction, the peer's clock would seem to have jumped too, until its next frame.
            let jump = moment.jumpMilliseconds(since: measuredAt)
            return offsetMilliseconds &- (abs(jump) > jumpMinimumMilliseconds ? jump : 0)
        }

        /// Whether a frame with this offset was probably delayed, on its way or by a pause of this
        /// process. Such a frame makes its sender's clock look slow.
        func looksLate(_ offset: Int64, at moment: Moment) -> Bool {
            let behind = offsetMilliseconds &- moment.jumpMilliseconds(since: measuredAt) &- offset
            let waitMaximum = moment.monotonic - measuredAt.monotonic + overtakingMaximum
            return behind > behindMaximumMilliseconds && .milliseconds(behind) <= waitMaximum
        }
    }

    /// A leader's log time stays within these two distances of the voters' median.
    private static let aheadMaximumMilliseconds: Int64 = 1_000
    private static let behindMaximumMilliseconds: Int64 = 100
    /// A clock that differs from the others by more than this counts as wrong.
    private static let offMaximumMilliseconds: Int64 = 5_000
    /// A smaller change of an offset does not count as a clock being set, because varying network
    /// delays look the same.
    private static let jumpMinimumMilliseconds: Int64 = 1_000
    /// Older readings do not count.
    private static let freshness: Duration = .seconds(10)
    /// It takes this many clocks to outvote a wrong one among them.
    private static let clocksCountMinimum: Int = 3
    /// How long the comparison of all nodes is reused while no clock is set.
    private static let reuseMaximum: Duration = .seconds(1)

    /// The shortest time between two reports that this node's clock is wrong.
    private static let reportInterval: Duration = .seconds(60)

    /// If frames look late for this long, their sender's clock was set back, or the link is slow.
    private static let lateMaximum: Duration = .seconds(1)
    /// A pair of nodes has two connections. The frames on one may overtake those on the other by
    /// this much.
    private static let overtakingMaximum: Duration = .seconds(30)

    /// When `deviation` last reported this node's clock.
    private var reportedAt: Instant?
    /// A cache, because every iteration of the event loop may need the comparison, and a cluster
    /// can have hundreds of nodes.
    private var lastClusterComparison: Comparison?
    private var readings: SortedMap<NodeID, Reading> = SortedMap()
    /// The cluster's last known time. The monotonic clock carries it forward, however the wall
    /// clocks are set.
    private var lastKnown: Moment?
    /// The `logTime` of the last call of `follow`.
    private var lastLogTime: WallTime?
    /// The moment of the last call of `follow`.
    private var followedAt: Moment?

    public init() {}

    /// Records the wall clock in a peer's frame. Returns whether the peer's or this node's clock
    /// was set since the last reading. Without a fresh reading, it returns whether the two clocks
    /// are more than a second apart.
    public mutating func received(_ wall: WallTime, from node: NodeID, at moment: Moment) -> Bool {
        // No clock is a thousand years off. Larger numbers would overflow sums.
        let bound: Int64 = 1 << 45
        let offset = min(max(wall.milliseconds &- moment.wall.milliseconds, -bound), bound)
        let (earlier, now) = (readings[node], moment.monotonic)
        // Check this node's clock separately: if both clocks were set alike, the offset does not
        // show it.
        let hasJumped = earlier.map { Self.hasJumped(since: $0.measuredAt, at: moment) } ?? false
        // Believing a late frame would set this node's time back, and show expired messages again.
        if var kept = earlier, kept.looksLate(offset, at: moment),
            now - (kept.lateSince ?? now) < Self.lateMaximum
        {
            (kept.receivedAt, kept.lateSince) = (now, kept.lateSince ?? now)
            readings[node] = kept
            return hasJumped
        }
        let known = earlier.flatMap { $0.isFresh(at: moment) ? $0.offset(at: moment) : nil }
        if known.map({ abs(offset - $0) > Self.behindMaximumMilliseconds }) ?? true {
            lastClusterComparison = nil
        }
        readings[node] = Reading(offsetMilliseconds: offset, receivedAt: now, measuredAt: moment)
        return hasJumped || abs(offset - (known ?? 0)) > Self.jumpMinimumMilliseconds
    }

    /// Renews the cluster's last known time, which decides between two clocks. Call it about once a
    /// second, and when `received` or `wasOwnClockSet` returns true.
    ///
    /// Two nodes must choose the same clock, or one would refuse each `client_id` made by the
    /// other's time. Both have the same logs, but each has its own readings. So log time becomes
    /// the last known time whenever it advances, and while a node hears no peer.
    ///
    /// - Parameter logTime: the time of the newest entry in this node's logs. Without it, the
    ///   earlier of two clocks always counts.
    public mutating func follow(
        _ nodes: [NodeID], own: NodeID, logTime: WallTime?, at moment: Moment
    ) {
        defer { (lastLogTime, followedAt, lastClusterComparison) = (logTime, moment, nil) }
        guard let logTime else {
            lastKnown = nil
            return
        }
        let logged = Moment(monotonic: moment.monotonic, wall: logTime)
        if lastLogTime.map({ logTime > $0 }) ?? true { lastKnown = logged }
        let all = comparison(of: nodes, own: own, at: moment)
        let agreed = WallTime(
            milliseconds: moment.wall.milliseconds &+ all.medianOffsetMilliseconds)
        lastKnown = all.clocksCount > 1 ? Moment(monotonic: moment.monotonic, wall: agreed) : logged
    }

    /// Whether this node's clock was set since the last call of `follow`.
    public func wasOwnClockSet(at moment: Moment) -> Bool {
        followedAt.map { Self.hasJumped(since: $0, at: moment) } ?? false
    }

    /// A peer that has restarted has only its logs to choose a clock by. So that both nodes choose
    /// the same one, the next call of `follow` goes by this node's logs too.
    public mutating func peerRestarted() { lastLogTime = nil }

    /// The peer whose clock is the only known one among `nodes`, beside this node's.
    public func onlyKnownPeer(among nodes: [NodeID], at moment: Moment) -> NodeID? {
        let known = nodes.filter { readings[$0]?.isFresh(at: moment) == true }
        return known.count == 1 ? known[0] : nil
    }

    public func lastReceived(from node: NodeID) -> Instant? { readings[node]?.receivedAt }

    /// The times of a group with these voters, in a cluster of these nodes.
    public mutating func times(
        for voters: [NodeID], among nodes: [NodeID], own: NodeID, at moment: Moment
    ) -> GroupTimes {
        var chosen = comparison(of: voters, own: own, at: moment)
        if chosen.clocksCount < Self.clocksCountMinimum {
            let cluster = clusterComparison(of: nodes, own: own, at: moment)
            if cluster.clocksCount > chosen.clocksCount { chosen = cluster }
        }
        // With no fresh reading, as after a pause, go by the old ones. This node's clock may be
        // wrong. If its time got into the log, it would become the last known time, and the wrong
        // clock would be preferred from then on (see `follow`).
        if chosen.clocksCount == 1, voters.count > 1 {
            let old = comparison(of: nodes, own: own, at: moment, countsOldReadings: true)
            chosen.medianOffsetMilliseconds = old.medianOffsetMilliseconds
        }
        let median = chosen.medianOffsetMilliseconds
        let least = median &- Self.behindMaximumMilliseconds
        let correction = min(max(0, least), median &+ Self.aheadMaximumMilliseconds)
        let wall = moment.wall.milliseconds
        return GroupTimes(
            stamp: WallTime(milliseconds: wall &+ correction),
            majority: chosen.majorityOffsetMilliseconds.map { WallTime(milliseconds: wall &+ $0) })
    }

    /// The latest time that the clocks of a majority of `nodes` have reached; nil if too few are
    /// known.
    public func reachedTime(of nodes: [NodeID], own: NodeID, at moment: Moment) -> WallTime? {
        if isPlanted(.purgeTrustsOneClock) { return moment.wall }
        let offsets: [Int64] = nodes.compactMap { node in
            guard node != own else { return 0 }
            guard let reading = readings[node], reading.isFresh(at: moment) else { return nil }
            return reading.offsetMilliseconds &- moment.jumpMilliseconds(since: reading.measuredAt)
        }
        return offsets.sorted(by: >).dropFirst(nodes.count / 2).first.map {
            WallTime(milliseconds: moment.wall.milliseconds &+ $0)
        }
    }

    /// How many milliseconds this clock is ahead of the median of all `nodes`, if it is far off and
    /// that was not reported within the last minute.
    public mutating func deviation(from nodes: [NodeID], own: NodeID, at moment: Moment) -> Int64? {
        if let reported = reportedAt, moment.monotonic - reported < Self.reportInterval {
            return nil
        }
        let median = clusterComparison(of: nodes, own: own, at: moment).medianOffsetMilliseconds
        guard abs(median) > Self.offMaximumMilliseconds else { return nil }
        reportedAt = moment.monotonic
        return -median
    }

    /// Whether this clock is more than 5 s from the median of all `nodes`. If so, the node offers
    /// the groups that it leads to their other voters, and asks for no leadership (see
    /// `LeaderBalancer`). While it still leads a group, it goes on serving with the time of
    /// `GroupTimes.stamp`.
    public func isOff(from nodes: [NodeID], own: NodeID, at moment: Moment) -> Bool {
        abs(agreedOffset(of: nodes, own: own, at: moment)) > Self.offMaximumMilliseconds
    }

    /// How many milliseconds the median of the clocks of `nodes` is ahead of this one.
    public func agreedOffset(of nodes: [NodeID], own: NodeID, at moment: Moment) -> Int64 {
        comparison(of: nodes, own: own, at: moment).medianOffsetMilliseconds
    }

    /// `received` discards the last comparison when a peer's clock is new or has been set. A
    /// change of `nodes`, or a reading that expires, shows up to `reuseMaximum` later.
    private mutating func clusterComparison(
        of nodes: [NodeID], own: NodeID, at moment: Moment
    ) -> Comparison {
        if let last = lastClusterComparison,
            moment.monotonic - last.madeAt.monotonic < Self.reuseMaximum,
            !Self.hasJumped(since: last.madeAt, at: moment)
        {
            return last
        }
        let fresh = comparison(of: nodes, own: own, at: moment)
        lastClusterComparison = fresh
        return fresh
    }

    /// Compares the clocks of `nodes` with this node's. Every iteration of the event loop does that
    /// for the voters of its groups, so this avoids allocating on the heap.
    private func comparison(
        of nodes: [NodeID], own: NodeID, at moment: Moment, countsOldReadings: Bool = false
    ) -> Comparison {
        withUnsafeTemporaryAllocation(of: Int64.self, capacity: nodes.count + 1) { room in
            room.initializeElement(at: 0, to: 0)
            var count = 1
            for node in nodes where node != own {
                guard let reading = readings[node], countsOldReadings || reading.isFresh(at: moment)
                else { continue }
                room.initializeElement(at: count, to: reading.offset(at: moment))
                count += 1
            }
            var offsets = UnsafeMutableBufferPointer(rebasing: room[..<count])
            offsets.sort()
            let isMajority = count > nodes.count / 2 && nodes.contains(own)
            let median =
                count == 2
                ? choose(earlier: offsets[0], later: offsets[1], at: moment)
                : offsets[(count - 1) / 2]
            return Comparison(
                madeAt: moment, clocksCount: count, medianOffsetMilliseconds: median,
                majorityOffsetMilliseconds: isMajority ? offsets[nodes.count / 2] : nil)
        }
    }

    /// Chooses between the offsets of exactly two clocks. If the clocks are far apart, the later
    /// one wins if its distance from the last known time is less than half the distance between the
    /// clocks. If they are close, the earlier one always wins, or each node would follow its own
    /// clock as the two drift apart.
    private func choose(earlier: Int64, later: Int64, at moment: Moment) -> Int64 {
        guard let lastKnown, later - earlier > Self.offMaximumMilliseconds else { return earlier }
        let error = later &+ moment.jumpMilliseconds(since: lastKnown)
        return error.magnitude < (later - earlier) / 2 ? later : earlier
    }

    /// Whether this node's wall clock was set between the two moments.
    private static func hasJumped(since earlier: Moment, at moment: Moment) -> Bool {
        abs(moment.jumpMilliseconds(since: earlier)) > jumpMinimumMilliseconds
    }
}

extension Moment {
    /// How far the wall clock was set forward since `earlier`.
    fileprivate func jumpMilliseconds(since earlier: Moment) -> Int64 {
        let elapsed = monotonic.nanoseconds - earlier.monotonic.nanoseconds
        return wall.milliseconds &- earlier.wall.milliseconds &- elapsed / 1_000_000
    }
}
