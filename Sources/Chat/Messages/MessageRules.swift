internal import Base
internal import MessageWire

/// The settings of the state machine that the commands of a chat depend on.
struct MessageRules: Sendable {
    var limits = MachineLimits()
    /// The log's rules name this format.
    var format: ClusterFormat = .first
    /// The users whose messages are erased.
    var erased = SortedMap<UserID, UInt64>()
    /// The expiry at log time. Since format 4, a plain message without `seen` does not update it.
    var expiry = Expiry()

    @inline(__always) func has(_ feature: Feature) -> Bool { format.has(feature) }
}
