import AdminWire
import Base
import ClusterNode
import Monitoring
import Testing

@Suite("The verdict on a disk's reads")
struct SlowReadsTests {
    private var watch = DiskWatch()
    private var now = Instant(nanoseconds: 0)

    private var isSlow: Bool { watch.slowReads?.verdict.isSlow == true }

    private func symptom(beside syncs: Symptom? = nil) -> Symptom? {
        watch.slowReads?.symptom(on: NodeID(1), at: now)?.following(syncs)
    }

    private mutating func pass(seconds: Int) {
        for _ in 0..<seconds {
            now = now + .seconds(1)
            _ = watch.check(at: now)
        }
    }

    /// One read after the other.
    private mutating func read(times: Int, milliseconds: Int) {
        for _ in 0..<times {
            watch.progressed(.slowRead(.milliseconds(milliseconds)))
            pass(seconds: milliseconds / 1_000 + 1)
        }
    }

    @Test(arguments: [
        (16 << 10, 200, false), (16 << 10, 250, true), (1 << 20, 650, false), (1 << 20, 750, true),
        (Int.max, 650, false), (Int.max, 750, true),
    ])
    func `allows for the size of a piece`(bytes: Int, milliseconds: Int, isReported: Bool) {
        let time = Duration.milliseconds(milliseconds)
        #expect(
            DiskProgress.ofRead(bytes: bytes, pieceTime: time)
                == (isReported ? .slowRead(time) : nil))
    }

    @Test(arguments: [(250, 5), (2_000, 2), (10_000, 3)])
    mutating func `needs several slow reads`(milliseconds: Int, count: Int) {
        read(times: count - 1, milliseconds: milliseconds)
        #expect(!isSlow && symptom() == nil)
        read(times: 1, milliseconds: milliseconds)
        #expect(isSlow && symptom()?.detail == "reads take \(milliseconds) ms")
    }

    @Test mutating func `takes a pause of all readers for no slow disk`() {
        for _ in 0..<4 { watch.progressed(.slowRead(.seconds(60))) }
        for _ in 0..<15 {
            pass(seconds: 1)
            #expect(!isSlow)
        }
        #expect(!watch.areReadsUnhealthy && !watch.wantsReadProbe)
    }

    @Test mutating func `takes a long queue of quick readings for no slow disk`() {
        for work in 1...30 as ClosedRange<UInt64> { watch.began(WorkID(work), as: .reading) }
        for work in 1...30 as ClosedRange<UInt64> {
            pass(seconds: 1)
            watch.ended(WorkID(work))
            #expect(!watch.areReadsUnhealthy && !watch.wantsReadProbe)
        }
    }

    @Test mutating func `wants probes while readers are idle, until they have been quick for 20 s`()
    {
        read(times: 5, milliseconds: 300)
        watch.began(WorkID(1), as: .reading)
        #expect(!watch.wantsReadProbe)
        watch.ended(WorkID(1))
        pass(seconds: 19)
        #expect(isSlow && watch.areReadsUnhealthy && watch.wantsReadProbe)
        pass(seconds: 1)
        #expect(!isSlow && !watch.areReadsUnhealthy && !watch.wantsReadProbe)
    }

    @Test mutating func `shares its symptom with slow syncs, and is never critical`() throws {
        read(times: 4, milliseconds: 2_500)
        let alone = try #require(symptom())
        #expect(alone.seconds == 11 && alone.milliseconds == 2_500 && !alone.isCritical)
        var syncs = Symptom(.diskSlow, node: NodeID(1), detail: "syncs take 3000 ms")
        (syncs.milliseconds, syncs.isCritical) = (3_000, true)
        let both = try #require(symptom(beside: syncs))
        #expect(both.detail == "syncs take 3000 ms, reads take 2500 ms" && both.isCritical)
    }
}
