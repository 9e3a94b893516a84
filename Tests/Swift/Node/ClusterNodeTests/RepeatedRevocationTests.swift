import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Peering
import Placement
import Replication
import Testing

@Suite("The repeat of a revocation whose answer was lost")
struct RepeatedRevocationTests {
    private static let logOut = APIRoute("DELETE", "/v1/sessions/current")

    private var cluster: Cluster
    private let anna: Person
    private let leader: Int
    /// It leads no group that a revocation needs.
    private let other: Int

    init() throws {
        var cluster = try Cluster(3, shards: 1)
        anna = try cluster.register("anna")
        cluster.pass(.seconds(2))
        leader = try #require(cluster.leader(of: GroupNumbers.membership))
        let leaders: [Int?] = [leader, cluster.leader(of: GroupNumbers.coordination)]
        other = try #require((0..<3).last { !leaders.contains($0) })
        self.cluster = cluster
    }

    /// Logs out while `other` hears nothing, and does not wait for the answer.
    private mutating func revokeUnheard() throws {
        cluster.cutOff(other)
        let first = try cluster.begin(Self.logOut, by: anna, at: leader)
        cluster.settle()
        try #require(try cluster.answer(on: first) == nil)
        try #require(try statusAtOther() == 200)
    }

    private mutating func statusAtOther() throws -> Int? {
        let socket = try cluster.begin(.gateway, by: anna, at: other)
        cluster.settle()
        return try cluster.answer(on: socket)?.status
    }

    @Test("is refused only when no node accepts the token")
    mutating func client() throws {
        try revokeUnheard()
        #expect(try cluster.call(Self.logOut, by: anna, at: leader).status == 401)
        #expect(try statusAtOther() == 503)
    }

    @Test("waits on the admin port too", arguments: 0..<4)
    mutating func adminPort(index: Int) throws {
        let bot = try cluster.createKey("shop", may: [])
        let removal = AccountChange(.revoke, device: DeviceID(99))
        let rows: [(request: AdminRequest, status: Int)] = [
            (AdminRoutes.changeUser(.id(anna.user), removal).request, 404),
            (AdminRoutes.changeUser(.name("erased"), AccountChange(.erase)).request, 404),
            (AdminRoutes.revokeKeys(KeyRevocation(name: "shop", key: DeviceID(99))).request, 404),
            // A bot has no password, like an account whose password was just removed.
            (AdminRoutes.changeUser(.id(bot.user), AccountChange(.removePassword)).request, 200),
        ]
        try revokeUnheard()
        #expect(try cluster.ask(rows[index].request, at: leader).status == rows[index].status)
        #expect(try statusAtOther() == 503)
    }

    @Test("does not let the original's answer leave early, if the leader has no room for it")
    mutating func refusedBesideOriginal() throws {
        let (group, gateway) = (GroupNumbers.membership, 3 - leader - other)
        cluster.watched = [.request, .reply]
        _ = try cluster.begin(Self.logOut, by: anna, at: gateway)
        // The leader has not read the decision when this loop ends.
        var decision: PeerSection?
        for _ in 0..<10 where decision == nil {
            cluster.turn(leader)
            cluster.turn(gateway)
            decision = try cluster.seen.first {
                try $0.kind == .request && $0.group == group
                    && RoutedRequest(group: group, decoding: $0.body).kind == .decision
            }
        }
        let original = try #require(decision)
        let request = try RoutedRequest(group: group, decoding: original.body).request
        let noSpace = PeerSection(kind: .noSpace, group: group, body: Bytes())
        for follower in [gateway, other] { cluster.forge(noSpace, from: follower, to: leader) }
        cluster.forge(original, from: gateway, to: leader)
        cluster.cutOff(other)
        cluster.settle()
        #expect(try results(of: request) == [.diskFull])
        #expect(try statusAtOther() == 200)

        cluster.pass(.seconds(10))
        #expect(try results(of: request).count == 2)
        #expect(try statusAtOther() == 503)
    }

    private func results(of request: RequestID) throws -> [RequestResult] {
        try cluster.seen.filter { $0.kind == .reply && $0.group == GroupNumbers.membership }
            .map { try RequestResult.decode($0.body) }.filter { $0.request == request }
            .map(\.result)
    }

    @Test("is refused promptly by a new leader, if all nodes know of the revocation")
    mutating func newLeader() throws {
        #expect(try cluster.call(Self.logOut, by: anna, at: leader).status == 204)
        #expect(try cluster.change(GroupNumbers.membership, .transfer, UInt16(other + 1)) == "done")
        let start = cluster.now
        #expect(try cluster.call(Self.logOut, by: anna, at: leader).status == 401)
        #expect(cluster.now - start < Duration.milliseconds(100).nanoseconds)
    }

    /// A node that has not yet read of a recovery still acknowledges an index of the lost history.
    @Test("waits for a node that has acknowledged an index beyond the leader's log")
    mutating func lostIndex() throws {
        let section: PeerSection = PeerSection(
            kind: .revocationsKnown, group: GroupNumbers.membership, body: LogIndex(1_000).encoded()
        )
        cluster.forge(section, from: other, to: leader)
        cluster.settle()
        try revokeUnheard()
        let repeated = try cluster.begin(Self.logOut, by: anna, at: leader)
        cluster.pass(.seconds(1))
        #expect(try cluster.answer(on: repeated) == nil)
    }
}
