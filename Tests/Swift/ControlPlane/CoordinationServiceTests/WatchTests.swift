import Coordination
import CoordinationService
import Settings
import Testing
import Base
import ZooKeeperWire

@Suite("Watches")
struct WatchTests {
    /// The events that a client receives after it has set `watches` and `changes` have been made.
    struct Scenario: Sendable, CustomTestStringConvertible {
        let name: String
        var before: [ZnodePath] = []
        let watches: [ZooKeeperRequest]
        let changes: [ZooKeeperRequest]
        let events: [String]
        var testDescription: String { name }
    }

    static func create(_ path: ZnodePath) -> ZooKeeperRequest {
        .create(CreateRequest(path: path, data: nil, mode: .persistent))
    }
    static func delete(_ path: ZnodePath) -> ZooKeeperRequest { .delete(DeleteRequest(path: path)) }
    static func set(_ path: ZnodePath) -> ZooKeeperRequest {
        .setData(SetDataRequest(path: path, data: "1"))
    }
    static func data(_ path: ZnodePath) -> ZooKeeperRequest {
        .getData(ReadRequest(path: path, setsWatch: true))
    }
    static func exists(_ path: ZnodePath) -> ZooKeeperRequest {
        .exists(ReadRequest(path: path, setsWatch: true))
    }
    static func children(_ path: ZnodePath) -> ZooKeeperRequest {
        .getChildren(ReadRequest(path: path, setsWatch: true))
    }
    static func persistent(_ path: ZnodePath) -> ZooKeeperRequest {
        .addWatch(AddWatchRequest(path: path, mode: .persistent))
    }
    static func recursive(_ path: ZnodePath) -> ZooKeeperRequest {
        .addWatch(AddWatchRequest(path: path, mode: .persistentRecursive))
    }

    static let scenarios: [Scenario] = [
        Scenario(
            name: "a watch by exists fires when the znode is created",
            watches: [exists("/a")], changes: [create("/a"), set("/a")],
            events: ["nodeCreated /a"]),
        Scenario(
            name: "a one-shot watch fires once", before: ["/a"], watches: [data("/a")],
            changes: [set("/a"), set("/a")], events: ["nodeDataChanged /a"]),
        Scenario(
            name: "a watch set twice fires once", before: ["/a"],
            watches: [data("/a"), data("/a"), exists("/a")], changes: [set("/a"), set("/a")],
            events: ["nodeDataChanged /a"]),
        Scenario(
            name: "a deletion sends one event to a watcher of data and children",
            before: ["/a"], watches: [data("/a"), children("/a")], changes: [delete("/a")],
            events: ["nodeDeleted /a"]),
        Scenario(
            name: "the event of a znode comes before that of its parent", before: ["/a", "/a/b"],
            watches: [children("/a"), exists("/a/b")], changes: [delete("/a/b")],
            events: ["nodeDeleted /a/b", "nodeChildrenChanged /a"]),
        Scenario(
            name: "a child's data does not fire the parent's watch", before: ["/a", "/a/b"],
            watches: [children("/a")], changes: [set("/a/b")], events: []),
        Scenario(
            name: "a new ACL fires no watch", before: ["/a"],
            watches: [data("/a"), persistent("/a")],
            changes: [.setACL(SetACLRequest(path: "/a", access: AccessEntry.openToAll))],
            events: []),
        Scenario(
            name: "a persistent watch stays, on the znode and its children",
            watches: [persistent("/a")],
            changes: [
                create("/a"), create("/a/b"), set("/a/b"), delete("/a/b"), set("/a"), delete("/a"),
                create("/a"),
            ],
            events: [
                "nodeCreated /a", "nodeChildrenChanged /a", "nodeChildrenChanged /a",
                "nodeDataChanged /a", "nodeDeleted /a", "nodeCreated /a",
            ]),
        Scenario(
            name: "a recursive watch covers descendants and sends no child events",
            watches: [recursive("/a")],
            changes: [
                create("/a"), create("/a/b"), create("/a/b/c"), set("/a/b/c"), delete("/a/b/c"),
                create("/ab"),
            ],
            events: [
                "nodeCreated /a", "nodeCreated /a/b", "nodeCreated /a/b/c",
                "nodeDataChanged /a/b/c",
                "nodeDeleted /a/b/c",
            ]),
        Scenario(
            name: "a recursive watch on the root covers everything",
            watches: [recursive("/")], changes: [create("/a"), create("/a/b")],
            events: ["nodeCreated /a", "nodeCreated /a/b"]),
        Scenario(
            name: "several kinds of watches cause one event", before: ["/a"],
            watches: [data("/a"), persistent("/a"), recursive("/a"), recursive("/")],
            changes: [set("/a")], events: ["nodeDataChanged /a"]),
        Scenario(
            name: "a multi sends its events in order, and one-shot watches fire once",
            before: ["/a"], watches: [data("/a"), children("/")],
            changes: [
                .multi([
                    .setData(SetDataRequest(path: "/a", data: "1")),
                    .setData(SetDataRequest(path: "/a", data: "2")),
                    .create(CreateRequest(path: "/b", data: nil, mode: .persistent)),
                    .create(CreateRequest(path: "/c", data: nil, mode: .persistent)),
                ])
            ],
            events: ["nodeDataChanged /a", "nodeChildrenChanged /"]),
        Scenario(
            name: "a removed watch does not fire", before: ["/a"],
            watches: [
                data("/a"), children("/a"), persistent("/a"),
                .removeWatches(WatchSelectionRequest(path: "/a", selection: .any)),
            ],
            changes: [set("/a"), create("/a/b")], events: []),
        Scenario(
            name: "removing the children's watch leaves the data's", before: ["/a"],
            watches: [
                data("/a"), children("/a"),
                .removeWatches(WatchSelectionRequest(path: "/a", selection: .children)),
            ],
            changes: [create("/a/b"), set("/a")], events: ["nodeDataChanged /a"]),
        Scenario(
            name: "the empty path watches the root", watches: [children("")],
            changes: [create("/a")],
            events: ["nodeChildrenChanged /"]),
    ]

    @Test("watches fire as ZooKeeper's do", arguments: scenarios)
    func scenario(_ scenario: Scenario) throws {
        var ensemble = Ensemble(nodes: 2)
        let writer = ensemble.connect(to: 0)
        let watcher = ensemble.connect(to: 1)
        for path in scenario.before { _ = try ensemble.create(path, from: writer) }
        for request in scenario.watches { _ = try ensemble.call(request, from: watcher) }
        for change in scenario.changes {
            #expect(try ensemble.call(change, from: writer)?.error == nil)
        }
        #expect(try ensemble.received(watcher) == scenario.events)
    }

    @Test("events of a client's own changes come before the reply", arguments: scenarios)
    func ownChanges(_ scenario: Scenario) throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        for path in scenario.before { _ = try ensemble.create(path, from: client) }
        for request in scenario.watches { _ = try ensemble.call(request, from: client) }
        var events: [String] = []
        for change in scenario.changes {
            ensemble.send(change, from: client)
            let received = try ensemble.received(client)
            #expect(received.last == "ok")
            events += received.dropLast()
        }
        #expect(events == scenario.events)
    }

    @Test("an event comes before a read that shows the change, in one turn")
    func beforeRead() throws {
        var ensemble = Ensemble(nodes: 2)
        let writer = ensemble.connect(to: 0)
        let watcher = ensemble.connect(to: 1)
        _ = try ensemble.create("/a", from: writer)
        _ = try ensemble.call(Self.data("/a"), from: watcher)
        ensemble.send(Self.set("/a"), from: writer)
        ensemble.commit(from: 0)
        ensemble.send(.getData(ReadRequest(path: "/a")), from: watcher)
        #expect(try ensemble.received(watcher) == ["nodeDataChanged /a", "ok"])
    }

    @Test("events have the zxid of the change")
    func zxids() throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        _ = try ensemble.call(Self.exists("/a"), from: client)
        ensemble.send(Self.create("/a"), from: client)
        ensemble.settle()
        let received = try ensemble.clients[client].take()
        guard case .event(_, let zxid) = received[0] else {
            Issue.record("no event")
            return
        }
        #expect(zxid == received[1].answer?.header.zxid)
    }

    @Test("watches end with their connection, and can be set on the next one")
    func reconnected() throws {
        var ensemble = Ensemble(nodes: 2)
        let writer = ensemble.connect(to: 0)
        let first = ensemble.connect(to: 1)
        for path: ZnodePath in ["/data", "/kept", "/gone", "/child", "/same", "/here"] {
            _ = try ensemble.create(path, from: writer)
        }
        let seen = try #require(
            try ensemble.call(Self.data("/data"), from: first)?.header.zxid)
        ensemble.cut(first)
        for change in [
            Self.set("/data"), Self.delete("/gone"), Self.create("/child/x"), Self.create("/new"),
        ] { _ = try ensemble.call(change, from: writer) }
        let second = ensemble.reconnect(first, to: 0, lastZxidSeen: seen)
        ensemble.send(
            .setWatches2(
                SetWatchesRequest(
                    relativeZxid: seen, data: ["/data", "/kept", "/gone"],
                    exist: ["/new", "/later"], child: ["/child", "/same", "/gone"],
                    persistent: ["/p"], persistentRecursive: ["/r"])),
            from: second)
        #expect(
            try ensemble.received(second) == [
                "nodeDataChanged /data", "nodeDeleted /gone", "nodeCreated /new",
                "nodeChildrenChanged /child", "nodeDeleted /gone", "ok",
            ])
        for change in [
            Self.set("/kept"), Self.set("/data"), Self.create("/later"), Self.create("/same/x"),
            Self.create("/p"), Self.create("/r"), Self.create("/r/s"),
        ] { _ = try ensemble.call(change, from: writer) }
        #expect(
            try ensemble.received(second) == [
                "nodeDataChanged /kept", "nodeCreated /later", "nodeChildrenChanged /same",
                "nodeCreated /p", "nodeCreated /r", "nodeCreated /r/s",
            ])
    }

    @Test("removing or checking a missing watch fails", arguments: WatchSelection.allCases)
    func noWatcher(selection: WatchSelection) throws {
        var ensemble = Ensemble()
        let client = ensemble.connect()
        let request = WatchSelectionRequest(path: "/a", selection: selection)
        #expect(try ensemble.call(.checkWatches(request), from: client)?.error == .noWatcher)
        #expect(try ensemble.call(.removeWatches(request), from: client)?.error == .noWatcher)
        _ = try ensemble.call(Self.persistent("/a"), from: client)
        let finds = selection == .any || selection == .persistent
        #expect((try ensemble.call(.checkWatches(request), from: client)?.error == nil) == finds)
    }

    @Test("watches send no events of znodes that their owner may not read")
    func hidden() throws {
        var ensemble = Ensemble()
        let owner = ensemble.connect()
        let other = ensemble.connect()
        _ = try ensemble.call(Self.recursive("/"), from: other)
        _ = try ensemble.call(
            .auth(AuthenticationRequest(scheme: "digest", credentials: "bob:pw")), from: owner)
        let mine = [
            AccessEntry(permissions: .all, identity: AccessIdentity(scheme: "auth", id: ""))
        ]
        _ = try ensemble.call(
            .create(CreateRequest(path: "/secret", data: nil, access: mine, mode: .persistent)),
            from: owner)
        _ = try ensemble.call(Self.set("/secret"), from: owner)
        _ = try ensemble.call(Self.delete("/secret"), from: owner)
        _ = try ensemble.create("/open", from: owner)
        #expect(try ensemble.received(other) == ["nodeCreated /open"])
    }

    @Test("a restored watch tells nothing of a znode until its owner may read it")
    func hiddenWhenRestored() throws {
        var ensemble = Ensemble()
        let owner = ensemble.connect()
        let other = ensemble.connect()
        let logIn = ZooKeeperRequest.auth(
            AuthenticationRequest(scheme: "digest", credentials: "bob:pw"))
        _ = try ensemble.call(logIn, from: owner)
        let mine = [
            AccessEntry(permissions: .all, identity: AccessIdentity(scheme: "auth", id: ""))
        ]
        _ = try ensemble.call(
            .create(CreateRequest(path: "/secret", data: nil, access: mine, mode: .persistent)),
            from: owner)
        let restoring = ZooKeeperRequest.setWatches(
            SetWatchesRequest(
                relativeZxid: .zero, data: ["/secret"], exist: ["/secret"], child: ["/secret"]))
        for client in [owner, other] { ensemble.send(restoring, from: client) }
        #expect(
            try ensemble.received(owner).suffix(4) == [
                "nodeDataChanged /secret", "nodeCreated /secret", "nodeChildrenChanged /secret",
                "ok",
            ])
        #expect(try ensemble.received(other) == ["ok"])
        _ = try ensemble.call(logIn, from: other)
        _ = try ensemble.call(Self.set("/secret"), from: owner)
        #expect(try ensemble.received(other) == ["nodeDataChanged /secret"])
    }

    @Test("a hundred watchers get the same event")
    func many() throws {
        var settings = CoordinationServiceSettings()
        settings.connectionsPerHostMaximum = 0
        var ensemble = Ensemble(settings: settings)
        let writer = ensemble.connect()
        _ = try ensemble.create("/a", from: writer)
        let watchers = (0..<100).map { _ in ensemble.connect() }
        for watcher in watchers { _ = try ensemble.call(Self.data("/a"), from: watcher) }
        ensemble.cut(watchers[50])
        _ = try ensemble.call(Self.set("/a"), from: writer)
        for watcher in watchers where watcher != watchers[50] {
            #expect(try ensemble.received(watcher) == ["nodeDataChanged /a"])
        }
    }

    @Test("a restored snapshot closes connections, so that clients set their watches again")
    func restored() throws {
        var ensemble = Ensemble(nodes: 2)
        let watcher = ensemble.connect(to: 1)
        let fresh = ensemble.dial(1)
        _ = try ensemble.call(Self.exists("/a"), from: watcher)
        let moment = ensemble.moment
        ensemble.on(1) { node, directives in
            node.service.restored(
                through: LogIndex(50), machine: node.machine, at: moment, into: &directives)
        }
        #expect(ensemble.clients[watcher].isClosed)
        #expect(!ensemble.clients[fresh].isClosed)
    }

    @Test("many watches of a closed connection go in later turns, and fire for nobody meanwhile")
    func leftWatches() throws {
        var ensemble = Ensemble()
        let watcher = ensemble.connect()
        for number in 0..<1_500 {
            ensemble.send(Self.exists(ZnodePath(Bytes("/\(number)"))), from: watcher)
            if number.isMultiple(of: 50) { ensemble.settle() }
        }
        ensemble.settle()
        #expect(ensemble.ask("mntr").contains("zk_watch_count\t1500\n"))
        ensemble.cut(watcher)
        let next = ensemble.connect()
        for number in 0..<1_500 where number.isMultiple(of: 100) {
            _ = try ensemble.create(ZnodePath(Bytes("/\(number)")), from: next)
        }
        #expect(try ensemble.received(next) == [])
        ensemble.advance(by: .seconds(2))
        #expect(ensemble.ask("mntr").contains("zk_watch_count\t0\n"))
    }
}
