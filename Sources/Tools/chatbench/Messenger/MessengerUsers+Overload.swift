import Base
import SystemIO

/// `chatbench messenger --overload`: finds the highest rate of messages that a cluster serves,
/// which is its capacity, and then sends a multiple of that rate.
extension MessengerUsers {
    /// What happened at one rate. All rates are per second.
    private struct Phase {
        /// The planned rate of messages.
        let wantedRate: Double
        /// The rate at which this program has really sent them.
        let offeredRate: Double
        let acknowledgedRate: Double
        /// The rate at which users have received typing indicators. One is sent for each message.
        let typingRate: Double
        let refusedRate: Double
        let p99Microseconds: Double

        /// Whether the cluster has kept up without shedding load.
        var isServed: Bool {
            refusedRate == 0 && min(acknowledgedRate, typingRate) >= 0.95 * wantedRate
                && p99Microseconds < 1_000_000
        }
    }

    /// A simulated user types for a second before sending a message, so the messages reach a new
    /// rate only after this time.
    private static let rateChangeTime: Duration = .milliseconds(1_200)
    private static let recoveryTime: Duration = .seconds(5)

    mutating func measureOverload(factor: Int) throws(BenchFailure) -> [String: Double] {
        let earlierCount = load.ledger.count
        let numbers = earlierCount + 1..<earlierCount + MessengerSettings.messagesMaximum
        tally = DeliveryTally(numbers: numbers, members: settings.members)
        load.isMeasuring = true
        load.givesUpOverloaded = true
        let (capacity, best) = try findCapacity()
        let rate = capacity * Double(factor)
        guard load.ledger.count + Int(rate) * (settings.seconds + 10) < numbers.upperBound else {
            throw .usage("--overload and --seconds make more than \(numbers.count) messages")
        }
        // Let the cluster recover from the search for its capacity before the overload begins.
        try offer(capacity / 2, for: Self.recoveryTime)
        let during = try measure(rate, seconds: settings.seconds, after: Self.rateChangeTime)
        let after = try measure(capacity / 2, seconds: 3, after: Self.recoveryTime)
        try pass(until: SystemClock.instant() + .seconds(3))
        let acceptedCount = load.ledger.count - earlierCount - load.tally.givenUpCount
        let missingCount = acceptedCount - Int(tally.deliveries.count)
        return [
            "capacity_s": capacity, "best_s": best, "messages_s": during.offeredRate,
            "ops_s": during.acknowledgedRate, "refused_s": during.refusedRate,
            "typing_s": during.typingRate, "p99_us": during.p99Microseconds,
            "recovered": after.isServed ? 1 : 0, "recovered_p99_us": after.p99Microseconds,
            "lost": Double(max(0, missingCount)),
            "doubled": Double(tally.doubledCount + max(0, -missingCount)),
        ]
    }

    /// Raises the rate until two steps in a row are not served. A single step may fail only because
    /// of a short stall.
    ///
    /// - Returns: the highest rate that was served, and the highest that was acknowledged.
    private mutating func findCapacity() throws(BenchFailure) -> (Double, Double) {
        var (rate, capacity, best, failuresCount) = (settings.rate, 0.0, 0.0, 0)
        while failuresCount < 2 {
            let step = try measure(rate, seconds: 2, after: Self.rateChangeTime)
            best = max(best, step.acknowledgedRate)
            if step.isServed { (capacity, failuresCount) = (rate, 0) } else { failuresCount += 1 }
            rate *= 1.2
        }
        guard capacity > 0 else { throw .usage("the cluster cannot serve --rate: begin lower") }
        return (capacity, best)
    }

    private mutating func measure(
        _ rate: Double, seconds: Int, after lead: Duration
    ) throws(BenchFailure) -> Phase {
        try offer(rate, for: lead)
        load.tally.latencies = Histogram()
        let (sent, typed, refused) = (load.ledger.count, typingCount, load.tally.givenUpCount)
        let start = SystemClock.instant()
        try offer(rate, for: .seconds(seconds))
        let elapsed = BenchProgram.seconds(SystemClock.instant() - start)
        return Phase(
            wantedRate: rate, offeredRate: Double(load.ledger.count - sent) / elapsed,
            acknowledgedRate: Double(load.tally.latencies.count) / elapsed,
            typingRate: Double(typingCount - typed) / elapsed,
            refusedRate: Double(load.tally.givenUpCount - refused) / elapsed,
            p99Microseconds: Double(load.tally.latencies.percentile(perMille: 990)))
    }
}
