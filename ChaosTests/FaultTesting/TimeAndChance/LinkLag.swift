/// How far a link is behind during the nemesis `laggingLink`.
///
/// The delay grows gradually, as in a queue, so bytes keep arriving and no node takes the link for
/// dead. Towards the end it shrinks, so that all bytes have arrived when the fault ends.
public struct LinkLag: Sendable {
    public static let peakMilliseconds: ClosedRange<Int64> = 1_000...30_000
    /// Long enough to reach the highest peak, and to stay there for a while.
    public static let lengthMilliseconds: ClosedRange<Int64> = 50_000...60_000

    /// Seconds of delay that each second adds. Nodes send on each link once a second, and close it
    /// after six seconds of silence, so the gaps between arrivals must stay well below that.
    private static let growth: Int64 = 2

    private let times: ClosedRange<WorldTime>
    private let peak: Int64

    public init(peakMilliseconds: Int64, during times: ClosedRange<WorldTime>) {
        self.times = times
        peak = peakMilliseconds * Nanoseconds.millisecond
    }

    /// The delay, in nanoseconds, of bytes that are sent now.
    public func delay(at now: WorldTime) -> Int64 {
        let passed: Int64 = now.nanoseconds - times.lowerBound.nanoseconds
        let left: Int64 = times.upperBound.nanoseconds - now.nanoseconds
        return max(0, min(peak, Self.growth * passed, left))
    }
}
