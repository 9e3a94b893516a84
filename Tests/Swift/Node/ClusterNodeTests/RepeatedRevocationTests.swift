import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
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

    @Test("is refused promptly by a new leader, if all nodes know of the revocation")
    mutating func newLeader() throws {
        #expect(try cluster.call(Self.logOut, by: anna, at: leader).status == 204)
        #expect(try cluster.change(GroupNumbers.membership, .transfer, UInt16(other + 1)) == "done")
        let start = cluster.now
        #expect(try cluster.call(Self.logOut, by: anna, at: leader).status == 401)
        #expect(cluster.now - start < Duration.seconds(2).nanoseconds)
    }
}
