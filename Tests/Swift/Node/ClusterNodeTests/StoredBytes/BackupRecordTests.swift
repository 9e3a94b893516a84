import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import Testing

@Suite("What a cluster keeps for its backups")
struct BackupRecordTests {
    private static let day: Int64 = 86_400_000

    @Test("a backup is too old after 8 days, unless the setting is 0")
    func age() {
        let table = BackupTable(completed: WallTime(milliseconds: Self.day))
        var settings = NodeSettings()
        func age(onDay day: Int64) -> Duration? {
            table.overdueAge(at: WallTime(milliseconds: day * Self.day), settings)
        }
        #expect([0, 9, 10].map(age) == [nil, nil, .milliseconds(9 * Self.day)])
        settings.backupAgeMaximum = .zero
        #expect(age(onDay: 1_000) == nil)
    }

    @Test(
        "a cluster without any backup is told so if its file expects one", arguments: [true, false])
    func neverBackedUp(expectsBackups: Bool) throws {
        var cluster = try Cluster(1, shards: 1) {
            ($0.backupAgeMaximum, $0.expectsBackups) = (.seconds(5), expectsBackups)
        }
        cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 1)
        func warns(after seconds: Int) throws -> Bool {
            cluster.pass(.seconds(seconds))
            let problems = try Problem.decodeList(
                try cluster.ask(AdminRoutes.problems(), at: 0).body)
            return problems.contains { $0.code == "backup_old" }
        }
        #expect(try !warns(after: 4))
        #expect(try warns(after: 4) == expectsBackups)
    }

    @Test("a cluster whose backups all fail is told so, one interval after the first attempt")
    func onlyAttempted() throws {
        var cluster: Cluster = try Cluster(1, shards: 1) { $0.backupAgeMaximum = .seconds(10) }
        cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 1)
        func warns(after seconds: Int) throws -> Bool {
            cluster.pass(.seconds(seconds))
            let problems = try Problem.decodeList(
                try cluster.ask(AdminRoutes.problems(), at: 0).body)
            return problems.contains { $0.code == "backup_old" }
        }
        func send(_ step: BackupRequest.Step) throws {
            let response = try cluster.ask(AdminRoutes.backup(BackupRequest(step, of: 0)), at: 0)
            #expect(response.status == 200)
        }
        #expect(try !warns(after: 14))
        try send(.attempted)
        #expect(try !warns(after: 7))
        // A further attempt does not put the warning off, and a restart does not forget it.
        try send(.attempted)
        #expect(try warns(after: 7))
        cluster.kill(0)
        try cluster.start(0)
        cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 1)
        #expect(try warns(after: 20))
        try send(.completed)
        #expect(try !warns(after: 4))
    }

    @Test("the znode has a time", arguments: ["x", "{}", #"{"completed":-1}"#])
    func undecodable(text: String) {
        #expect(throws: DecodeFailure.self) { try BackupTable(decoding: Bytes(text)) }
    }

    @Test("deleted messages are listed in pages, across flushes, and only by the leader")
    func pages() throws {
        var cluster = try Cluster(plans: Cluster.plans(3, shards: 1) { $0.replica.sealBytes = 600 })
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        for number in 1...20 as ClosedRange<UInt64> {
            cluster.pass(.milliseconds(2))
            _ = try cluster.post(number, "text \(number)", to: chat, by: anna, at: 0)
        }
        for seq in 2...21 as ClosedRange<UInt64> { try cluster.delete(seq, in: chat, by: anna) }
        let group = ReplicaGroupID(100)
        let leader = try #require(cluster.leader(of: group))
        // A position counts the bytes of such deletion records.
        var record = ByteWriter()
        record.writeVarint(chat.rawValue)
        record.writeVarint(UInt64(21))
        for skipped in [0, 1, 10, 19, 20, 99] {
            let query = ErasureQuery(.messages, of: group, from: record.count * skipped)
            let call = AdminRoutes.erasures(query)
            let page = try ErasurePage.decode(try cluster.ask(call, at: leader).body)
            let numbers = page.erasures.map { erasure -> UInt64? in
                if case .deletedMessage(chat, let seq, _) = erasure { seq.rawValue } else { nil }
            }
            #expect(numbers == Array((2...21).dropFirst(skipped)) && page.next == nil)
        }
        let call = AdminRoutes.erasures(ErasureQuery(.messages, of: group, from: 0))
        #expect(try cluster.ask(call, at: (leader + 1) % 3).status == 409)
    }
}
