internal import Base
internal import MessageWire

/// The settings of the state machine that the commands of a chat depend on.
struct MessageRules: Sendable {
    var limits = MachineLimits()
    /// The cluster format that the log's rules name.
    var format: ClusterFormat = .first
    /// The erased users, each with the number of the first flush after the erasure.
    var erased = SortedMap<UserID, UInt64>()
    /// Judges expiry at the command's log time. Since format 4, a message that has only a text and
    /// moves no read position does not need this, so it is not updated for such a command.
    var expiry = Expiry()

    @inline(__always) func has(_ feature: Feature) -> Bool { format.has(feature) }
}
