import AdminWire
import Base
import Monitoring
import Testing

@Suite("The watch for a lasting overload")
struct OverloadWatchTests {
    private var watch = OverloadWatch()
    private var shedCount: UInt64 = 0

    private var symptom: Symptom? { watch.symptom(on: NodeID(1)) }

    private mutating func pass(seconds: Int, shedding: UInt64 = 0, isBehind: Bool = false) {
        for _ in 0..<seconds {
            shedCount += shedding
            watch.record(shedByGateway: 0, byRouter: shedCount, isBehind: isBehind)
        }
    }

    @Test(arguments: [true, false])
    mutating func `begins after 10 s, and ends 5 s after the shedding`(isBehind: Bool) {
        pass(seconds: 9, shedding: isBehind ? 0 : 100, isBehind: isBehind)
        #expect(symptom == nil)
        pass(seconds: 1, shedding: isBehind ? 0 : 100, isBehind: isBehind)
        #expect(symptom?.code == "node_overloaded")
        #expect(symptom?.node == (isBehind ? NodeID(1) : nil))
        pass(seconds: 4)
        #expect(symptom != nil)
        pass(seconds: 1)
        #expect(symptom == nil)
    }

    @Test mutating func `blames the node for what its gateway has shed between the samples`() {
        for count in 1...10 as ClosedRange<UInt64> {
            watch.record(shedByGateway: count, byRouter: 0, isBehind: false)
        }
        #expect(symptom?.node == NodeID(1))
    }

    @Test mutating func `ignores short bursts, however large`() {
        for _ in 0..<5 {
            pass(seconds: 6, shedding: 1_000_000, isBehind: true)
            #expect(symptom == nil)
            pass(seconds: 30)
        }
    }

    @Test mutating func `lasts between the waves of clients that retry`() {
        for wave in 1...40 {
            pass(seconds: 1, shedding: 100)
            pass(seconds: 1)
            #expect((symptom != nil) == (wave >= 10))
        }
    }
}
