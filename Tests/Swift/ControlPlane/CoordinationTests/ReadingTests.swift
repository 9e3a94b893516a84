import Coordination
import Base
import Testing
import ZooKeeperWire

@Suite("Reading and reaping")
struct ReadingTests {
    @Test("a new tree has ZooKeeper's znodes")
    func empty() throws {
        let tree = TestTree()
        #expect(try tree.children("/") == ["zookeeper"])
        #expect(try tree.children("/zookeeper") == ["config", "quota"])
        let root = try tree.stat("/")
        #expect(root.czxid == .zero)
        #expect(root.cversion == -1)
        #expect(root.numChildren == 1)
        #expect(tree.machine.counts.nodes == 4)
        #expect(try tree.machine.descendantsCount(at: "/", for: []) == 3)
    }

    @Test("the empty path is the root, and other invalid paths name no znode")
    func paths() throws {
        let machine = TestTree().machine
        let tree = TestTree()
        #expect(try machine.data(at: "", for: []).stat == machine.stat(at: "/", for: []))
        for path: ZnodePath in ["x", "/no", "//", "/zookeeper/", "/."] {
            #expect(tree.error { _ = try machine.data(at: path, for: []) } == .noNode)
        }
        #expect(tree.error { _ = try machine.stat(at: "/\0", for: []) } == .badArguments)
    }

    @Test("children have the order of their creation, and descendants are counted")
    func children() throws {
        var tree = TestTree(sessions: 1)
        for path: ZnodePath in ["/p", "/p/b", "/p/a", "/p/c", "/p/a/x", "/p/a/x/y"] {
            tree.create(path)
        }
        #expect(try tree.children("/p") == ["b", "a", "c"])
        #expect(try tree.machine.descendantsCount(at: "/p", for: []) == 5)
        tree.delete("/p/b")
        tree.create("/p/b")
        #expect(try tree.children("/p") == ["a", "c", "b"])
        #expect(try tree.restored().children("/p") == ["a", "c", "b"])
        let counts = tree.machine.counts
        #expect(try CoordinationCounts(decoding: tree.machine.answer("")) == counts)
        #expect(try tree.restored().machine.counts == counts)
    }

    @Test("only requests that write to the tree are operations")
    func operations() {
        let set = SetDataRequest(path: "/a", data: "x")
        #expect(CoordinationOperation(.setData(set)) == .one(.setData(set)))
        #expect(CoordinationOperation(.multi([.setData(set)])) == .multi([.setData(set)]))
        #expect(CoordinationOperation(.getACL("/a")) == nil)
        #expect(CoordinationOperation(.closeSession) == nil)
    }

    @Test("a container is reaped after its last child is deleted")
    func containers() throws {
        var tree = TestTree(sessions: 1)
        tree.create("/c", mode: .container)
        let time = WallTime(milliseconds: tree.now)
        #expect(tree.machine.reapCandidates(at: time, maximum: 9) == [])
        tree.create("/c/x")
        #expect(tree.apply(.reap(["/c"])).outcome == .reaped(count: 0))
        tree.delete("/c/x")
        #expect(tree.machine.reapCandidates(at: time, maximum: 9) == ["/c"])
        #expect(tree.machine.reapCandidates(at: time, maximum: 0) == [])
        #expect(
            tree.apply(.reap(["/c", "/c", "/no", "/", "/zookeeper/quota"])).outcome
                == .reaped(count: 1))
        #expect(tree.changes == ["deleted /c"])
    }

    @Test("a znode is reaped after its time to live without a change")
    func timeToLive() {
        var tree = TestTree(sessions: 1)
        tree.write(
            .one(
                .create(
                    CreateRequest(
                        .timeToLive, path: "/t", data: "", mode: .timeToLive,
                        timeToLiveMilliseconds: 100))))
        tree.now += 100
        let reap = CoordinationCommand.reap(["/t"])
        #expect(tree.apply(reap).outcome == .reaped(count: 0))
        tree.set("/t")
        tree.now += 50
        tree.create("/t/x")
        tree.now += 51
        #expect(tree.apply(reap).outcome == .reaped(count: 0))
        tree.delete("/t/x")
        let time = WallTime(milliseconds: tree.now)
        #expect(tree.machine.reapCandidates(at: time, maximum: 9) == ["/t"])
        #expect(tree.apply(reap).outcome == .reaped(count: 1))
        #expect(tree.machine.reapCandidates(at: time, maximum: 9) == [])
    }
}
