import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MessageWire
import Placement
import Settings
import TestSupport
import Testing

/// Clients are sent to their home nodes, and away from a node that ends.
@Suite struct RelocationTests {
    /// A ring in which everybody's home is one node.
    private static func ring(_ epoch: UInt64, home: UInt16) -> Ring {
        .balanced(over: [NodeID(home)], epoch: RingEpoch(epoch))
    }

    private func follow(_ ring: Ring, _ rig: inout Rig) {
        rig.act { $0.ringDidChange(ring, at: $1, into: &$2) }
    }

    @Test func `who is moved by the ring is told where to go, and may stay`() throws {
        var rig = Rig()
        rig.link(2)
        let client = try rig.session(Rig.user(0))
        _ = try rig.frames(on: client)
        follow(Self.ring(2, home: 2), &rig)
        #expect(try rig.frames(on: client).isEmpty)
        follow(Self.ring(4, home: 2), &rig)
        guard case .goaway(let goaway)? = try rig.frames(on: client).first else {
            Issue.record("no goaway")
            return
        }
        #expect(goaway.reason == .ring)
        #expect(goaway.url == "http://127.0.0.1:8082")
        #expect(goaway.afterMilliseconds < 10)
        // Messages still come, and nothing was missed.
        rig.deliver(
            .appended(
                chat: ChatID(4), entry: entry(1, from: UserID(1), "x"), readers: [Rig.user(0)],
                removed: nil))
        #expect(try rig.frames(on: client).map(\.push) == [1])
        rig.pass(.seconds(11))
        #expect(try rig.messages(on: client).isEmpty)
        rig.answerArchive(of: Rig.user(0))
        #expect(rig.asked.isEmpty)
        rig.pass(.seconds(30))
        #expect(rig.closed.isEmpty && rig.gateway.counters.sentHome == 1)
        // Another home is worth another try.
        rig.link(3)
        follow(Self.ring(6, home: 3), &rig)
        #expect(rig.gateway.counters.sentHome == 2)
    }

    @Test func `nobody is sent to the address at which he is`() throws {
        var rig = Rig { $0.relocationDelay = .seconds(1) }
        rig.gateway.urls[NodeID(2)] = "http://127.0.0.1:8081"
        rig.link(2)
        let client = try rig.session(Rig.user(0, home: 2))
        _ = try rig.frames(on: client)
        rig.pass(.seconds(20))
        #expect(try rig.frames(on: client).isEmpty)
    }

    @Test func `who came to the wrong node may stay a while`() throws {
        var rig = Rig { $0.relocationDelay = .seconds(20) }
        rig.link(2)
        let client = try rig.session(Rig.user(0, home: 2))
        _ = try rig.frames(on: client)
        rig.pass(.milliseconds(19_900))
        #expect(try rig.frames(on: client).isEmpty)
        rig.pass(.milliseconds(200))
        guard case .goaway(let goaway)? = try rig.frames(on: client).first else {
            Issue.record("no goaway")
            return
        }
        #expect(goaway.url == "http://127.0.0.1:8082")
        #expect(rig.gateway.counters.sentHome == 1)
    }

    struct Silence: CustomTestStringConvertible, Sendable {
        var testDescription: String
        var goaways = 500
        var isLinked = true
        var comesBack = false
    }

    @Test(arguments: [
        Silence(testDescription: "it is off", goaways: 0),
        Silence(testDescription: "there is no link to the home", isLinked: false),
        Silence(testDescription: "the arc is back", comesBack: true),
    ])
    func `nobody is told to go where`(silence: Silence) throws {
        var rig = Rig { settings in
            settings.goawayPerSecondMaximum = silence.goaways
            settings.relocationDelay = .seconds(1)
        }
        if silence.isLinked { rig.link(2) }
        let client = try rig.session(Rig.user(0, home: 2))
        if silence.comesBack { follow(Self.ring(4, home: 1), &rig) }
        rig.pass(.seconds(60))
        let frames = try rig.frames(on: client)
        #expect(frames.count == 1)
        #expect(frames.allSatisfy { if case .goaway = $0 { false } else { true } })
    }

    @Test func `who could not be sent home is sent when the home can be reached`() throws {
        var rig = Rig { $0.relocationDelay = .seconds(5) }
        let client = try rig.session(Rig.user(0))
        _ = try rig.frames(on: client)
        follow(Self.ring(4, home: 2), &rig)
        rig.pass(.seconds(20))
        #expect(try rig.frames(on: client).isEmpty)
        rig.link(2)
        rig.pass(.seconds(6))
        #expect(rig.gateway.counters.sentHome == 1)
    }

    @Test func `who loses the home node keeps the session, and has missed nothing`() throws {
        var rig = Rig()
        rig.link(2)
        let client = try rig.session(Rig.user(0, home: 2))
        _ = try rig.frames(on: client)
        rig.act { $0.peerLost(NodeID(2), at: $1, into: &$2) }
        follow(Self.ring(4, home: 1), &rig)
        #expect(rig.asked.isEmpty && rig.closed.isEmpty)
        #expect(try rig.frames(on: client).isEmpty)
    }

    // MARK: - Many

    @Test(arguments: [(1_000, 500), (1_000, 100), (100, 500)])
    func `a node that ends sends its clients away at the pace`(count: Int, rate: Int) throws {
        var rig = Rig { settings in
            settings.admissionsPerSecondMaximum = 0
            settings.goawayPerSecondMaximum = rate
            settings.goawayJitter = .seconds(1)
        }
        var clients: [ConnectionID] = []
        for number in 0..<count {
            clients.append(try rig.session(Rig.user(0), device: UInt64(number)))
            _ = rig.takeSent(on: clients[number])
        }
        rig.act { $0.drain(at: $1, into: &$2) }
        var leaving: [Int] = []
        for client in clients {
            for case .goaway(let goaway) in try rig.frames(on: client) {
                #expect(goaway.reason == .restart)
                leaving.append(goaway.afterMilliseconds)
            }
        }
        #expect(leaving.count == count)
        leaving.sort()
        let longest = max(1_000, count * 1_000 / rate)
        #expect((leaving.last ?? .max) < longest)
        #expect(rig.gateway.drainDuration == .milliseconds(count * 1_000 / rate))
        for (index, after) in leaving.enumerated().dropFirst(rate + 2) {
            #expect(after - leaving[index - rate - 2] >= 1_000)
        }
    }

    @Test(.needsOptimizer)
    func `five thousand are sent away at the pace, and none waits for a long turn`() throws {
        let (count, rate) = (5_000, 500)
        var rig = Rig { settings in
            settings.admissionsPerSecondMaximum = 0
            settings.goawayPerSecondMaximum = rate
        }
        rig.link(2)
        var clients: [ConnectionID] = []
        for number in 0..<count {
            clients.append(try rig.session(Rig.user(0), device: UInt64(number)))
            _ = rig.takeSent(on: clients[number])
        }
        let start = rig.clock
        follow(Self.ring(4, home: 2), &rig)
        var leaving: [Int64] = []
        for _ in 0..<140 {
            for client in clients {
                for case .goaway(let goaway) in try rig.plainFrames(on: client) {
                    leaving.append(
                        (rig.clock - start) / 1_000_000 + Int64(goaway.afterMilliseconds))
                }
            }
            rig.pass(.milliseconds(100))
        }
        #expect(leaving.count == count)
        leaving.sort()
        let busiest =
            leaving.indices.map { first in
                leaving[first...].prefix { $0 < leaving[first] + 1_000 }.count
            }.max() ?? 0
        #expect(busiest <= rate + rate / 5, "\(busiest) in a second")
        #expect((leaving.last ?? 0) < Int64(count / rate) * 1_000 + 1_000)
    }
}

extension Rig {
    /// The frames that came to a WebSocket whose bytes a test threw away so far.
    mutating func plainFrames(on connection: ConnectionID) throws -> [ServerFrame] {
        let bytes = takeSent(on: connection)
        guard !bytes.isEmpty else { return [] }
        var decoder = WebSocketDecoder(
            role: .client, limits: WebSocketLimits(messageBytesMaximum: 1 << 20))
        decoder.append(bytes)
        var frames: [ServerFrame] = []
        while case .text(let text)? = try decoder.next() {
            frames.append(try ServerFrame.decode(text))
        }
        return frames
    }
}
