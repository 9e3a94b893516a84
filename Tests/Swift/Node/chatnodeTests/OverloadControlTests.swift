import Base
import Testing
import chatnode

@Suite("Overload control")
struct OverloadControlTests {
    /// A node whose turns accept up to 50 messages. Accepting one takes 200 microseconds, so its
    /// capacity is 5,000 a second. Refusing one takes 20.
    private struct Model {
        var control = OverloadControl()
        var now = Instant(nanoseconds: 0)
        var acceptedWaits: [Duration] = []
        var refusedCount = 0
        var queue = FairQueue()
        var arrivals: [Instant] = []

        mutating func arrive(_ count: Int, isOrdinary: Bool = true) {
            for _ in 0..<count {
                let client = ConnectionID(UInt64(arrivals.count))
                // Some clients have used more time than others, so the queue lets them starve.
                var tag = Int64(arrivals.count % 7)
                queue.add(client, tag: &tag)
                control.add(client, isOrdinary: isOrdinary, at: now)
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
            while let client = control.nextOverdue(at: now) {
                queue.remove(client)
                refusedCount += 1
                now = now + .microseconds(20)
            }
            for _ in 0..<50 {
                guard let client = queue.next() else { break }
                control.remove(client)
                acceptedWaits.append(now - arrivals[Int(client.rawValue)])
                now = now + .microseconds(200)
            }
            control.endTurn(at: now)
        }
    }

    @Test func `a node degrades before it refuses, and refuses only overdue clients`() {
        var node = Model()
        node.arrive(257)
        node.arrive(1, isOrdinary: false)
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
        node.arrive(2_000, isOrdinary: false)
        node.wait(milliseconds: 10_000)
        #expect(node.control.stage == .normal)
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
