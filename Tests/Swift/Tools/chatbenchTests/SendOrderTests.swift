import Base
import Testing
import chatbench

@Suite("The order of sends")
struct SendOrderTests {
    /// Messages 1 and 2 go to one chat and are stored in reverse. Message 3 goes to another.
    private func reorderedCount(sends: [UInt64], uncertain: [UInt64] = []) -> Int {
        let start = Moment(monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 0))
        var ledger = MessageLedger(seed: 1, start: start, text: BenchText(bytes: 20))
        for (chat, seq): (Int, UInt64) in [(0, 2), (0, 1), (1, 1)] {
            let number = ledger.add(conversation: chat, connection: chat, at: start.monotonic)
            _ = ledger.acknowledge(number, seq: seq)
        }
        var order = SendOrder()
        for number in sends { order.sent(number) }
        for number in uncertain { order.markUncertain(number) }
        return order.reorderedCount(in: ledger)
    }

    @Test func `a message that overtakes an earlier one of its chat is counted`() {
        #expect(reorderedCount(sends: [1, 2, 3]) == 1)
    }

    @Test func `a refused message counts with its repeat`() {
        #expect(reorderedCount(sends: [1, 2, 1, 3]) == 0)
        #expect(reorderedCount(sends: [1, 2, 1, 2, 3]) == 1)
    }

    @Test func `a message that an earlier attempt may have stored is left out`() {
        #expect(reorderedCount(sends: [1, 2, 1, 2, 3], uncertain: [2]) == 0)
    }
}
