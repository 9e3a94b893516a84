internal import Base
internal import MessageWire

/// The settings of the state machine that the commands of a chat depend on.
struct MessageRules: Sendable {
    var limits = MachineLimits()
    /// The cluster format by which commands are applied. Only a log entry changes it.
    var format: ClusterFormat = .first
    /// The erased users, each with the number of the first flush after the erasure.
    var erased = SortedMap<UserID, UInt64>()
    /// Tells which messages have expired at the command's log time. It is updated before each
    /// command, with one exception since format 4: a message that has only a text and moves no read
    /// position does not need it.
    var expiry = Expiry()

    @inline(__always) func has(_ feature: Feature) -> Bool { format.has(feature) }

    /// When a message counts as written whose entry gets `time` at log time `now`.
    ///
    /// A chat's time never decreases, so it stays ahead after the clocks were set back. A message
    /// must then store when it was written. A small lead is not worth those bytes, and is ignored.
    @inline(__always) func writingTime(ofEntryAt time: WallTime, now: WallTime) -> WallTime {
        let isFarAhead = time > now.advanced(byMilliseconds: Self.ignoredLeadMilliseconds)
        return isFarAhead && has(.writtenTimes) ? now : time
    }

    /// Replicas must agree on this, so only a new format may change it.
    private static let ignoredLeadMilliseconds: Int64 = 60_000
}
