import Base
import Coordination
import Testing
import ZooKeeperWire

@Suite("The size of the tree")
struct QuotaTests {
    private static func tree(bytes: Int = .max, znodes: Int = .max) -> TestTree {
        var limits = MachineLimits()
        limits.treeBytesMaximum = bytes
        limits.znodesMaximum = znodes
        var tree = TestTree(sessions: 1)
        tree.rules = MachineRules(limits: limits)
        return tree
    }

    private static let big = Bytes([UInt8](repeating: 1, count: 1_000))

    @Test("has a limit of bytes for paths, data and ACLs")
    func bytes() {
        var tree = Self.tree(bytes: 4_000)
        for path: ZnodePath in ["/a", "/b", "/c"] {
            #expect(tree.create(path, Self.big) == .created(path))
        }
        #expect(tree.create("/d", Self.big) == .refused(.treeIsFull))
        #expect(tree.create("/d", "") == .created("/d"))
        #expect(tree.set("/d", Self.big) == .refused(.treeIsFull))
        let access = [AccessEntry.of("digest", Bytes(Self.big.array + Array(":x".utf8)))]
        #expect(tree.setACL("/d", access) == .refused(.treeIsFull))
        #expect(
            tree.multi([.create(CreateRequest(path: "/e", data: Self.big, mode: .persistent))])
                == .multi([.failed(.treeIsFull)]))
        #expect(!tree.exists("/e"))
    }

    @Test("has a limit of znodes")
    func znodes() {
        // Four znodes always exist.
        var tree = Self.tree(znodes: 6)
        #expect(tree.create("/a") == .created("/a"))
        #expect(tree.create("/b") == .created("/b"))
        #expect(tree.create("/c") == .refused(.treeIsFull))
        #expect(tree.delete("/a") == .deleted)
        #expect(tree.create("/c") == .created("/c"))
    }

    @Test("above the limit, data can be read, replaced by less, and deleted")
    func shrinks() throws {
        var tree = Self.tree()
        _ = tree.create("/a", Self.big)
        _ = tree.create("/b", Self.big)
        tree.rules = Self.tree(bytes: 500).rules
        #expect(try tree.machine.data(at: "/a", for: []).data == Self.big)
        #expect(tree.create("/c") == .refused(.treeIsFull))
        guard case .dataSet = tree.set("/a", Self.big) else {
            Issue.record("data of the same size was refused")
            return
        }
        #expect(tree.delete("/a") == .deleted)
        #expect(tree.delete("/b") == .deleted)
        #expect(tree.create("/c") == .created("/c"))
    }

    @Test("never stops the cluster's own znodes")
    func ownZnodes() {
        var tree = Self.tree(bytes: 0, znodes: 0)
        #expect(tree.create("/a") == .refused(.treeIsFull))
        #expect(tree.create("/rookery", Self.big, as: [.cluster]) == .created("/rookery"))
        #expect(tree.create("/rookery/x", Self.big, as: [.cluster]) == .created("/rookery/x"))
    }

    @Test("is the same after a restore, and after all is deleted")
    func restored() throws {
        var tree = Self.tree()
        let access = [AccessEntry.of("digest", "bob:x"), AccessEntry.of("ip", "10.0.0.0/8")]
        _ = tree.create("/a", Self.big, access: access)
        _ = tree.create("/a/b", "x", access: access)
        _ = tree.multi([
            .create(CreateRequest(path: "/c", data: Self.big, mode: .persistent)),
            .delete(DeleteRequest(path: "/missing")),
        ])
        // How many more bytes fit shows the size.
        func room(_ tree: TestTree) -> Int {
            var low = 0
            var high = 10_000
            while low < high {
                let middle = (low + high + 1) / 2
                var copy = tree
                copy.rules = Self.tree(bytes: 10_000).rules
                let data = Bytes([UInt8](repeating: 0, count: middle))
                if copy.create("/n", data) == .created("/n") {
                    low = middle
                } else {
                    high = middle - 1
                }
            }
            return low
        }
        #expect(try room(tree) == room(tree.restored()))
        _ = tree.setACL("/a", AccessEntry.openToAll, as: [AccessIdentity.superuser])
        #expect(try room(tree) == room(tree.restored()))
        _ = tree.delete("/a/b", as: [AccessIdentity.superuser])
        _ = tree.delete("/a", as: [AccessIdentity.superuser])
        #expect(room(tree) == room(Self.tree()))
    }

    @Test("one entry reaps no more paths than fit")
    func reapedPaths() {
        var tree = Self.tree()
        let name = Bytes([UInt8](repeating: UInt8(ascii: "n"), count: 300_000))
        for number in 0..<10 {
            let path = ZnodePath(Bytes(Array("/\(number)".utf8) + name.array))
            let create = CreateRequest(
                .timeToLive, path: path, data: nil, mode: .timeToLive, timeToLiveMilliseconds: 1)
            _ = tree.write(.one(.create(create)))
        }
        let later = WallTime(milliseconds: tree.now + 1_000)
        #expect(tree.machine.reapCandidates(at: later, maximum: 1_000).count == 4)
    }

    @Test("an ACL counts with all identities that it stands for")
    func accessBytes() {
        let identities = (0..<10).map { AccessIdentity(scheme: "digest", id: Bytes("user\($0):x")) }
        let all = AccessEntry.of("auth", "")
        let create = MultiOperation.create(
            CreateRequest(path: "/a", data: nil, access: [all, all], mode: .persistent))
        let one = CoordinationOperation.one(create).accessBytes(for: identities)
        #expect(one == 2 * 10 * (12 + 6 + 7))
        #expect(
            CoordinationOperation.multi([create, create]).accessBytes(for: identities) == 2 * one)
        #expect(CoordinationOperation.one(create).accessBytes(for: []) == 0)
    }
}
