import Base
import ChatWire
import ClusterNode
import HistoryStorage
import Settings
import Testing

@Suite("A node's maintenance")
struct MaintenanceTests {
    /// The shell begins another measurement each second after a failed one, and none while one
    /// hangs. It reports no space in either case.
    @Test(arguments: [false, true])
    func `orders a due purge although the disk is no longer measured`(hangs: Bool) throws {
        var cluster = try Cluster(1, shards: 1) { $0.history.purgeDelay = .seconds(4) }
        cluster.tell(0, .diskMeasured(DiskSpace(freeBytes: 1 << 39, totalBytes: 1 << 40)))
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        let sent = try cluster.post(1, "a secret", to: chat, by: anna, at: 0)
        try cluster.delete(sent.seq.rawValue, in: chat, by: anna)

        for second in 0..<15 {
            if second == 0 || !hangs { cluster.tell(0, .diskProgressed(.measurementBegan)) }
            cluster.pass(.seconds(1))
            if second == 2 { #expect(!cluster.files(with: "a secret").isEmpty) }
        }
        #expect(cluster.stalls(on: 0) == (hangs ? [.measuring] : []))
        #expect(cluster.files(with: "a secret") == [])
        #expect(cluster.nodes[0].observations.contains(.history(.purged)))
    }

    /// A disk that has refused a removal reports no later token until the file is gone.
    @Test func `reports a purge only when the disk has confirmed its removals`() throws {
        var cluster = try Cluster(1, shards: 1) { $0.history.purgeDelay = .seconds(4) }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        let sent = try cluster.post(1, "a secret", to: chat, by: anna, at: 0)
        try cluster.delete(sent.seq.rawValue, in: chat, by: anna)

        var isRunRemoved = false
        for _ in 0..<30 where !isRunRemoved {
            let runs = cluster.nodes[0].files.keys.compactMap(RunName.init)
            cluster.resume(.writing, on: 0)
            cluster.hang(.writing, on: 0)
            cluster.pass(.seconds(1))
            isRunRemoved = runs.contains { cluster.nodes[0].files[$0.file] == nil }
        }
        try #require(isRunRemoved)
        cluster.pass(.seconds(2))
        #expect(!cluster.nodes[0].observations.contains(.history(.purged)))
        cluster.resume(.writing, on: 0)
        cluster.settle()
        #expect(cluster.nodes[0].observations.contains(.history(.purged)))
    }
}
