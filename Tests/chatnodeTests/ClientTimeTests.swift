import Base
import Testing
import chatnode

@Suite("The time of clients")
struct ClientTimeTests {
    @Test func `a quiet client passes busy ones, which get equal time`() throws {
        var queue = FairQueue()
        var tags = [Int64](repeating: 0, count: 11)
        var used = tags
        for busy in 1...10 { queue.add(ConnectionID(UInt64(busy)), tag: &tags[busy]) }
        for step in 1...10_000 {
            let hasSpoken = step.isMultiple(of: 50)
            if hasSpoken { queue.add(ConnectionID(0), tag: &tags[0]) }
            let next = queue.next()
            let id = try #require(next)
            let client = Int(id.rawValue)
            #expect((client == 0) == hasSpoken)
            let cost = Int64(20_000 + client * 100_000)
            tags[client] += cost
            used[client] += cost
            if client > 0 { queue.add(id, tag: &tags[client]) }
        }
        #expect(used[1...].allSatisfy { abs($0 - used[1]) <= 1_020_000 })
    }

    @Test func `a connection waits when its share is used up`() {
        var budget = TimeBudget()
        let now = Instant(nanoseconds: 0)
        let waits = [200, 1].map { budget.spend(.milliseconds($0), percent: 10, at: now) }
        #expect(waits == [nil, now + .milliseconds(10)])
        let later = budget.spend(.milliseconds(99), percent: 10, at: now + .seconds(1))
        #expect(later == nil)
    }
}
