/// The behaviour of one direction of a link.
public struct LinkCondition: Hashable, Sendable {
    /// Minimum delay in nanoseconds.
    public var delayMinimum: Int64 = 100 * Nanoseconds.microsecond
    /// Average additional delay in nanoseconds.
    public var delayMean: Int64 = 400 * Nanoseconds.microsecond
    /// Probability that a frame is lost.
    public var loss = 0.0
    /// Probability that a frame arrives twice.
    public var duplication = 0.0
    /// Probability that a frame is delayed so long that later ones overtake it.
    public var reordering = 0.0
    /// Whether nothing passes.
    public var isBlocked = false
    /// Whether new connections are refused, although a process listens. No refusal passes a blocked
    /// link.
    public var isRefusing: Bool = false
    /// A larger frame does not pass, and neither does anything after it on its connection.
    public var frameBytesMaximum = Int.max

    public init() {}
}
