public import Base

/// The time according to the wall clocks of a group's voters, as far as the group's leader knows
/// them. If the leader knows fewer than three of these clocks, it uses the clocks of all nodes (see
/// `PeerClocks`).
///
/// The leader stamps each command with a time, the log time, which normally never decreases. But if
/// most clocks were weeks ahead and are then corrected, log time would stand still for weeks. So
/// the leader sets log time back, with a log entry, when it is more than a minute ahead of the
/// clocks of a majority.
public struct GroupClock: Hashable, Sendable {
    /// Log time that is further ahead of the voters' clocks than this is corrected.
    private static let aheadMillisecondsMaximum: Int64 = 60_000

    /// The time that the leader may put into the log: its own clock, corrected if that is far from
    /// the median of the known clocks.
    public var time: WallTime
    /// The clocks of a majority show this time or an earlier one; nil if too few are known.
    public var majority: WallTime?

    public init(time: WallTime, majority: WallTime?) {
        self.time = time
        self.majority = majority
    }

    /// The time to which log time must be set back; nil if it is not too far ahead.
    func correction(of logTime: WallTime) -> WallTime? {
        guard let majority else { return nil }
        let ahead = logTime.milliseconds - majority.milliseconds
        return ahead > Self.aheadMillisecondsMaximum ? majority : nil
    }
}
