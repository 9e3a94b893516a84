import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing

@Suite("The files of the membership group, after an account was erased")
struct ErasedAccountTests {
    private static let group = GroupNumbers.membership
    private static let secrets = ["Bertrand", "bert@mail.example", "reported secret"]

    private var cluster: Cluster
    private let bert: Person

    /// The fourth node has a replica of the membership group, and none of a message group.
    init() throws {
        var cluster = try Cluster(4, shards: 1, replicas: 3) { $0.replica.keptEntries = 0 }
        let (anna, bert) = (try cluster.register("anna"), try cluster.register("Bertrand"))
        #expect(try cluster.change(Self.group, .addLearner, 4) == "done")
        cluster.pass(.seconds(1))
        #expect(try cluster.change(Self.group, .promote, 4) == "done")
        try cluster.perform("PATCH /v1/users/me", #"{"email":"bert@mail.example"}"#, by: bert)
        let chat = try cluster.createGroup(anna, [bert], at: 0)
        _ = try cluster.post(1, "reported secret", to: chat, by: bert, at: 0)
        let report = #"{"chat":"\#(chat.digits)","seq":2,"reason":"spam"}"#
        try cluster.perform("POST /v1/reports", report, by: anna)
        cluster.runMaintenance(seconds: 2)
        (self.cluster, self.bert) = (cluster, bert)
        for node in 0..<4 { #expect(secrets(at: node) == Self.secrets) }
    }

    private func secrets(at node: Int, among texts: [String] = secrets) -> [String] {
        texts.filter { text in
            cluster.nodes[node].files.values.contains {
                $0.array.firstRange(of: Array(text.utf8)) != nil
            }
        }
    }

    private mutating func erase(_ person: Person) throws {
        let erasure = AdminRoutes.changeUser(.id(person.user), AccountChange(.erase))
        #expect(try cluster.ask(erasure, at: 0).status == 200)
        #expect(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        cluster.runMaintenance(seconds: 8)
    }

    @Test(.needsOptimizer) mutating func `are clean on a node without message groups`() throws {
        try erase(bert)
        for node in 0..<4 { #expect(secrets(at: node) == []) }
    }

    @Test(.needsOptimizer) mutating func `are clean on a node that lost its replica before`() throws
    {
        #expect(try cluster.change(Self.group, .remove, 4) == "done")
        cluster.runMaintenance(seconds: 2)
        try erase(bert)
        #expect(cluster.replica(of: Self.group, at: 3) == nil)
        #expect(secrets(at: 3) == [])
    }

    @Test(.needsOptimizer) mutating func `are clean on a node that learns of it after its purge`()
        throws
    {
        cluster.cutOff(2)
        cluster.pass(.seconds(3))
        try erase(bert)
        cluster.heldGroups = [Self.group]
        cluster.nodes[2].isCutOff = false
        cluster.runMaintenance(seconds: 10)
        #expect(secrets(at: 2) == Self.secrets)
        cluster.heldGroups = []
        cluster.runMaintenance(seconds: 10)
        #expect(secrets(at: 2) == [])
    }

    @Test(.needsOptimizer) mutating func `are clean on a node that learns of it from a snapshot`()
        throws
    {
        cluster.kill(3)
        cluster.pass(.seconds(3))
        // The others replace their logs, so they no longer have the entry that erases.
        try erase(bert)
        try cluster.start(3)
        cluster.runMaintenance(seconds: 8)
        #expect(secrets(at: 3) == [])
    }

    @Test(.needsOptimizer) mutating func `are replaced at most once a minute`() throws {
        let cleo = try cluster.register("Cleopatra")
        try erase(bert)
        try erase(cleo)
        #expect(secrets(at: 3, among: ["Bertrand", "Cleopatra"]) == ["Cleopatra"])
        cluster.runMaintenance(seconds: 55)
        #expect(secrets(at: 3, among: ["Cleopatra"]) == [])
    }
}
