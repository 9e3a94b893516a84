import AdminWire
import Base
import Monitoring
import Testing

@Suite("A node's history")
struct SampleHistoryTests {
    /// With 5 messages a second, one more user each second, and a disk that is full after a day.
    private func history(at seconds: some Sequence<Int>) -> SampleHistory {
        var history = SampleHistory()
        for second in seconds {
            var totals = Figures()
            totals[.messages] = Double(5 * second)
            totals[.users] = Double(second)
            totals[.diskFreeBytes] = Double(86_400 - second)
            history.add(totals, at: Instant(nanoseconds: Int64(second) * 1_000_000_000))
        }
        return history
    }

    @Test("has rates and levels for every span after its buffers have wrapped")
    func spans() {
        let end = 8 * 86_400
        let history = history(
            at: stride(from: 0, to: end - 1_000, by: 10) + Array(end - 1_000...end))
        for span in [1, 120, 900, 901, 21_600, 21_601, 604_800] {
            let found = history.points(spanSeconds: span, at: WallTime(milliseconds: 0))
            let step = Int(found.stepSeconds)
            #expect(found.points.count <= 120 && found.points.count * step >= span)
            for (age, point) in found.points.reversed().enumerated() {
                #expect(point?[.messages] == 5)
                #expect(point?[.users] == Double(end - age * step))
            }
        }
    }

    @Test("has no points before the start")
    func young() {
        let found = history(at: 100...102).points(spanSeconds: 4, at: WallTime(milliseconds: 0))
        #expect(found.points.map { $0?[.messages] } == [nil, nil, 5, 5])
    }

    @Test("predicts a full disk after half an hour")
    func disk() {
        #expect(history(at: 0..<1_800).secondsUntilDiskIsFull == nil)
        #expect(history(at: 0...1_800).secondsUntilDiskIsFull == 84_600)
    }
}
