import AdminWire
import Base

/// Samples of a node's counters, which are totals since its start. There is one sample for each
/// second of the last 15 minutes, one for each 10 s of 6 hours, and one for each minute of 7 days.
/// Any two samples give the rates between them.
package struct SampleHistory: Sendable {
    private struct Sample: Sendable {
        let time: Instant
        let totals: Figures
        var second: Int { Int(time.nanoseconds / 1_000_000_000) }
    }

    /// The samples of one of these three resolutions.
    private struct Tier: Sendable {
        let stepSeconds: Int
        let spanSeconds: Int
        var samples: RecentValues<Sample>

        init(stepSeconds: Int, spanSeconds: Int) {
            self.stepSeconds = stepSeconds
            self.spanSeconds = spanSeconds
            samples = RecentValues(capacity: spanSeconds / stepSeconds + 1)
        }
    }

    private static let pointsMaximum = 120

    private var tiers = [
        Tier(stepSeconds: 1, spanSeconds: 900), Tier(stepSeconds: 10, spanSeconds: 6 * 3_600),
        Tier(stepSeconds: 60, spanSeconds: 7 * 86_400),
    ]

    package init() {}

    package mutating func add(_ totals: Figures, at now: Instant) {
        let sample = Sample(time: now, totals: totals)
        for index in tiers.indices {
            let step = tiers[index].stepSeconds
            if tiers[index].samples.last.map({ $0.second / step }) != sample.second / step {
                tiers[index].samples.append(sample)
            }
        }
    }

    /// The rates over a period; nil if it has fewer than two samples.
    func figures(overSeconds length: Int, endingSecondsAgo age: Int = 0) -> Figures? {
        guard let first = sample(secondsAgo: age + length), let last = sample(secondsAgo: age),
            first.time < last.time
        else { return nil }
        return last.totals.rates(since: first.totals, seconds: (last.time - first.time).seconds)
    }

    /// The rates of the last `span` seconds for a chart, in at most `pointsMaximum` steps.
    package func points(spanSeconds span: Int, at time: WallTime) -> FigureHistory {
        let unit = (tiers.first { span <= $0.spanSeconds } ?? tiers[tiers.count - 1]).stepSeconds
        let step = ((span - 1) / (unit * Self.pointsMaximum) + 1) * unit
        let points = stride(from: 0, to: span, by: step).reversed().map {
            figures(overSeconds: step, endingSecondsAgo: $0)
        }
        return FigureHistory(time: time, stepSeconds: UInt32(step), points: points)
    }

    /// Assumes that the free space keeps shrinking as in the last hour. Nil if it does not shrink,
    /// and in the node's first half hour.
    package var secondsUntilDiskIsFull: Double? {
        guard let first = sample(secondsAgo: 3_600), let last = sample(secondsAgo: 0) else {
            return nil
        }
        let seconds = (last.time - first.time).seconds
        let spent = first.totals[.diskFreeBytes] - last.totals[.diskFreeBytes]
        return seconds >= 1_800 && spent > 0 ? last.totals[.diskFreeBytes] / spent * seconds : nil
    }

    /// The last sample that is at least `age` seconds older than the newest, or else the oldest.
    private func sample(secondsAgo age: Int) -> Sample? {
        guard let newest = tiers[0].samples.last else { return nil }
        let second = newest.second - age
        guard let samples = tiers.first(where: { $0.samples[0].second <= second })?.samples else {
            return tiers.last?.samples.first
        }
        return samples[samples.indices.lowerBound { samples[$0].second <= second } - 1]
    }
}
