import Base
import Testing

/// What a log prints, in seconds.
private struct Log {
    private var repeats = RepeatedLogLines()

    private func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    mutating func add(_ line: LogLine, at seconds: Int64) -> [String] {
        var lines: [LogLine] = []
        repeats.add(line, at: at(seconds), into: &lines)
        return lines.map(\.text)
    }

    mutating func advance(to seconds: Int64) -> [LogLine] {
        var lines: [LogLine] = []
        repeats.timeDidAdvance(to: at(seconds), into: &lines)
        return lines
    }

    var deadline: Int64? { repeats.nextDeadline.map { $0.nanoseconds / 1_000_000_000 } }
}

@Suite("Repeated log lines")
struct RepeatedLogLinesTests {
    private func unreachable(_ node: UInt16, _ reason: String = "refused") -> LogLine {
        LogLine.warn("peering.failed_connection", reason, .peer(NodeID(node))).oncePerMinute
    }

    @Test func `each failing hook is named`() {
        var log = Log()
        let printed = ["a", "b", "a"].flatMap {
            log.add(LogLine.warn("hooks.failed", $0, .hook($0)).oncePerMinute, at: 0)
        }
        #expect(printed == ["a", "b"])
    }

    @Test("are left out for a minute, and then counted without another event")
    func countsWhatWasLeftOut() {
        var log = Log()
        #expect(log.add(unreachable(2, "first"), at: 0) == ["first"])
        #expect(log.deadline == nil)
        for second in 1...12 {
            #expect(log.add(unreachable(2, "after \(second) s"), at: Int64(second)) == [])
        }
        #expect(log.deadline == 60)
        #expect(log.advance(to: 59) == [])
        let due = log.advance(to: 60)
        #expect(
            due.map(\.text) == ["after 12 s (12 more in the last minute, most recently 48 s ago)"])
        #expect(due.first?.fields == [.peer(NodeID(2)), .count(12)])
        #expect(log.add(unreachable(2), at: 61) == [])
        #expect(log.advance(to: 120).count == 1)
        // Nothing was left out in this minute, so nothing is printed at its end.
        #expect(log.advance(to: 180) == [])
        #expect(log.deadline == nil)
        #expect(log.add(unreachable(2, "again"), at: 181) == ["again"])
    }

    @Test("are counted for each peer and event")
    func kinds() {
        var log = Log()
        #expect(log.add(unreachable(2), at: 0).count == 1)
        #expect(log.add(unreachable(3), at: 0).count == 1)
        let other = LogLine.warn("peering.rejected_connection", "no", .peer(NodeID(2)))
        #expect(log.add(other.oncePerMinute, at: 0).count == 1)
        #expect(log.add(other.oncePerMinute.of(ReplicaGroupID(1)), at: 0).count == 1)
        #expect(log.add(unreachable(2), at: 1) == [])
        #expect(log.add(unreachable(3), at: 1) == [])
    }

    @Test("are always printed if they are changes of state")
    func changesOfState() {
        var log = Log()
        let line = LogLine.info("raft.became_leader", "became leader", .term(Term(1)))
        for second in 0..<100 { #expect(log.add(line, at: Int64(second)) == ["became leader"]) }
        #expect(log.deadline == nil)
    }

    @Test("of very many peers and groups are counted together")
    func bound() {
        var log = Log()
        var printed = 0
        for node in 0..<UInt16(RepeatedLogLines.kindsMaximum + 500) {
            printed += log.add(unreachable(node), at: 0).count
        }
        #expect(printed == RepeatedLogLines.kindsMaximum + 1)
        let due = log.advance(to: 60)
        #expect(
            due.map(\.text) == ["refused (499 more in the last minute, most recently 60 s ago)"])
    }
}
