import Base

/// The round trip of one connection, from the `DelayReport` that each side sends once a second. A
/// report has the sender's time stamp, and echoes the last stamp that it has received.
///
/// Source: RFC 3550 §6.4.1 — the time since the echoed stamp, less the time that the peer held it.
/// The two clocks need not agree.
struct RoundTripMeter: Sendable {
    /// An echo can take this long without any lag, because a time stamp waits for the next report
    /// of each side.
    private static let waitMaximum: Duration = .seconds(3)
    private static let samplesCount = 4

    /// The latest round trips of this connection, the oldest first.
    private var samples: [Duration]
    /// The round trip of the connection that this one has replaced.
    private let earlier: Duration
    /// The newest of this node's time stamps whose echo has given a sample.
    private var sampledStamp: Int64
    /// The peer's last time stamp and when it arrived, for the echo.
    private var received: (stamp: Int64, at: Instant)?
    /// The delays of the peer's disk and links, from its last report.
    private(set) var peerDelays: NodeDelays?

    /// - Parameter sentAt: when this node sent the frame whose answer has opened the link.
    init(replacing old: RoundTripMeter?, greetedAt sentAt: Instant, now: Instant) {
        earlier = old?.roundTrip ?? .zero
        samples = [now - sentAt]
        sampledStamp = sentAt.nanoseconds
    }

    /// The round trip to report. A link that is slow at times is replaced again and again, and each
    /// new connection opens while it is fast. So the earlier connection's round trip counts until
    /// there are enough new samples.
    var roundTrip: Duration { samples.count < Self.samplesCount ? max(sampled, earlier) : sampled }

    /// The second longest sample. So one pause of either process does not count, but two slow
    /// samples stay visible for long enough that a caller that looks once a second cannot miss
    /// them.
    private var sampled: Duration { samples.sorted()[max(samples.count - 2, 0)] }

    /// The round trip of this connection, or more if an echo is overdue: a link that falls further
    /// and further behind gives its samples late. Nil if the peer sends no reports.
    func lag(at now: Instant) -> Duration? {
        guard peerDelays != nil else { return nil }
        return max(sampled, now - Instant(nanoseconds: sampledStamp) - Self.waitMaximum)
    }

    func report(_ own: NodeDelays, at now: Instant) -> DelayReport {
        DelayReport(
            stamp: now.nanoseconds, echo: received.map { ($0.stamp, now - $0.at) }, delays: own)
    }

    mutating func receive(_ report: DelayReport, at now: Instant) {
        (received, peerDelays) = ((report.stamp, now), report.delays)
        // The reports that have queued up during a pause echo the same stamp, and give one sample.
        guard let echo = report.echo, echo.stamp > sampledStamp, echo.stamp <= now.nanoseconds
        else { return }
        sampledStamp = echo.stamp
        let time = now - Instant(nanoseconds: echo.stamp) - echo.held
        let sample = min(max(time, .zero), NodeDelays.timeMaximum)
        samples = samples.suffix(Self.samplesCount - 1) + [sample]
    }
}
