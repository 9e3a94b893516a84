import Base
import Hooks
import Testing

@Suite("A receiver that accepts again gets its former rate back within a minute")
struct RecoveryTests {
    private static func lane(_ number: Int, ofHook isHook: Bool) -> HookEvent.Lane {
        let id = UInt64(number + 1)
        if isHook { return .chat(ChatID(id)) }
        return .notification(DeviceID(id), .chat(ChatID(1)), SequenceNumber(2))
    }

    /// Fails up to 300 requests in random ways, each as soon as it may be sent. The last one has
    /// only the first lane. Returns the time of that failure.
    private static func fail(
        _ retries: inout HookRetries, lanes: [HookEvent.Lane], isHook: Bool,
        random: inout SeededRandom
    ) -> Instant {
        let causes: [HookRetries.Failure.Cause] = [.refused, .unanswered, .unreached, .service]
        var now: Instant = Instant(nanoseconds: 0) + .seconds(1)
        let count: Int = random.below(300)
        for left in (0...count).reversed() {
            let index: Int = left == 0 ? 0 : random.below(lanes.count)
            let size: Int = isHook && left > 0 ? retries.eventsMaximum(with: lanes[index]) : 1
            let sent: [HookEvent.Lane] = Array(lanes[index...].prefix(size))
            let cause: HookRetries.Failure.Cause =
                left == 0 ? .refused : causes[random.below(causes.count)]
            let start: Instant = max(now, retries.retryTime(of: lanes[index]))
            now = start + .milliseconds(cause == .unanswered ? 15_000 : 5)
            let failure = HookRetries.Failure(cause: cause, reason: "an outage")
            _ = retries.record(failure, of: sent, sent: start, at: now)
        }
        return now
    }

    @Test(arguments: [true, false])
    func `after any series of failures, and however slowly it answers`(isHook: Bool) {
        let lanes: [HookEvent.Lane] = (0..<40).map { Self.lane($0, ofHook: isHook) }
        let (events, requests): (Int, Int) = isHook ? (1_000, 8) : (1, 256)
        for seed: UInt64 in 1...60 {
            var random = SeededRandom(seed: seed)
            var retries = HookRetries(isHook ? .hook : .service)
            let failedAt = Self.fail(&retries, lanes: lanes, isHook: isHook, random: &random)
            let delay: Int = 100 + random.below(9_900)
            let time: Duration = .milliseconds(delay)
            var now: Instant = max(failedAt, retries.retryTime(of: lanes[0]))
            let end: Instant = now + time + .seconds(60)
            var isRestored = false
            while !isRestored, now + time <= end {
                let size: Int = retries.eventsMaximum(with: lanes[0])
                let sent = [HookEvent.Lane](repeating: lanes[0], count: size)
                for _ in 0..<retries.requestsMaximum {
                    retries.recordSuccess(of: sent, sent: now, at: now + time)
                }
                now = now + time
                let sizes: [Int] = lanes.map { retries.eventsMaximum(with: $0) }
                isRestored = retries.requestsMaximum == requests && sizes.min() == events
            }
            let lastRetry: Instant = lanes.map { retries.retryTime(of: $0) }.max() ?? end
            #expect(isRestored, "seed \(seed), answers after \(delay) ms")
            #expect(lastRetry <= end, "seed \(seed)")
        }
    }

    @Test func `also for a chat that kept failing while others passed`() {
        var retries = HookRetries(.hook)
        let (failing, passing) = (Self.lane(0, ofHook: true), Self.lane(1, ofHook: true))
        let failure = HookRetries.Failure(cause: .refused, reason: "500")
        var now: Instant = Instant(nanoseconds: 0) + .seconds(1)
        for _ in 0..<20 {
            _ = retries.record(failure, of: [failing], sent: now, at: now)
            retries.recordSuccess(of: [passing], sent: now, at: now)
            let next: Instant = retries.retryTime(of: failing)
            #expect(next > now && next <= now + .seconds(32))
            now = next
        }
        retries.recordSuccess(of: [failing], sent: now, at: now)
        #expect(retries.eventsMaximum(with: failing) == 1_000)
    }

    @Test func `requests to a server that needs time for each event stay below the time limit`() {
        var retries = HookRetries(.hook)
        let lane = Self.lane(0, ofHook: true)
        var now: Instant = Instant(nanoseconds: 0) + .seconds(1)
        let failure = HookRetries.Failure(cause: .unanswered, reason: "timed out")
        _ = retries.record(failure, of: [lane, lane], sent: now, at: now)
        for _ in 0..<60 {
            let size: Int = retries.eventsMaximum(with: lane)
            let time: Duration = .milliseconds(150 * size)
            #expect(time < .seconds(15))
            retries.recordSuccess(
                of: [HookEvent.Lane](repeating: lane, count: size), sent: now, at: now + time)
            now = now + time
        }
        #expect(retries.eventsMaximum(with: lane) > 60)
    }
}
