import Base
import ClusterNode
import LogStorage
import Testing

@Suite("The watch over a disk")
struct DiskWatchTests {
    private var watch = DiskWatch()
    private var now = Instant(nanoseconds: 0)

    private mutating func check(times: Int = 1) -> [DiskObservation] {
        (0..<times).flatMap { _ in
            now = now + .seconds(1)
            return watch.check(at: now) ?? []
        }
    }

    @Test(arguments: DiskWork.allCases)
    mutating func `reports the begin and the end of a stall once`(kind: DiskWork) {
        #expect(check(times: 60) == [])
        watch.began(WorkID(1), as: kind)
        let since = now + .seconds(1)
        #expect(check(times: kind.timeoutSeconds) == [])
        #expect(check(times: 10) == [.stalled(kind, .seconds(kind.timeoutSeconds))])
        #expect(watch.stalls.map(\.work) == [kind] && watch.stalls.map(\.since) == [since])
        watch.ended(WorkID(1))
        #expect(check(times: 60) == [.resumed(kind, .seconds(kind.timeoutSeconds + 10))])
        #expect(!watch.hasStall)
    }

    @Test mutating func `takes a long queue for no stall`() {
        let tokens = (1...50).map { StorageToken(.history, number: $0) }
        for token in tokens { watch.began([.complete(token)], on: .bulk) }
        for token in tokens {
            #expect(check(times: 9) == [])
            watch.ended(token)
        }
    }

    @Test mutating func `takes large work that reports progress for no stall`() {
        watch.began([.complete(StorageToken(.snapshot, number: 1))], on: .bulk)
        watch.began(WorkID(1), as: .reading)
        for _ in 0..<50 {
            #expect(check(times: 3) == [])
            watch.progressed(.lane(.bulk))
            watch.progressed(.work(WorkID(1)))
        }
    }

    @Test mutating func `finds one reader that hangs among others that work`() {
        watch.began(WorkID(1), as: .reading)
        for number in 2...6 as ClosedRange<UInt64> {
            watch.began(WorkID(number), as: .reading)
            watch.progressed(.work(WorkID(number)))
            watch.ended(WorkID(number))
            _ = check()
        }
        #expect(watch.isStalled(.reading))
    }

    @Test mutating func `does not blame the disk for a pause of the process`() {
        watch.began(WorkID(1), as: .reading)
        #expect(check() == [])
        now = now + .seconds(600)
        #expect(check() == [])
    }

    @Test mutating func `finds a measurement that hangs, but none that fails`() {
        for _ in 0..<20 {
            watch.progressed(.measurementBegan)
            #expect(check() == [])
        }
        #expect(check(times: 10) == [.stalled(.measuring, .seconds(10))])
        watch.measured()
        #expect(check() == [.resumed(.measuring, .seconds(11))])
    }
}
