public import Base

/// The most recent failed request to a hook, a URL of the app's server that gets events. A node
/// remembers it for operators.
public struct HookFailure: Sendable {
    public let reason: String
    public let time: Instant
    public var isFollowedBySuccess = false

    public init(_ reason: String, at time: Instant) { (self.reason, self.time) = (reason, time) }
}
