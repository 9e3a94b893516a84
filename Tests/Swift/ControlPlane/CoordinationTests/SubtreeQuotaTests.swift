import Base
import Coordination
import Testing
import ZooKeeperWire

@Suite("Quotas of subtrees")
struct SubtreeQuotaTests {
    private static let limits: ZnodePath = "/zookeeper/quota/a/zookeeper_limits"
    private static let statistics: ZnodePath = "/zookeeper/quota/a/zookeeper_stats"

    /// Two znodes with five bytes, and what `setquota` writes for them.
    private static func tree(_ text: Bytes) -> TestTree {
        var tree = TestTree(sessions: 2)
        tree.create("/a", "12")
        tree.create("/a/b", "345")
        tree.create("/zookeeper/quota/a")
        tree.create(limits, text)
        tree.create(statistics, "count=0,bytes=0")
        return tree
    }

    private static func usage(_ tree: TestTree) throws -> String? {
        try tree.machine.data(at: statistics, for: []).data?.text
    }

    @Test("the statistics follow every change, and are the same after a restore")
    func counted() throws {
        var tree = Self.tree("count=1,bytes=1")
        #expect(try Self.usage(tree) == "count=2,bytes=5")
        tree.create("/a/b/c", "67890", mode: .ephemeral, session: 2)
        tree.create("/ab", "beside")
        #expect(try Self.usage(tree.restored()) == "count=3,bytes=10")
        #expect(try tree.stat(Self.statistics).dataLength == 16)
        tree.close(2)
        tree.set("/a", nil)
        #expect(try Self.usage(tree) == "count=2,bytes=3")
    }

    @Test("hard limits refuse growth until they are raised or deleted")
    func hard() throws {
        var tree = try Self.tree("count=-1,bytes=-1=;byteHardLimit=6;countHardLimit=3").restored()
        #expect(tree.create("/a/b/c", "67") == .refused(.quotaExceeded))
        #expect(tree.create("/a/b/c", "6") == .created("/a/b/c"))
        #expect(tree.create("/a/d") == .refused(.quotaExceeded))
        #expect(tree.set("/a", "123") == .refused(.quotaExceeded))
        tree.set(Self.limits, "countHardLimit=4;byteHardLimit=0")
        tree.set("/a", "1")
        tree.create("/a/d")
        #expect(try Self.usage(tree) == "count=4,bytes=5")
        tree.delete(Self.limits)
        #expect(tree.create("/a/e") == .created("/a/e"))
    }

    @Test("a multi that fails leaves quota and statistics as they were")
    func undone() throws {
        var tree = Self.tree("countHardLimit=2")
        let paths: [ZnodePath] = ["/a/b", "/a", Self.limits, "/missing"]
        tree.multi(paths.map { .delete(DeleteRequest(path: $0)) })
        #expect(try Self.usage(tree) == "count=2,bytes=5")
        #expect(tree.create("/a/c") == .refused(.quotaExceeded))
    }

    @Test("no quota refuses writes of format 1, or the cluster's own znodes")
    func exempt() {
        var tree = Self.tree("countHardLimit=2")
        tree.create("/rookery", as: [.cluster])
        tree.create("/zookeeper/quota/rookery")
        tree.create("/zookeeper/quota/rookery/zookeeper_limits", "countHardLimit=0")
        #expect(tree.create("/rookery/x", as: [.cluster]) == .created("/rookery/x"))
        tree.obeysQuotas = false
        #expect(tree.create("/a/c") == .created("/a/c"))
    }

    @Test(
        "malformed limits limit nothing",
        arguments: ["", "=;,", "countHardLimit=", "countHardLimit=99999999999999999999"])
    func malformed(text: String) {
        var tree = Self.tree(Bytes(text))
        #expect(tree.create("/a/c") == .created("/a/c"))
    }
}
