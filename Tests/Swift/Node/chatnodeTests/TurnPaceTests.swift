import Base
import Testing
import chatnode

@Suite("When a node pauses between two looks at its sockets")
struct TurnPaceTests {
    private let start = Instant(nanoseconds: 0)

    /// The pace after one window in which so many connections were read so often.
    private func pace(connections: UInt64, reads: Int) -> TurnPace {
        var pace = TurnPace()
        pace.recordPoll(at: start)
        for number in 0..<connections {
            for _ in 0..<reads { pace.recordRead(from: ConnectionID(2 * number + 1)) }
        }
        pace.recordPoll(at: start + TurnPace.window)
        return pace
    }

    @Test("It pauses while many clients send one frame each, and stops when they are quiet")
    func messenger() {
        var pace = pace(connections: 400, reads: 1)
        #expect(pace.pauseEnd == start + TurnPace.window + TurnPace.interval)
        pace.recordPoll(at: start + TurnPace.window * 2)
        #expect(pace.pauseEnd == nil)
    }

    @Test("A large read, such as a piece of a snapshot, is followed by no pause")
    func largeRead() {
        var pace = pace(connections: 400, reads: 1)
        pace.recordRead(bytes: 200)
        #expect(pace.pauseEnd != nil)
        pace.recordRead(bytes: TurnPace.largeReadBytes)
        #expect(pace.pauseEnd == nil)
    }

    @Test(
        "A light load and a closed loop never wait",
        arguments: [(UInt64(40), 1), (5, 500), (400, 10)])
    func noPause(connections: UInt64, reads: Int) {
        #expect(pace(connections: connections, reads: reads).pauseEnd == nil)
    }
}
