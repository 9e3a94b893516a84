public import Base
import Settings

/// The offsets of the peers' wall clocks, so that no single clock can move a group's log time far
/// from the others.
///
/// A leader gives each command a time, and expiry, silences and message ids are judged by it. If
/// the leader used its own clock, one wrong clock would decide for the whole group. So each node
/// keeps the offsets that its peers' frames show, and derives three times from them:
///
/// - `clock` is the time for new commands. It is this node's clock, kept between 100 ms behind and
///   1 s ahead of the median of the group's voters.
/// - `majorityTime` is an upper bound: more than half of the group's voters show this time or an
///   earlier one. Log time that is more than a minute ahead of it is wrong by most clocks, and is
///   set back (see `GroupClock`).
/// - `reachedTime` is a lower bound: more than half of all nodes show this time or a later one.
///   What has expired by then has expired by most clocks, so a purge may destroy it (see `Expiry`).
///
/// A group with fewer than three voters also counts the clocks of other nodes (see `timeSources`).
///
/// A reading counts for 10 s. The median is that of the clocks that are known, because a group must
/// go on. The other two times are nil unless a majority is known, because what they decide can
/// wait.
///
/// So a node without readings goes by its own clock, and orders no purge of expired messages. But
/// Raft's messages travel in the frames that bring the readings. A leader without readings has
/// therefore not heard from its followers either: it commits nothing and steps down, unless it is
/// the only voter.
public struct PeerClocks: Sendable {
    private struct Reading: Sendable {
        let offsetMilliseconds: Int64
        var receivedAt: Instant
        /// When `offsetMilliseconds` was measured.
        let measuredAt: Moment
        /// Since when all of the peer's frames have looked late.
        var lateSince: Instant?

        /// How far this node's clock was set forward since `measuredAt`.
        func ownJumpMilliseconds(at moment: Moment) -> Int64 {
            let elapsed = moment.monotonic.nanoseconds - measuredAt.monotonic.nanoseconds
            return moment.wall.milliseconds &- measuredAt.wall.milliseconds &- elapsed / 1_000_000
        }

        /// Whether a frame with this offset may have waited on its way, or during a pause of this
        /// process.
        func looksLate(_ offset: Int64, at moment: Moment) -> Bool {
            let behind = offsetMilliseconds &- ownJumpMilliseconds(at: moment) &- offset
            let waitMaximum = moment.monotonic - measuredAt.monotonic + overtakingMaximum
            return behind > behindMaximumMilliseconds && .milliseconds(behind) <= waitMaximum
        }
    }

    /// A leader's stamps stay within these two of the voters' median.
    private static let aheadMaximumMilliseconds: Int64 = 1_000
    private static let behindMaximumMilliseconds: Int64 = 100
    private static let offMaximumMilliseconds: Int64 = 5_000
    /// Frames that were under way for different times look like smaller jumps.
    private static let jumpMinimumMilliseconds: Int64 = 1_000
    /// Older readings do not count.
    private static let freshness: Duration = .seconds(10)

    /// Between two reports of the same deviation.
    private static let reportInterval: Duration = .seconds(60)

    /// If frames look late for so long, their sender's clock was set back, or the link is slow.
    private static let lateMaximum: Duration = .seconds(1)
    /// How far the frames on one connection may be ahead of those on the other.
    private static let overtakingMaximum: Duration = .seconds(30)

    private var reportedAt: Instant?
    /// Each timer asks for the deviation. A large cluster calculates it once a second.
    private var nextComparison = Instant(nanoseconds: .min)
    private var readings: SortedMap<NodeID, Reading> = SortedMap()

    public init() {}

    /// Returns whether one of the two clocks was set since the last reading.
    public mutating func received(_ wall: WallTime, from node: NodeID, at moment: Moment) -> Bool {
        // No clock is a thousand years off. Larger numbers would overflow sums.
        let bound: Int64 = 1 << 45
        let offset = min(max(wall.milliseconds &- moment.wall.milliseconds, -bound), bound)
        let (earlier, now) = (readings[node], moment.monotonic)
        // If both clocks were set alike, the offset does not show it.
        let hasJumped =
            abs(earlier?.ownJumpMilliseconds(at: moment) ?? 0) > Self.jumpMinimumMilliseconds
        // Believing a late frame would set this node's time back, and show expired messages again.
        if var kept = earlier, kept.looksLate(offset, at: moment),
            now - (kept.lateSince ?? now) < Self.lateMaximum
        {
            (kept.receivedAt, kept.lateSince) = (now, kept.lateSince ?? now)
            readings[node] = kept
            return hasJumped
        }
        readings[node] = Reading(offsetMilliseconds: offset, receivedAt: now, measuredAt: moment)
        return hasJumped
            || abs(offset - (earlier?.offsetMilliseconds ?? 0)) > Self.jumpMinimumMilliseconds
    }

    public func lastReceived(from node: NodeID) -> Instant? { readings[node]?.receivedAt }

    /// The nodes whose clocks decide the log time of a group with these voters.
    ///
    /// It takes three clocks to outvote a wrong one. So a smaller group adds other nodes whose
    /// clocks are known, unless it would still have fewer than three. It adds many, because nodes
    /// on one machine share a clock. A bound keeps it cheap, because each turn compares them.
    public func timeSources(
        for voters: [NodeID], among nodes: [NodeID], own: NodeID, at moment: Moment
    ) -> [NodeID] {
        guard (1...2).contains(voters.count) else { return voters }
        var sources = voters
        for node in nodes where !voters.contains(node) {
            if knownOffset(of: node, own: own, at: moment) != nil { sources.append(node) }
            if sources.count == Limits.smallClusterNodesMaximum { break }
        }
        return sources.count >= 3 ? sources : voters
    }

    /// The time that this node may put into the log of a group with these voters.
    public func clock(for voters: [NodeID], own: NodeID, at moment: Moment) -> WallTime {
        let median = medianOffset(of: voters, own: own, at: moment)
        let least = median &- Self.behindMaximumMilliseconds
        let correction = min(max(0, least), median &+ Self.aheadMaximumMilliseconds)
        return WallTime(milliseconds: moment.wall.milliseconds &+ correction)
    }

    /// The earliest time that the clocks of a majority of `voters` have not passed; nil if too few
    /// are known.
    public func majorityTime(of voters: [NodeID], own: NodeID, at moment: Moment) -> WallTime? {
        var earliest: Int64?
        for voter in voters {
            guard let candidate = knownOffset(of: voter, own: own, at: moment),
                candidate < earliest ?? .max
            else { continue }
            let notLater = voters.count {
                knownOffset(of: $0, own: own, at: moment).map { $0 <= candidate } ?? false
            }
            if notLater > voters.count / 2 { earliest = candidate }
        }
        return earliest.map { WallTime(milliseconds: moment.wall.milliseconds &+ $0) }
    }

    /// The latest time that the clocks of a majority of `nodes` have reached; nil if too few are
    /// known.
    public func reachedTime(of nodes: [NodeID], own: NodeID, at moment: Moment) -> WallTime? {
        if isPlanted(.purgeTrustsOneClock) { return moment.wall }
        let offsets: [Int64] = nodes.compactMap { node in
            guard node != own else { return 0 }
            guard offset(of: node, own: own, at: moment) != nil else { return nil }
            return readings[node].map {
                $0.offsetMilliseconds &- $0.ownJumpMilliseconds(at: moment)
            }
        }
        return offsets.sorted(by: >).dropFirst(nodes.count / 2).first.map {
            WallTime(milliseconds: moment.wall.milliseconds &+ $0)
        }
    }

    private func knownOffset(of voter: NodeID, own: NodeID, at moment: Moment) -> Int64? {
        voter == own ? 0 : offset(of: voter, own: own, at: moment)
    }

    /// How many milliseconds this clock is ahead of the median of all `nodes`, if it is far off and
    /// that was not reported within the last minute.
    public mutating func deviation(from nodes: [NodeID], own: NodeID, at moment: Moment) -> Int64? {
        if let reported = reportedAt, moment.monotonic - reported < Self.reportInterval {
            return nil
        }
        if nodes.count > Limits.smallClusterNodesMaximum {
            guard nextComparison <= moment.monotonic else { return nil }
            nextComparison = moment.monotonic + .seconds(1)
        }
        let median = medianOffset(of: nodes, own: own, at: moment)
        guard abs(median) > Self.offMaximumMilliseconds else { return nil }
        reportedAt = moment.monotonic
        return -median
    }

    /// Whether this clock is more than 5 s from the median of all `nodes`. If so, the node offers
    /// the groups that it leads to their other voters, and asks for no leadership (see
    /// `LeaderBalancer`). While it still leads a group, it goes on serving with the time of
    /// `clock`.
    public func isOff(from nodes: [NodeID], own: NodeID, at moment: Moment) -> Bool {
        abs(medianOffset(of: nodes, own: own, at: moment)) > Self.offMaximumMilliseconds
    }

    /// How many milliseconds the median of the clocks of `nodes` is ahead of this one.
    public func agreedOffset(of nodes: [NodeID], own: NodeID, at moment: Moment) -> Int64 {
        medianOffset(of: nodes, own: own, at: moment)
    }

    /// The median of the voters' clocks minus this clock, which counts as 0. With an even number of
    /// clocks, the lower of the two in the middle.
    private func medianOffset(of voters: [NodeID], own: NodeID, at moment: Moment) -> Int64 {
        if voters.count > Limits.smallClusterNodesMaximum {
            let others = voters.compactMap { offset(of: $0, own: own, at: moment) }
            return (others + [0]).sorted()[others.count / 2]
        }
        let known = 1 + voters.count { offset(of: $0, own: own, at: moment) != nil }
        let place = (known - 1) / 2
        // `place` clocks are below the median. There are only a few, so this needs no array.
        if isMedian(0, place, of: voters, own: own, at: moment) { return 0 }
        for voter in voters {
            guard let offset = offset(of: voter, own: own, at: moment) else { continue }
            if isMedian(offset, place, of: voters, own: own, at: moment) { return offset }
        }
        unreachable("\(known) clocks without a median")
    }

    private func isMedian(
        _ candidate: Int64, _ place: Int, of voters: [NodeID], own: NodeID, at moment: Moment
    ) -> Bool {
        var below = 0 < candidate ? 1 : 0
        var equal = 0 == candidate ? 1 : 0
        for voter in voters {
            guard let offset = offset(of: voter, own: own, at: moment) else { continue }
            if offset < candidate { below += 1 }
            if offset == candidate { equal += 1 }
        }
        return below <= place && place < below + equal
    }

    /// Nil for this node, and for nodes whose last reading is too old.
    private func offset(of voter: NodeID, own: NodeID, at moment: Moment) -> Int64? {
        guard voter != own, let reading = readings[voter],
            moment.monotonic - reading.measuredAt.monotonic <= Self.freshness
        else { return nil }
        // Otherwise the peers would seem to jump with this node's clock, until they report again.
        let jump = reading.ownJumpMilliseconds(at: moment)
        return reading.offsetMilliseconds &- (abs(jump) > Self.jumpMinimumMilliseconds ? jump : 0)
    }
}
