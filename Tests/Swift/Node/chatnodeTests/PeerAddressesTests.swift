import Base
import Configuration
import SystemIO
import Testing
import chatnode

/// No test here opens a socket or asks a resolver.
@Suite("The addresses of a peer's name")
struct PeerAddressesTests {
    private let now = Instant(nanoseconds: 0)
    private let name: PeerEndpoint
    private let addresses: [SocketAddress]
    private var peers = PeerAddresses(seeds: [], nodes: [])

    init() throws {
        name = try #require(PeerEndpoint("peer.test:7000"))
        addresses = (1...3).compactMap { SocketAddress(host: "127.0.0.\($0)", port: 7_000) }
        var roster = SortedMap<NodeID, String>()
        (roster[NodeID(2)], roster[NodeID(3)]) = ("\(name)", "127.0.0.1:7003")
        peers.follow(roster)
    }

    private mutating func dial(_ node: UInt16 = 2) throws -> PeerAddresses.Dial {
        let dial = peers.dial(NodeID(node), at: now)
        return try #require(dial)
    }

    @Test("are looked up at first, and for a dial at most once a second")
    mutating func lookUps() throws {
        var asked = [peers.takeLookUps()]
        let early = peers.dial(NodeID(2), at: now)
        let isNews = [addresses, addresses.reversed(), nil].map {
            peers.lookedUp(name, $0, at: now)
        }
        for seconds in 0...2 {
            _ = peers.dial(NodeID(2), at: now + .seconds(seconds))
            asked.append(peers.takeLookUps())
        }
        #expect(early == nil && asked == [[name], [], [name], []])
        #expect(isNews == [true, false, false])
        let kept = try dial()
        #expect(kept.address == addresses[0])
    }

    @Test("are tried in turn, also if two dials fail at once, and the one that works stays")
    mutating func turns() throws {
        _ = peers.lookedUp(name, addresses, at: now)
        var tried: [SocketAddress] = []
        for _ in 0..<4 {
            let both = [try dial(), try dial()]
            tried.append(both[0].address)
            for failed in both { peers.failed(failed) }
        }
        #expect(tried == addresses + [addresses[0]])
        let working = try dial()
        peers.connected(working)
        _ = peers.lookedUp(name, Array(addresses.prefix(2)), at: now)
        let next = try dial()
        #expect(next.address == addresses[1])
    }

    @Test("prove the end of a process only where it has listened")
    mutating func refusals() throws {
        _ = peers.lookedUp(name, addresses, at: now)
        let (first, number) = (try dial(), try dial(3))
        #expect(!peers.isConclusive(first) && peers.isConclusive(number))
        peers.connected(first)
        peers.failed(first)
        let second = try dial()
        #expect(peers.isConclusive(first) && !peers.isConclusive(second))
        peers.connected(second)
        peers.failedGreeting(second)
        let third = try dial()
        #expect(!peers.isConclusive(second) && third.address == addresses[2])
    }

    @Test("are chosen by their place for a seed, also for one that the file lacks")
    mutating func seeds() throws {
        let seed = try #require(PeerEndpoint("seed.test:7000"))
        let early = peers.dial(seed: "\(seed)", index: 0, at: now)
        let asked = peers.takeLookUps()
        #expect(early == nil && asked == [name, seed])
        _ = peers.lookedUp(seed, addresses, at: now)
        let dialled = (0...2).map { peers.dial(seed: "\(seed)", index: $0, at: now)?.address }
        #expect(dialled == addresses)
    }
}
