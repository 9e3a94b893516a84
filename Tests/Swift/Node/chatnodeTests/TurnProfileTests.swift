import Base
import Testing
import chatnode

@Suite("What the node logs about a slow iteration of its event loop")
struct TurnProfileTests {
    private func at(_ milliseconds: Int64) -> Instant {
        Instant(nanoseconds: milliseconds * 1_000_000)
    }

    /// The summary of an iteration of 90 ms that began at `start`; nil if it was not slow.
    private func run(_ profile: inout TurnProfile, from start: Int64, computing: Int64) -> String? {
        profile.beginTurn(at: at(start)) { .milliseconds(start) }
        profile.begin(.peers, at: at(start)) { _ in "too short" }
        profile.begin(.clients, at: at(start + 2)) { _ in "too short" }
        profile.begin(.clients, at: at(start + 72)) { since in
            since == at(start + 2) ? "POST /v1/users" : nil
        }
        profile.begin(.output, at: at(start + 82)) { _ in "GET /v1/chats" }
        let line = profile.endTurn(at: at(start + 90)) { .milliseconds(start + computing) }
        guard case .slowTurn(let milliseconds, let doing)? = line else { return nil }
        #expect(milliseconds == computing)
        return doing
    }

    @Test func `each slow iteration names its own activities and its longest call`() {
        var profile = TurnProfile()
        let expected =
            "clients' requests 80 ms; writing to sockets and the log 8 ms; messages of other nodes"
            + " and the entries that they commit 2 ms; a step of 70 ms began POST /v1/users"
        for start: Int64 in [0, 1_000] {
            let doing = run(&profile, from: start, computing: 51)
            #expect(doing == expected)
        }
    }

    @Test func `an iteration that mostly waits is not slow`() {
        var profile = TurnProfile()
        let doing = run(&profile, from: 0, computing: 50)
        #expect(doing == nil)
    }

    @Test func `ordinary iterations read the CPU clock at most once in 5 ms`() {
        var profile = TurnProfile()
        var readingsCount = 0
        func processorTime() -> Duration {
            readingsCount += 1
            return .zero
        }
        for number: Int64 in 0..<1_000 {
            let start = Instant(nanoseconds: number * 10_000)
            profile.beginTurn(at: start, processorTime: processorTime)
            let line = profile.endTurn(at: start + .microseconds(9), processorTime: processorTime)
            if line != nil { Issue.record("iteration \(number) is reported") }
        }
        #expect(readingsCount == 2)
    }
}
