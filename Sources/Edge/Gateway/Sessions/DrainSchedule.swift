import Base
import Settings

/// When each client must leave a node that shuts down. They leave one after the other within the
/// time of the setting `goawayJitter`. They take longer if the setting `goawayPerSecondMaximum`,
/// the most clients that leave in a second, requires it.
struct DrainSchedule: Sendable {
    /// The time that `goawayPerSecondMaximum` requires; zero if there is no such limit.
    let minimumDuration: Duration
    /// The time between one client and the next.
    private let interval: Duration
    private var next = Duration.zero

    init(of count: Int, _ settings: GatewaySettings) {
        let perSecond = settings.goawayPerSecondMaximum
        minimumDuration = perSecond > 0 ? .seconds(1) * count / perSecond : .zero
        interval = max(settings.goawayJitter, minimumDuration) / max(1, count)
    }

    /// After how many milliseconds the next client must leave.
    mutating func next(_ random: inout SeededRandom) -> Int {
        let limit = Int(interval.nanoseconds)
        let after = next + .nanoseconds(Int64(limit > 0 ? random.below(limit) : 0))
        next = next + interval
        return Int(after.nanoseconds / 1_000_000)
    }
}
