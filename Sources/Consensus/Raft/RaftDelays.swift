/// How slow a group's voters are, as the node has measured it.
///
/// The values only decide when a replica campaigns, gives up or steps down. Neither reads nor the
/// granting of votes depend on them, so wrong values cannot break consistency.
public struct RaftDelays: Hashable, Sendable {
    /// The delays of one voter, or the longest ones among several. An *allowance* is the time by
    /// which a time-out grows because of these delays.
    public struct Delay: Hashable, Sendable {
        /// No time-out grows by more than this.
        static let allowanceMaximum: Duration = .seconds(10)
        private static let heartbeatAllowanceMaximum = allowanceMaximum / 2

        /// How long one sync of the write-ahead log takes.
        public var sync: Duration
        public var roundTrip: Duration

        public init(sync: Duration = .zero, roundTrip: Duration = .zero) {
            self.sync = sync
            self.roundTrip = roundTrip
        }

        /// The extra time for an answer that needs no write. It is doubled because delays vary.
        public var answerAllowance: Duration { min(roundTrip + roundTrip, Self.allowanceMaximum) }

        /// The extra time for a heartbeat: a lost packet delays the next ones by a round trip.
        var heartbeatAllowance: Duration { min(roundTrip, Self.heartbeatAllowanceMaximum) }

        /// The extra time for an answer that must be durable first. A write may have to wait for
        /// the sync before its own.
        var writeAllowance: Duration { min(sync + sync + answerAllowance, Self.allowanceMaximum) }
    }

    /// The delays of the fastest majority that can be reached.
    public var quorum = Delay()
    /// The delays of the slowest reachable voter, which is needed if a faster one cannot vote.
    public var slowest = Delay()
    /// A leader steps down if a quorum takes longer than this to confirm a heartbeat. The limit
    /// lies well above the delays between the other voters, so one of them would lead better. Nil
    /// for no limit.
    public var roundMaximum: Duration?

    public init() {}
}
