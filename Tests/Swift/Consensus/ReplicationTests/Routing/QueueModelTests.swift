import Raft
import Replication
import TestSupport
import Testing

@Suite("A model of a leader under load")
struct QueueModelTests {
    @Test("without a window, acknowledgements stop, and do not return when the load falls")
    func collapse() {
        var model = QueueModel(QueueModel.Setup(capacity: 200, origin: .node))
        _ = model.run(seconds: 20, rate: 600)
        #expect(model.run(seconds: 5, rate: 600).acknowledgedCount == 0)
        #expect(model.run(seconds: 20).acknowledgedCount == 0)
    }

    @Test(
        "three times the capacity is served at full rate, and the delay ends with the backlog",
        .needsOptimizer, arguments: [(1, 1), (3, 1), (3, 4), (200, 1)])
    func overload(gatewaysCount: Int, groupsCount: Int) {
        var model = QueueModel(
            QueueModel.Setup(gatewaysCount: gatewaysCount, groupsCount: groupsCount, capacity: 600))
        for _ in 0..<2 {
            let tally = model.run(seconds: 10, rate: 1_800)
            #expect(tally.acknowledgedCount >= 5_700 && tally.timedOutCount == 0)
            #expect(tally.refusedCount > 0 && tally.backlogPeak < 1_500)
        }
        // 24,000 messages wait, and half of the capacity is left for them.
        #expect(model.run(seconds: 85, rate: 300).timedOutCount == 0)
        let calm = model.run(seconds: 5, rate: 300)
        #expect(calm.failedCount == 0 && calm.longestMilliseconds <= 50 && model.openCount < 50)
    }

    @Test("the same load keeps the queue short at that very slow leader")
    func noCollapse() {
        var model = QueueModel(QueueModel.Setup(capacity: 200))
        _ = model.run(seconds: 20, rate: 600)
        let tally = model.run(seconds: 5, rate: 600)
        #expect(tally.acknowledgedCount == 1_000 && tally.backlogPeak < 3 * 200)
    }

    @Test(
        "a very slow leader goes on, although its long turns look like slow disks and links",
        .needsOptimizer)
    func inflatedDelays() {
        let measured = RaftDelays.Delay(sync: .seconds(5), roundTrip: .seconds(5))
        var model = QueueModel(QueueModel.Setup(capacity: 300, measured: measured))
        _ = model.run(seconds: 20, rate: 900)
        for _ in 0..<2 {
            let tally = model.run(seconds: 10, rate: 900)
            #expect(tally.acknowledgedCount >= 2_700)
        }
    }

    @Test("a gateway that comes late gets its share")
    func fairness() {
        var model = QueueModel(QueueModel.Setup(gatewaysCount: 2))
        _ = model.run(seconds: 5, rate: 2_000, at: 0)
        _ = model.run(seconds: 5, rate: 2_000)
        let tally = model.run(seconds: 5, rate: 2_000)
        #expect(tally.acknowledged.allSatisfy { $0 >= 2_250 })
    }

    @Test(
        "slow disks and distant regions alone are not refused, from a cold start", .needsOptimizer,
        arguments: [(700, 0, 3_000), (2_000, 0, 500), (0, 600, 5_000), (700, 300, 2_000)], [3, 200])
    func slow(load: (sync: Int, roundTrip: Int, rate: Int), gatewaysCount: Int) {
        var model = QueueModel(
            QueueModel.Setup(
                gatewaysCount: gatewaysCount, groupsCount: 4, capacity: 50_000,
                syncMilliseconds: load.sync, roundTripMilliseconds: load.roundTrip))
        model.write(2_048)
        let tally = model.run(seconds: 20, rate: load.rate)
        #expect(tally.failedCount == 0)
        #expect(model.run(seconds: 10).failedCount == 0 && model.openCount == 0)
    }

    @Test("a cold window lets a burst pass at the leader's rate", arguments: [3, 200])
    func burst(gatewaysCount: Int) {
        var model = QueueModel(QueueModel.Setup(gatewaysCount: gatewaysCount, capacity: 10_000))
        model.write(10_000, at: 0)
        let tally = model.run(seconds: 2)
        #expect(tally.acknowledgedCount == 10_000 && tally.longestMilliseconds <= 1_100)
    }

    @Test("long texts on a slow disk leave few batches in front of another group's write")
    func longTexts() {
        var setup = QueueModel.Setup(groupsCount: 4, syncMilliseconds: 700, messageBytes: 100_000)
        var model = QueueModel(setup)
        let tally = model.run(seconds: 20, rate: 200)
        #expect(tally.logBytesPeak <= 8 << 20 && tally.timedOutCount == 0)
        #expect(tally.acknowledgedCount * setup.messageBytes >= 60_000_000)

        setup.origin = .node
        model = QueueModel(setup)
        #expect(model.run(seconds: 20, rate: 200).logBytesPeak > 64 << 20)
    }
}
