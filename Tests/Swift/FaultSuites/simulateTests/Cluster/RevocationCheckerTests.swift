import FaultTesting
import simulate
import Testing

private func time(_ seconds: Int64) -> WorldTime {
    WorldTime(nanoseconds: seconds * Nanoseconds.second)
}

private func exchange(
    _ seconds: ClosedRange<Int64>, _ status: Int?, mustBeServed: Bool = false
) -> RevocationRecord.Exchange {
    RevocationRecord.Exchange(
        node: 0, times: time(seconds.lowerBound)...time(seconds.upperBound), status: status,
        mustBeServed: mustBeServed)
}

private func brokenRules(
    _ way: RevocationRecord.Way = .removeDevice, attempts: [RevocationRecord.Exchange],
    probes: [RevocationRecord.Exchange] = [], calmFrom: Int64 = 0
) -> [String] {
    var record = RevocationRecord(way)
    (record.attempts, record.probes) = (attempts, probes)
    return RevocationsHold.violations(in: record, calmFrom: time(calmFrom)).map(\.checker)
}

@Suite("The checker of revocations")
struct RevocationCheckerTests {
    @Test(
        "a token must be refused after a success, and after a refusal that finds the work done",
        arguments: [
            (RevocationRecord.Way.endOtherLogIns, 204), (.logOut, 401), (.removeDevice, 404),
            (.endLogIn, 404), (.changePassword, 401), (.revokeKey, 404),
        ])
    func lastAnswer(way: RevocationRecord.Way, status: Int) {
        let attempts = [exchange(2...12, 504), exchange(12...13, status)]
        #expect(
            brokenRules(way, attempts: attempts, probes: [exchange(13...14, 200)])
                == ["RevokedTokensAreRefused"])
        let refusals = [401, 503, nil].map { exchange(13...14, $0) }
        #expect(brokenRules(way, attempts: attempts, probes: refusals).isEmpty)
    }

    @Test("a request that began before the last answer may be accepted")
    func concurrentProbe() {
        #expect(brokenRules(attempts: [exchange(2...5, 204)], probes: [exchange(4...6, 200)]) == [])
    }

    @Test("a call without a definite answer promises nothing", arguments: [504, 503, 429, nil])
    func unknownOutcome(status: Int?) {
        let attempts = [exchange(2...12, status)]
        #expect(brokenRules(attempts: attempts, probes: [exchange(13...14, 200)]).isEmpty)
    }

    @Test("a call has 20 s from its first attempt, or from the end of other faults")
    func deadline() {
        let first = exchange(2...12, 504)
        #expect(brokenRules(attempts: [first, exchange(12...22, 204)]).isEmpty)
        #expect(brokenRules(attempts: [first, exchange(13...23, 204)]) == ["RevocationsEnd"])
        #expect(brokenRules(attempts: [first, exchange(13...23, 504)]) == ["RevocationsEnd"])
        #expect(brokenRules(attempts: [first, exchange(13...23, 204)], calmFrom: 3).isEmpty)
    }

    @Test("a sound node accepts the token before the call, and answers 401 after it")
    func soundNodes() {
        func rules(before: Int?, after: Int?) -> [String] {
            let probes = [
                exchange(0...1, before, mustBeServed: true),
                exchange(3...4, after, mustBeServed: true),
            ]
            return brokenRules(attempts: [exchange(2...3, 204)], probes: probes)
        }
        #expect(rules(before: 200, after: 401).isEmpty)
        #expect(rules(before: 503, after: 401) == ["SoundNodesServe"])
        #expect(rules(before: 200, after: nil) == ["SoundNodesServe"])
    }

    @Test("a lagging link keeps the order, is never silent for long, and catches up in time")
    func lag() {
        let lag = LinkLag(peakMilliseconds: 30_000, during: time(5)...time(60))
        let delays = (0...70).map { lag.delay(at: time($0)) / Nanoseconds.second }
        let arrivals = zip(0...70, delays).map { $0 + $1 }
        #expect(delays.max() == 30)
        #expect(zip(arrivals, arrivals.dropFirst()).allSatisfy { (0...3).contains($1 - $0) })
        #expect(delays[5] == 0 && arrivals[60] == 60)
    }
}
