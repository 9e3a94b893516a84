import Base

/// The round trip of one connection, from the `DelayReport` that each side sends once a second.
///
/// Source: RFC 3550 §6.4.1 — the time since the echoed stamp, less the time that the peer held it.
/// The two clocks need not agree.
struct RoundTripMeter: Sendable {
    /// A stamp waits for the next report of each side before it comes back.
    private static let waitMaximum: Duration = .seconds(3)

    /// The last four, the oldest first.
    private var samples: [Duration]
    /// The newest own stamp that has given a sample.
    private var sampledStamp: Int64
    private var received: (stamp: Int64, at: Instant)?
    /// What the peer has reported last.
    private(set) var peerDelays: NodeDelays?

    /// - Parameter sentAt: when this node sent the frame whose answer has opened the link.
    init(greetedAt sentAt: Instant, now: Instant) {
        samples = [now - sentAt]
        sampledStamp = sentAt.nanoseconds
    }

    /// The second longest sample. One pause of either process does not count, but a spell of two
    /// samples stays visible for long enough that a reading each second cannot miss it.
    var roundTrip: Duration { samples.sorted()[max(samples.count - 2, 0)] }

    /// The round trip, or more if an echo is overdue: a link that falls further and further behind
    /// gives its samples late. Nil if the peer sends no reports.
    func lag(at now: Instant) -> Duration? {
        guard peerDelays != nil else { return nil }
        return max(roundTrip, now - Instant(nanoseconds: sampledStamp) - Self.waitMaximum)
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
        samples = samples.suffix(3) + [min(max(time, .zero), NodeDelays.timeMaximum)]
    }
}
