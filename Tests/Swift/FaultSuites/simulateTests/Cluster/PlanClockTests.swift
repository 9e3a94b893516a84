import Base
import FaultTesting
import Testing
import simulate

@Suite("The clock of a plan")
struct PlanClockTests {
    /// Advances a clock of five seconds four times a second, and returns its directives.
    ///
    /// - Parameters:
    ///   - ready: the second from which all clients are logged in.
    ///   - faultsUntil: the second of the last random fault; nil in a plan without any.
    ///   - served: whether each message is acknowledged at once.
    private func course(
        ready: Double = 1, faultsUntil: Double? = 99, served: Bool = true,
        foundingFaults: Bool = false
    ) -> [String] {
        var clock = PlanClock(faultSeconds: 5)
        if foundingFaults { clock.allowFoundingFaults() }
        var lines: [String] = []
        for second in stride(from: 0.25, through: 30, by: 0.25) {
            let now = WorldTime(nanoseconds: Int64(second * 1e9))
            let signs = PlanClock.Signs(
                isReady: second >= ready,
                lastFault: faultsUntil.map { WorldTime(nanoseconds: Int64(min($0, second) * 1e9)) },
                lastServedSend: served ? now : nil)
            switch clock.advance(to: now, signs) {
            case .endFoundingFaults: lines.append("\(second) heal")
            case .beginBurst(let burst):
                let (first, last) = (burst.lowerBound, burst.upperBound)
                lines.append("\(second) burst \(first / 1_000_000_000)-\(last / 1_000_000_000)")
            case .endFaults:
                lines.append("\(second) end")
                clock.end(at: now)
            case nil: break
            }
        }
        return lines
    }

    @Test("starts 3 s after the log-ins, and waits for a second of service after each burst")
    func service() {
        #expect(course() == ["4.0 burst 0-2", "7.25 burst 2-4", "10.5 burst 4-5", "11.5 end"])
    }

    @Test("waits at most 5 s for a cluster that does not serve")
    func outage() {
        let expected = ["4.0 burst 0-2", "11.0 burst 2-4", "18.0 burst 4-5", "19.0 end"]
        #expect(course(served: false) == expected)
        #expect(course(faultsUntil: 4, served: false) == expected)
    }

    @Test("does not wait after a burst without a random fault")
    func onlySteps() {
        let expected = ["4.0 burst 0-2", "6.0 burst 2-4", "8.0 burst 4-5", "9.0 end"]
        #expect(course(faultsUntil: 3) == expected)
        #expect(course(faultsUntil: nil, served: false) == expected)
    }

    @Test("does not start before all clients have logged in")
    func noLogIns() { #expect(course(ready: 99) == []) }

    @Test("ends the faults of the founding before it waits for the log-ins")
    func founding() {
        #expect(course(foundingFaults: true).prefix(2) == ["3.0 heal", "6.25 burst 0-2"])
    }
}
