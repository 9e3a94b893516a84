import Base
import FaultTesting
import Peering
import simulate
import Testing

/// Two nodes with a network between them.
private struct Wire {
    var network: VirtualNetwork
    var events = EventQueue<WorldEvent>()
    var deliveries: [Delivery] = []
    var now = WorldTime.start
    let dialler = Endpoint(place: .node(0), processNumber: 1, connection: ConnectionID(2))

    init(_ condition: LinkCondition = LinkCondition(), seed: UInt64 = 1) {
        network = VirtualNetwork(
            nodes: 2, clients: 0, condition: condition, random: SeededRandom(seed: seed))
        network.setListening(node: 1, processNumber: 1)
    }

    mutating func dial(_ channel: PeerChannel) {
        network.dial(from: dialler, to: 1, port: .peer(channel), at: now, into: &events)
        run(milliseconds: 2_000)
    }

    mutating func send(_ text: String) {
        network.send(
            Bytes(text), from: dialler, at: now, into: &events, deliveries: &deliveries)
    }

    mutating func run(milliseconds: Int64) {
        let end = now.advanced(by: milliseconds * 1_000_000)
        while let time = events.nextTime, time <= end, let next = events.popFirst() {
            now = next.time
            guard case .network(let event) = next.event else { continue }
            network.handle(event, at: now, into: &events, deliveries: &deliveries)
        }
        now = end
    }

    /// Everything that node 2 has received.
    var received: String {
        deliveries.reduce(into: "") { text, delivery in
            if case .received(let bytes) = delivery.what { text += bytes.text ?? "?" }
        }
    }

    func wasClosed(at place: Place) -> Bool {
        saw(place) { if case .closed = $0 { true } else { false } }
    }

    func hasFailed(wasRefused: Bool) -> Bool {
        saw(.node(0)) { if case .failed(refused: wasRefused) = $0 { true } else { false } }
    }

    /// The backlogs reported to node 1.
    var backlogs: [Int] {
        deliveries.compactMap { if case .backlog(let bytes) = $0.what { bytes } else { nil } }
    }

    private func saw(_ place: Place, _ isEnabled: (NetworkDelivery) -> Bool) -> Bool {
        deliveries.contains { $0.endpoint.place == place && isEnabled($0.what) }
    }
}

@Suite("The network")
struct VirtualNetworkTests {
    @Test("a stream arrives complete and in order over a slow link")
    func stream() {
        var condition = LinkCondition()
        condition.delayMean = 50_000_000
        // These apply to frames only.
        condition.loss = 0.5
        condition.duplication = 0.5
        var wire = Wire(condition)
        wire.dial(.bulk)
        let words = (0..<200).map { "<\($0)>" }
        for word in words { wire.send(word) }
        wire.run(milliseconds: 10_000)
        #expect(wire.received == words.joined())
    }

    @Test("frames are lost, duplicated and reordered according to the link")
    func frames() {
        var condition = LinkCondition()
        condition.loss = 0.2
        condition.duplication = 0.2
        condition.reordering = 0.2
        var wire = Wire(condition)
        wire.dial(.consensus)
        for number in 0..<500 {
            wire.send("\(number) ")
            wire.run(milliseconds: 1)
        }
        wire.run(milliseconds: 1_000)
        let numbers = wire.received.split(separator: " ").compactMap { Int($0) }
        #expect(Set(numbers).count < 480)
        #expect(numbers.count > Set(numbers).count)
        #expect(numbers != numbers.sorted())
    }

    @Test("a connection is refused without a listener, and gets no answer on a blocked link")
    func dialling() {
        var refused = Wire()
        refused.network.setListening(node: 1, processNumber: nil)
        refused.dial(.bulk)
        #expect(refused.hasFailed(wasRefused: true))

        var silent = Wire()
        silent.network.changeLinks { from, _, link in link.isBlocked = from == 1 }
        silent.dial(.bulk)
        #expect(silent.deliveries.isEmpty)
    }

    @Test(
        "a held direction delivers late and in order, and the other one is not held",
        arguments: [PeerChannel.bulk, .consensus])
    func held(channel: PeerChannel) {
        var wire = Wire()
        wire.dial(channel)
        let end = wire.now.advanced(by: 4 * Nanoseconds.second)
        wire.network.hold(from: 1, to: 0, until: end)
        wire.send("a")
        wire.run(milliseconds: 100)
        wire.network.hold(from: 0, to: 1, until: end)
        for text in ["b", "c", "d"] { wire.send(text) }
        wire.run(milliseconds: 3_800)
        #expect(wire.received == "a")
        wire.run(milliseconds: 200)
        #expect(wire.received == "abcd")
    }

    @Test("a refusing link refuses connections to a living node, unless it is also blocked")
    func refusing() {
        var condition: LinkCondition = LinkCondition()
        condition.isRefusing = true
        var refused: Wire = Wire(condition)
        refused.dial(.consensus)
        #expect(refused.hasFailed(wasRefused: true))
        #expect(refused.network.openConnections().isEmpty)

        refused.network.changeLinks { _, _, link in link.isRefusing = false }
        refused.dial(.consensus)
        #expect(refused.network.openConnections().count == 1)

        condition.isBlocked = true
        var silent: Wire = Wire(condition)
        silent.dial(.consensus)
        #expect(silent.deliveries.isEmpty)
    }

    @Test("a blocked link delays streams and loses frames")
    func blocked() {
        for (channel, expected) in [(PeerChannel.bulk, "late"), (.consensus, "")] {
            var wire = Wire()
            wire.dial(channel)
            wire.network.changeLinks { _, _, link in link.isBlocked = true }
            wire.send("late")
            wire.run(milliseconds: 500)
            #expect(wire.received.isEmpty)
            wire.network.changeLinks { _, _, link in link.isBlocked = false }
            wire.run(milliseconds: 500)
            #expect(wire.received == expected)
        }
    }

    @Test("after a longer silence a stream stays silent for as long again")
    func backOff() {
        var wire = Wire()
        wire.dial(.bulk)
        wire.network.changeLinks { _, _, link in link.isBlocked = true }
        wire.send("late")
        // It tries again 0.2, 0.6, 1.4 and 3 s after the first time.
        wire.run(milliseconds: 1_500)
        wire.network.changeLinks { _, _, link in link.isBlocked = false }
        wire.run(milliseconds: 1_000)
        #expect(wire.received.isEmpty)
        wire.run(milliseconds: 1_000)
        #expect(wire.received == "late")
    }

    @Test(
        "a slow reader gets all bytes at its own rate, and the sender's backlog shrinks meanwhile")
    func slowReader() throws {
        var wire = Wire()
        wire.dial(.bulk)
        let accepted = try #require(wire.deliveries.first { $0.endpoint != wire.dialler })
        wire.network.limitReading(accepted.endpoint, bytesPerSecond: 100_000)
        wire.send(String(repeating: "x", count: 200_000))
        wire.run(milliseconds: 500)
        #expect((45_000...50_000).contains(wire.received.utf8.count))
        let backlogs = wire.deliveries.compactMap {
            if case .backlog(let bytes) = $0.what { bytes } else { nil }
        }
        #expect(backlogs.count > 10 && backlogs == backlogs.sorted(by: >))
        wire.run(milliseconds: 1_600)
        #expect(wire.received.utf8.count == 200_000)
    }

    @Test("nodes notice within 3 s that nothing arrives", arguments: PeerChannel.allCases)
    func silence(_ channel: PeerChannel) {
        var wire = Wire()
        wire.dial(channel)
        wire.network.changeLinks { _, _, link in link.isBlocked = true }
        for _ in 0..<31 {
            #expect(!wire.wasClosed(at: .node(0)))
            wire.send("?")
            wire.run(milliseconds: 100)
        }
        #expect(wire.wasClosed(at: .node(0)))
    }

    @Test("after the end of a process only the other end receives the close")
    func processEnd() {
        var wire = Wire()
        wire.dial(.bulk)
        wire.network.breakConnections(of: .node(0), at: wire.now, into: &wire.events)
        wire.run(milliseconds: 100)
        #expect(wire.wasClosed(at: .node(1)))
        #expect(!wire.wasClosed(at: .node(0)))
    }

    @Test("a broken connection is closed at both ends")
    func breaking() {
        var wire = Wire()
        wire.dial(.bulk)
        wire.send("on its way")
        for number in wire.network.openConnections() {
            wire.network.breakConnection(
                number, at: wire.now, into: &wire.events, deliveries: &wire.deliveries)
        }
        wire.run(milliseconds: 100)
        for place in [Place.node(0), .node(1)] {
            #expect(wire.wasClosed(at: place))
        }
        #expect(wire.received.isEmpty)
    }

    @Test("a sender learns of a backlog beyond the buffers, and of its end")
    func backlog() {
        var wire = Wire()
        wire.dial(.bulk)
        wire.network.changeLinks { _, _, link in link.isBlocked = true }
        for _ in 0..<40 { wire.send(String(repeating: "x", count: 10_000)) }
        #expect(wire.backlogs.contains { $0 > 0 })
        wire.network.changeLinks { _, _, link in link.isBlocked = false }
        wire.run(milliseconds: 1_000)
        #expect(wire.backlogs.last == 0)
    }
}
