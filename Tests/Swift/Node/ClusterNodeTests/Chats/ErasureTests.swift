import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import TestSupport
import Testing

@Suite("Erasing")
struct ErasureTests {
    private var cluster: Cluster
    private let anna: Person
    private let bert: Person
    /// Entry 2 is Anna's secret, 3 is Bert's, and most entries are flushed.
    private let chat: ChatID
    private let secret: Bytes

    init() throws {
        let plans = Cluster.plans(3, shards: 2) {
            $0.replica.sealBytes = 600
            $0.history.runsMerged = 4
            $0.history.purgeDelay = .seconds(20)
        }
        var cluster = try Cluster(plans: plans)
        let (anna, bert) = (try cluster.register("anna"), try cluster.register("Bertrand"))
        let chat = try cluster.createGroup(anna, [bert], at: 0)
        secret = cluster.draft(1, "first secret")
        let _: SendReceipt = try cluster.get(.postMessage(chat), secret, by: anna, at: 0)
        _ = try cluster.post(2, "second secret", to: chat, by: bert, at: 0)
        for number in 3...40 as ClosedRange<UInt64> {
            cluster.pass(.milliseconds(2))
            _ = try cluster.post(number, "kept \(number)", to: chat, by: anna, at: 0)
        }
        (self.cluster, self.anna, self.bert, self.chat) = (cluster, anna, bert, chat)
    }

    private mutating func entries() throws -> [EntryFrame] {
        try cluster.get(
            .messages(chat, .after(.zero), limit: 200), by: anna, at: 0, as: EntryPage.self
        )
        .entries
    }

    @Test(.needsOptimizer) mutating func `takes a deleted text out of all files after the delay`()
        throws
    {
        try cluster.delete(2, in: chat, by: anna)
        let before = try entries()
        cluster.runMaintenance(seconds: 15)
        #expect(!cluster.files(with: "first secret").isEmpty)
        cluster.runMaintenance(seconds: 15)
        #expect(cluster.files(with: "first secret") == [])
        for node in 0..<3 { cluster.kill(node) }
        for node in 0..<3 { try cluster.start(node) }
        #expect(try entries() == before)
        let again: SendReceipt = try cluster.get(.postMessage(chat), secret, by: anna, at: 0)
        #expect(again.isDuplicate && again.seq == SequenceNumber(2))
    }

    @Test(.needsOptimizer) mutating func `reaches a node that was away`() throws {
        cluster.kill(2)
        try cluster.delete(2, in: chat, by: anna)
        #expect(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        cluster.runMaintenance(seconds: 5)
        try cluster.start(2)
        cluster.runMaintenance(seconds: 10)
        #expect(cluster.files(with: "first secret") == [])
        #expect(!cluster.files(with: "second secret").isEmpty)
    }

    @Test(.needsOptimizer)
    mutating func `a user withholds the texts at once, and keeps all digests`() throws {
        let direct = try cluster.createDirect(anna, bert, at: 0)
        let id = try cluster.upload("third secret", by: bert)
        try cluster.send([id], number: 50, to: direct, by: bert)
        _ = try cluster.post(51, "last secret", to: direct, by: bert, at: 0)
        let report = #"{"chat":"\#(chat.digits)","seq":3,"reason":"spam"}"#
        try cluster.perform("POST /v1/reports", report, by: anna)
        let digests = try entries().map(\.digest)
        for _ in 1...2 {
            let erasure = AdminRoutes.changeUser(.id(bert.user), AccountChange(.erase))
            #expect(try cluster.ask(erasure, at: 1).status == 200)
        }
        for path in ["chats", "search?q=last", "chats/\(direct.digits)/messages"] {
            let answer = try cluster.perform("GET /v1/\(path)", by: anna).encoded().text
            #expect(answer?.contains("last secret") == false, "\(path)")
        }
        #expect(try entries()[2].isDeleted)
        #expect(try cluster.call(.attachment(id), by: anna, at: 0).status == 404)
        #expect(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        cluster.runMaintenance(seconds: 10)
        for text in ["second secret", "third secret", "last secret", "Bertrand"] {
            #expect(cluster.files(with: text) == [], "\(text)")
        }
        #expect(try entries().map(\.digest).starts(with: digests))
        #expect(try cluster.texts(of: chat, by: anna, at: 0).count == 39)
        #expect(try cluster.register("Bertrand").user != bert.user)
    }

    @Test mutating func `by a moderator is in the audit log`() throws {
        try cluster.delete(2, in: chat, by: anna)
        try cluster.delete(3, in: chat, by: anna)
        cluster.pass(.seconds(2))
        let log = try cluster.ask(AdminRoutes.audit(AuditQuery()), at: 0).body.text ?? ""
        #expect(log.contains("delete \(chat):3 of \(bert.user)") && !log.contains("\(chat):2"))
    }
}
