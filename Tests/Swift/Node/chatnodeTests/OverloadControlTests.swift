import Base
import Testing
import chatnode

@Suite("Overload control")
struct OverloadControlTests {
    /// A node whose loop iterations (turns) accept up to 50 messages. Accepting one takes 200
    /// microseconds, so its capacity is 5,000 a second. Refusing one takes 20.
    private struct Model {
        var control = OverloadControl()
        var now = Instant(nanoseconds: 0)
        var acceptedWaits: [Duration] = []
        var refusedCount = 0
        var messagesPerClient = 1
        var queue = FairQueue()
        var arrivals: [Instant] = []

        mutating func arrive(
            _ count: Int, as kind: OverloadControl.ClientKind = .ordinary, used: Duration = .zero
        ) {
            for _ in 0..<count {
                let client = ConnectionID(UInt64(arrivals.count))
                // Some clients have used more time than others, so the queue lets them starve.
                var tag = used.nanoseconds + Int64(arrivals.count % 7)
                queue.add(client, tag: &tag)
                control.add(client, as: kind, at: now)
                arrivals.append(now)
            }
        }

        /// Turns in which no client is read.
        mutating func wait(milliseconds: Int) {
            for _ in 0..<milliseconds / 10 {
                now = now + .milliseconds(10)
                control.endTurn(at: now)
            }
        }

        mutating func offer(_ rate: Int, seconds: Int) {
            let (start, earlierCount) = (now, arrivals.count)
            (acceptedWaits, refusedCount) = ([], 0)
            while now - start < .seconds(seconds) {
                let dueCount = Int((now - start).nanoseconds) * rate / 1_000_000_000
                arrive(earlierCount + dueCount - arrivals.count)
                takeTurn()
            }
        }

        mutating func takeTurn() {
            if queue.isEmpty { now = now + .milliseconds(2) }
            while let overdue = control.nextOverdue(at: now) {
                queue.remove(overdue.id)
                if overdue.shouldRefuse {
                    refusedCount += 1
                    now = now + .microseconds(20)
                    control.chargeOverdue(
                        .microseconds(20), refusedCount: messagesPerClient, at: now)
                } else {
                    accept(overdue.id)
                    control.chargeOverdue(.microseconds(200), refusedCount: 0, at: now)
                }
            }
            for _ in 0..<50 {
                guard let client = queue.next() else { break }
                control.remove(client)
                accept(client)
            }
            control.endTurn(at: now)
        }

        private mutating func accept(_ client: ConnectionID) {
            acceptedWaits.append(now - arrivals[Int(client.rawValue)])
            now = now + .microseconds(200)
        }
    }

    @Test func `a node degrades before it refuses, and refuses only overdue clients`() {
        var node = Model()
        node.arrive(257)
        node.arrive(1, as: .other)
        node.wait(milliseconds: 500)
        #expect(node.control.stage == .normal)
        node.wait(milliseconds: 1_500)
        let early = node.control.nextOverdue(at: node.now)
        #expect(node.control.stage == .degraded && early == nil)
        node.arrive(10)
        node.wait(milliseconds: 150)
        node.takeTurn()
        #expect(node.refusedCount == 258 && node.acceptedWaits.count == 10)
    }

    @Test func `few clients on a slow machine, and any number that flood, are no overload`() {
        var node = Model()
        node.arrive(256)
        node.arrive(2_000, as: .other)
        node.wait(milliseconds: 10_000)
        #expect(node.control.stage == .normal)
    }

    @Test(arguments: [OverloadControl.ClientKind.ordinary, .quietZooKeeper])
    func `the queue does not starve a client after one slow read`(
        kind: OverloadControl.ClientKind
    ) {
        var node = Model()
        node.arrive(1, as: kind, used: TimeBudget.costMaximum)
        // The node is just fast enough, so about 100 others stay ahead of that client.
        node.arrive(100)
        node.offer(5_000, seconds: 1)
        #expect(node.control.stage == .normal && node.refusedCount == 0)
        let longWaits = node.acceptedWaits.filter { $0 >= .milliseconds(200) }
        #expect(longWaits.count == 1 && longWaits[0] < .milliseconds(250))
    }

    @Test func `a flooding client does not skip the queue while the node refuses nothing`() {
        var node = Model()
        node.arrive(1, as: .other)
        node.wait(milliseconds: 1_000)
        let overdue = node.control.nextOverdue(at: node.now)
        #expect(overdue == nil)
    }

    @Test func `refusals leave most of the time to accepted messages, however many come`() {
        var node = Model()
        node.offer(6_000, seconds: 4)
        node.offer(30_000, seconds: 2)
        node.offer(30_000, seconds: 2)
        #expect(node.refusedCount > 2 * 9_000 && node.acceptedWaits.count > 2 * 3_500)
    }

    @Test func `the refusals of backlogs leave nine tenths of the time to accepted messages`() {
        var node = Model()
        node.messagesPerClient = 4
        node.offer(6_000, seconds: 4)
        node.offer(30_000, seconds: 2)
        node.offer(30_000, seconds: 2)
        #expect(node.refusedCount > 2 * 2_000 && node.acceptedWaits.count > 2 * 4_500)
    }

    @Test func `overdue clients of all kinds are read in the order of their arrival`() {
        var node = Model()
        node.arrive(1, as: .other)
        node.wait(milliseconds: 10)
        node.arrive(300)
        node.wait(milliseconds: 3_000)
        let first = [
            node.control.nextOverdue(at: node.now), node.control.nextOverdue(at: node.now),
        ]
        #expect(first.map { $0?.id } == [ConnectionID(0), ConnectionID(1)])
    }

    @Test(arguments: [OverloadControl.ClientKind.admin, .new])
    func `operators and new connections pass all other clients`(kind: OverloadControl.ClientKind) {
        var node = Model()
        node.arrive(1_000)
        node.arrive(3, as: kind)
        node.control.remove(ConnectionID(1_001))
        let served = (1...3).map { _ in node.control.next(kind) }
        #expect(served == [ConnectionID(1_000), ConnectionID(1_002), nil])
    }

    @Test func `turns are short for a flood, but not for a backlog of ordinary clients`() {
        var node = Model()
        node.arrive(2_000, as: .other)
        node.arrive(31)
        #expect(!node.control.needsThroughput)
        node.arrive(1)
        #expect(node.control.needsThroughput)
    }

    @Test func `an overloaded node with long turns reads less while its router has a queue`() {
        var node = Model()
        func hasReadTooMuch(turnMilliseconds: Int, queuedMilliseconds: Int?) -> Bool {
            let since = queuedMilliseconds.map { node.now + .milliseconds(turnMilliseconds - $0) }
            node.now = node.now + .milliseconds(turnMilliseconds)
            node.control.endTurn(at: node.now)
            return node.control.hasReadTooMuch(queuedSince: since, at: node.now)
        }
        node.arrive(1_000)
        node.wait(milliseconds: 300)
        #expect(!hasReadTooMuch(turnMilliseconds: 40, queuedMilliseconds: 100))
        node.wait(milliseconds: 1_000)
        #expect(hasReadTooMuch(turnMilliseconds: 15, queuedMilliseconds: 100))
        #expect(!hasReadTooMuch(turnMilliseconds: 40, queuedMilliseconds: 99))
        #expect(!hasReadTooMuch(turnMilliseconds: 40, queuedMilliseconds: nil))
        #expect(!hasReadTooMuch(turnMilliseconds: 14, queuedMilliseconds: 1_000))
    }

    @Test func `one long stall is no overload`() {
        var node = Model()
        node.arrive(1_000)
        node.control.endTurn(at: Instant(nanoseconds: 30_000_000_000))
        #expect(node.control.stage == .normal)
    }

    @Test func `repeated short bursts are not refused`() {
        var node = Model()
        for _ in 0..<3 {
            node.arrive(7_000)
            node.offer(500, seconds: 4)
            #expect(node.refusedCount == 0 && node.queue.isEmpty)
        }
    }

    @Test(arguments: [6_000, 10_000])
    func `lasting overload keeps the rate, bounds the wait, and ends with the load`(rate: Int) {
        var node = Model()
        node.offer(rate, seconds: 4)
        node.offer(rate, seconds: 3)
        #expect(node.refusedCount > 0 && node.acceptedWaits.count > 3 * 4_000)
        #expect(node.acceptedWaits.allSatisfy { $0 < .milliseconds(500) })
        node.offer(2_500, seconds: 1)
        node.offer(2_500, seconds: 2)
        #expect(node.refusedCount == 0 && node.control.stage == .normal)
    }
}
