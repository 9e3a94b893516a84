import Base
import Testing

@Suite("Timelines and jumps after elections")
struct OrdinaryTimelineTests {
    private static let start: Int64 = 1_800_000_000_000

    private func time(_ milliseconds: Int64) -> WallTime {
        WallTime(milliseconds: Self.start + milliseconds)
    }

    /// As a replica applies the log entry that begins this timeline.
    private func declared(
        _ cause: Timeline.Cause, id: UInt32, shared: UInt64, after earlier: Timelines = Timelines()
    ) -> Timelines {
        var next: Timelines = earlier.withoutOrdinary
        next.begin(
            Timeline(
                id: TimelineID(id), cause: cause, era: .first, shared: LogIndex(shared),
                time: time(0)))
        next.takeOrdinary(from: earlier)
        return next
    }

    /// An election at `index`, and a command after it.
    private func elected(_ earlier: Timelines, at index: UInt64, time: WallTime) -> Timelines {
        var next: Timelines = earlier
        next.recordElection(at: LogIndex(index))
        next.recordFirstCommand(at: LogIndex(index + 1), time: time)
        return next
    }

    private func accepts(_ timelines: Timelines, _ index: UInt64, of seen: Timelines) -> Bool {
        let position: TimelinePosition = TimelinePosition(LogIndex(index), of: seen.cursorID)
        return timelines.cursorID(after: position, at: LogIndex(100)) != TimelineID.lost
    }

    @Test("an election keeps every position", arguments: [Timeline.Cause.creation, .upgrade])
    func kept(cause: Timeline.Cause) throws {
        let first: Timelines = declared(cause, id: 7, shared: 0)
        let second: Timelines = elected(first, at: 11, time: time(5))
        let third: Timelines = elected(second, at: 21, time: time(9))
        #expect(accepts(third, 10, of: first) && accepts(third, 20, of: second))
        #expect(accepts(third, 100, of: third) && !accepts(third, 101, of: third))
        #expect(third.current == first.current)
        #expect(try Timelines(decoding: third.encoded()) == third)
        #expect(third.withoutOrdinary == first)
    }

    @Test("a return to a copy loses the later positions, although their indexes are used again")
    func lost() {
        let copy: Timelines = declared(.creation, id: 7, shared: 0)
        let lost: Timelines = elected(copy, at: 11, time: time(5))
        let again: Timelines = elected(copy, at: 11, time: time(6))
        #expect(accepts(again, 10, of: copy))
        #expect(!accepts(again, 11, of: copy) && !accepts(again, 12, of: lost))
        #expect(!again.contain(LogIndex(12), of: lost.presentID, at: LogIndex(100)))
    }

    @Test("a restore continues its backup, but ends all cursors")
    func restored() {
        let saved: Timelines = elected(declared(.creation, id: 7, shared: 0), at: 11, time: time(5))
        var marked: Timelines = saved
        marked.markRestored(at: LogIndex(20))
        marked.recordElection(at: LogIndex(21))
        let restored: Timelines = declared(.restore, id: 8, shared: 20, after: marked)
        #expect(restored.contain(LogIndex(20), of: saved.presentID, at: LogIndex(100)))
        #expect(!restored.contain(LogIndex(21), of: saved.presentID, at: LogIndex(100)))
        #expect(!accepts(restored, 20, of: saved) && !restored.awaitsCommand)
        #expect(restored.hasRestore(after: saved.presentID))
        let later: Timelines = elected(restored, at: 31, time: time(9))
        #expect(!elected(later, at: 41, time: time(10)).hasRestore(after: later.presentID))
    }

    @Test("the oldest timelines are forgotten")
    func forgotten() {
        let first: Timelines = declared(.creation, id: 7, shared: 0)
        var last: Timelines = first
        for number in 1...UInt64(Timelines.endedMaximum / 2 + 1) {
            last = elected(last, at: 2 * number, time: time(1))
        }
        #expect(!last.isComplete && !accepts(last, 1, of: first))
    }

    private func raised(_ counter: UInt64, from last: Int64, to now: Int64) -> UInt64 {
        CounterJump(from: time(last), to: time(now)).raising(counter)
    }

    @Test("a counter rises with the time, whichever copy a group goes back to")
    func jumps() {
        // The microseconds from 2020 until `start`.
        let clock: UInt64 = 222_163_200_000_000
        let ahead: UInt64 = clock + 50_000_000
        #expect(raised(17, from: 100, to: 9_000) - clock == 9_000_000)
        #expect(raised(40, from: 8_000, to: 9_500) - clock == 9_500_000)
        #expect(raised(ahead, from: 8_000, to: 9_500) - ahead == 1_500_000)
        #expect(raised(ahead, from: 8_000, to: 7_000) == ahead)
    }

    @Test("no clock takes a counter to 2^53")
    func bounded() {
        let jump: CounterJump = CounterJump(from: time(0), to: WallTime(milliseconds: Int64.max))
        var counter: UInt64 = 1
        for _ in 0..<1_000 { counter = jump.raising(counter) }
        let limit: UInt64 = 1 << 53
        #expect(counter < limit)
        #expect(jump.raising(UInt64.max) == UInt64.max)
    }
}
