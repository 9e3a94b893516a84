import Coordination
import Base
import Testing
import ZooKeeperWire

@Suite("Creating znodes")
struct CreationTests {
    struct Refusal: CustomTestStringConvertible, Sendable {
        let sentence: String
        let request: CreateRequest
        let error: ZooKeeperError
        var testDescription: String { sentence }

        init(
            _ sentence: String, _ error: ZooKeeperError, _ path: ZnodePath,
            variant: CreateRequest.Variant = .create, flags: Int32 = 0, timeToLive: Int64 = 0,
            access: [AccessEntry] = AccessEntry.openToAll
        ) {
            self.sentence = sentence
            self.error = error
            request = CreateRequest(
                variant, path: path, data: "", access: access, flags: flags,
                timeToLiveMilliseconds: timeToLive)
        }
    }

    static let refusals = [
        Refusal("unknown flags", .badArguments, "/x", flags: 7),
        Refusal("negative flags", .badArguments, "/x", flags: -1),
        Refusal("a time to live by op 1", .badArguments, "/x", flags: 5),
        Refusal("a time to live by op 15", .badArguments, "/x", variant: .create2, flags: 6),
        Refusal("a time to live by op 19", .badArguments, "/x", variant: .container, flags: 5),
        Refusal("op 19 without its flag", .badArguments, "/x", variant: .container),
        Refusal(
            "op 21 without its flag, the frame that crashed ZooKeeper 3.8.0", .badArguments, "/x",
            variant: .timeToLive, flags: 0, timeToLive: -1),
        Refusal("no time to live", .badArguments, "/x", variant: .timeToLive, flags: 5),
        Refusal(
            "too long a time to live", .badArguments, "/x", variant: .timeToLive, flags: 5,
            timeToLive: 0x100_0000_0000),
        Refusal("flags are checked first", .badArguments, "/no/x", flags: 9),
        Refusal("no slash", .badArguments, "x"),
        Refusal("an empty path", .badArguments, ""),
        Refusal("a zero byte, before the missing parent", .badArguments, "/no/a\0b"),
        Refusal("no leading slash is a missing parent", .noNode, "a/b"),
        Refusal("an empty ACL, before the missing parent", .invalidACL, "/no/x", access: []),
        Refusal("an unknown scheme", .invalidACL, "/x", access: [.of("x509", "CN=a")]),
        Refusal("a world that is not anyone", .invalidACL, "/x", access: [.of("world", "all")]),
        Refusal("a digest without a colon", .invalidACL, "/x", access: [.of("digest", "bob")]),
        Refusal("a digest with two colons", .invalidACL, "/x", access: [.of("digest", "a:b:c")]),
        Refusal("no address", .invalidACL, "/x", access: [.of("ip", "1.2.3")]),
        Refusal("too many bits", .invalidACL, "/x", access: [.of("ip", "1.2.3.4/33")]),
        Refusal("auth without a proved identity", .invalidACL, "/x", access: [.of("auth", "")]),
        Refusal("super is not allowed in ACLs", .invalidACL, "/x", access: [.of("super", "a:b")]),
        Refusal(
            "the cluster's scheme in a client's ACL", .invalidACL, "/x",
            access: [.of("rookery", "")]),
        Refusal("a missing parent", .noNode, "/no/x"),
        Refusal("a double slash is a missing parent", .noNode, "/p//b"),
        Refusal("a double slash at the root", .badArguments, "//b"),
        Refusal("a slash at the end", .badArguments, "/p/"),
        Refusal("a dot", .badArguments, "/p/."),
        Refusal("two dots", .badArguments, "/p/.."),
        Refusal("a control character", .badArguments, "/p/\u{1}"),
        Refusal("a forbidden character", .badArguments, "/p/\u{F8FF}"),
        Refusal("the root", .nodeExists, "/"),
        Refusal("an existing znode", .nodeExists, "/p"),
        Refusal("a child of an ephemeral znode", .noChildrenForEphemerals, "/e/x"),
        Refusal("under a parent that forbids it", .noAuth, "/closed/x"),
        Refusal("permission is checked before the path", .noAuth, "/closed/."),
        Refusal("the cluster's own path", .noAuth, "/rookery"),
    ]

    static func tree() -> TestTree {
        var tree = TestTree(sessions: 2)
        tree.create("/p")
        tree.create("/e", mode: .ephemeral)
        tree.create("/closed", access: [.of("world", "anyone", [.read, .write, .delete])])
        return tree
    }

    @Test("an invalid create is refused and changes only the last zxid", arguments: refusals)
    func refused(row: Refusal) throws {
        var tree = Self.tree()
        var other = tree
        let before = other.apply(.continueClosing)
        let digest = other.machine.digest
        #expect(tree.write(.one(.create(row.request))) == .refused(row.error))
        #expect(tree.machine.digest == digest)
        #expect(tree.replies.map(\.zxid) == [before.zxid])
        #expect(tree.changes.isEmpty)
        let multi = tree.multi([.create(row.request)])
        #expect(multi == .multi([.failed(row.error)]))
    }

    @Test("unusual but valid names are accepted", arguments: ["/..a", "/.a", "/a.", "/é"])
    func accepted(path: String) {
        var tree = Self.tree()
        let path = ZnodePath(Bytes(path))
        #expect(tree.create(path) == .created(path))
        #expect(tree.changes == ["created \(path)"])
    }

    @Test("sequential names count all children ever created")
    func sequence() throws {
        var tree = Self.tree()
        tree.create("/s")
        #expect(tree.create("/s/a-", mode: .persistentSequential) == .created("/s/a-0000000000"))
        #expect(tree.create("/s/b-", mode: .ephemeralSequential) == .created("/s/b-0000000001"))
        tree.create("/s/plain")
        #expect(tree.create("/s/", mode: .persistentSequential) == .created("/s/0000000003"))
        // Deletions do not lower the counter, and failures do not raise it.
        tree.delete("/s/0000000003")
        #expect(
            tree.create("/s/", mode: .persistentSequential, access: []) == .refused(.invalidACL))
        #expect(tree.create("/s/.", mode: .persistentSequential) == .created("/s/.0000000004"))
        #expect(try tree.stat("/s").cversion == 6)
        #expect(try tree.stat("/s").numChildren == 4)
        #expect(tree.create("/", mode: .persistentSequential) == .created("/0000000004"))
    }

    @Test("a multi continues the numbering, and uses no numbers if it fails")
    func sequenceInMulti() throws {
        var tree = Self.tree()
        let numbered = MultiOperation.create(
            CreateRequest(path: "/p/", data: nil, mode: .persistentSequential))
        let wrong = MultiOperation.check(CheckRequest(path: "/no"))
        #expect(
            tree.multi([numbered, numbered, wrong])
                == .multi([.rolledBack, .rolledBack, .failed(.noNode)]))
        #expect(
            tree.multi([numbered, numbered])
                == .multi([.created("/p/0000000000"), .created("/p/0000000001")]))
    }

    @Test("only ephemeral znodes show an owner in their stat")
    func kinds() throws {
        var tree = TestTree(sessions: 2)
        tree.now = 77
        tree.create("/e", "data", mode: .ephemeral, session: 2)
        let ephemeral = ZnodeStat(
            czxid: Zxid(3), mzxid: Zxid(3), ctime: WallTime(milliseconds: 77),
            mtime: WallTime(milliseconds: 77), ephemeralOwner: CoordinationSessionID(2),
            dataLength: 4, pzxid: Zxid(3))
        #expect(try tree.stat("/e") == ephemeral)
        let container = CreateRequest(.container, path: "/c", data: nil, mode: .container)
        guard case .createdWithStat("/c", let stat) = tree.write(.one(.create(container))) else {
            Issue.record("no container")
            return
        }
        #expect(stat.ephemeralOwner == .none)
        #expect(stat.dataLength == 0)
        #expect(try tree.machine.data(at: "/c", for: []).data == nil)
        let living = CreateRequest(
            .timeToLive, path: "/t", data: "", mode: .timeToLiveSequential,
            timeToLiveMilliseconds: 5)
        guard case .createdWithStat("/t0000000002", let stat) = tree.write(.one(.create(living)))
        else {
            Issue.record("no znode with a time to live")
            return
        }
        #expect(stat.ephemeralOwner == .none)
        #expect(try tree.machine.data(at: "/t0000000002", for: []).data == "")
        // Both may have children.
        #expect(tree.create("/c/x") == .created("/c/x"))
        #expect(tree.create("/t0000000002/x") == .created("/t0000000002/x"))
    }

    @Test("the cluster creates znodes without a session, but no ephemeral ones")
    func withoutSession() {
        var tree = TestTree()
        #expect(
            tree.create("/rookery", session: 0, as: [.cluster]) == .created("/rookery"))
        #expect(
            tree.create("/e", mode: .ephemeral, session: 0)
                == .refused(.ephemeralOnLocalSession))
    }
}
