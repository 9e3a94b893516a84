import Base
import Replication
import Settings
import Testing

@Suite("Requests to a group that ends")
struct HandOverTests {
    private static let parent = ReplicaGroupID(100)
    private static let halves = [
        GroupShare(ReplicaGroupID(2_000), partitions: 0..<512),
        GroupShare(ReplicaGroupID(2_001), partitions: 512..<1_024),
    ]
    private static let ended = RequestResult.ended(successors: halves)
    private let now = Instant(nanoseconds: 0)
    private let leader = NodeID(2)
    private var router = RequestRouter<String>(
        own: NodeID(1), groups: SortedMap(), numberedFrom: 0, settings: RouterSettings())

    init() {
        for group in [Self.parent] + Self.halves.map(\.group) {
            router.votersChanged(of: group, to: [leader])
            router.leaderChanged(of: group, to: leader, at: now)
        }
    }

    private mutating func submit(_ name: String, about partition: UInt16?) {
        router.submit(
            Bytes(name), to: (Self.parent, partition.map { PartitionID($0) }),
            as: .command, RequestHandling(.harmless, from: .user), for: name, at: now)
    }

    private mutating func answer(_ request: UInt64, _ result: RequestResult) {
        router.received(result, for: RequestID(request), to: Self.parent, from: leader, at: now)
    }

    private mutating func lines() -> [String] {
        router.takeDirectives().map { directive in
            switch directive {
            case .send(let request, _): "\(request.payload.text ?? "") to \(request.group)"
            case .reply: "reply"
            case .finished(let name, .ended, _): "\(name) ended"
            case .finished(let name, _, _): "\(name) finished"
            case .handedOver: "handed over"
            }
        }
    }

    @Test("new requests wait until the parent has answered all, and then keep their order")
    mutating func keepsOrder() {
        for name in ["a", "b", "c"] { submit(name, about: 7) }
        _ = lines()
        answer(3, Self.ended)
        submit("d", about: 7)
        submit("e", about: 512)
        answer(1, .done(Bytes()))
        #expect(lines() == ["a finished"])
        answer(2, Self.ended)
        submit("f", about: 511)
        #expect(
            lines() == [
                "handed over", "b to g2000", "c to g2000", "d to g2000", "e to g2001", "f to g2000",
            ])
    }

    @Test("a request to the whole group ends after the hand-over, also once it is forgotten")
    mutating func wholeGroup() {
        submit("list", about: nil)
        _ = lines()
        answer(1, Self.ended)
        #expect(lines() == ["handed over", "list ended"])
        router.forgetEnded(except: [])
        submit("search", about: nil)
        #expect(lines() == ["search ended"])
    }

    @Test("if the tables tell the end, a request on its way goes on when its link breaks")
    mutating func toldByTables() {
        submit("a", about: 1_023)
        _ = lines()
        router.groupEnded(Self.parent, successors: Self.halves, at: now)
        router.forgetEnded(except: [])
        #expect(lines().isEmpty)
        router.peerLost(leader, at: now)
        #expect(lines().prefix(2) == ["handed over", "a to g2001"])
    }
}
