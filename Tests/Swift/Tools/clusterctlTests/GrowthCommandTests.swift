import AdminWire
import Base
import clusterctl
import HTTPWire
import Testing

struct GrowthCommandTests {
    private static let rosterRequest = "GET /admin/v1/roster"
    private static let progressRequest = "GET /admin/v1/roster/progress"
    private static let parent = ReplicaGroupID(100)

    private static func row(
        _ node: UInt16, _ state: RosterNode.State = .active, waitsFor: [String] = []
    ) -> RosterNode {
        var row = RosterNode(node: NodeID(node), state: state)
        row.waitsFor = waitsFor
        return row
    }

    private static func roster(
        _ nodes: [RosterNode], groups: [RosterGroup] = []
    ) -> AdminResponder.Reply {
        var roster = RosterStatus(node: NodeID(1), isFenced: false, format: .third)
        (roster.nodes, roster.groups) = (nodes, groups)
        return .init(body: roster.encoded())
    }

    @Test("a node that only the roster names is asked, and one that is gone is not")
    func followsRoster() throws {
        let storage = AdminResponder.Reply(body: StorageStatus(node: NodeID(4)).encoded())
        let other = try TestCluster([["GET /admin/v1/storage": [storage]]])
        var joined = Self.row(4)
        joined.adminAddress = "127.0.0.1:\(other.adminPorts[0])"
        let roster = Self.roster([Self.row(1, .gone), Self.row(2, .gone), joined])
        let cluster = try TestCluster([nil, [Self.rosterRequest: [roster]]], beside: other)
        let (status, _, errors) = cluster.run("storage")
        #expect(status == .good)
        #expect(errors == "")
        #expect(other.responders[0]?.requests.count == 1)
        #expect(cluster.run("storage", "--node", "4").status == .good)
        #expect(cluster.run("storage", "--node", "5").errors.contains("it has: 4"))
    }

    @Test("a removal waits until the node is gone")
    func waitsForRemoval() throws {
        let leaving = Self.row(2, .leaving)
        let cluster = try TestCluster([
            [
                "POST /admin/v1/nodes/2/change": [.init(body: leaving.encoded())],
                Self.progressRequest: [Self.roster([leaving]), Self.roster([Self.row(2, .gone)])],
            ]
        ])
        let (status, output, _) = cluster.run("node", "remove", "n2", "--wait", "30", "--json")
        #expect(status == .good)
        #expect(try RosterNode.decode(Bytes(output)).state == .gone)
    }

    @Test("when the time is up, a split says what is left and exits with 1")
    func saysWhatIsLeft() throws {
        var group = RosterGroup(group: Self.parent, kind: .messages)
        group.waitsFor = ["n3 does not answer"]
        let begun = [ReplicaGroupID(2_000), ReplicaGroupID(2_001)]
        let split = GroupSplit(ended: [Self.parent], begun: begun, outcome: .begun)
        let cluster = try TestCluster([
            [
                "POST /admin/v1/groups/100/split": [.init(body: split.encoded())],
                Self.progressRequest: [Self.roster([], groups: [group])],
            ]
        ])
        let (status, output, errors) = cluster.run(
            "group", "split", "100", "--wait", "0.01", "--json")
        #expect(status == .bad)
        #expect(output == "{\"ended\":[100],\"begun\":[2000,2001],\"outcome\":\"begun\"}\n")
        #expect(errors.hasPrefix("the time is up, and the work goes on:\nn3 does not answer\n{"))
    }

    @Test("a move is done when the new node votes in place of the old one")
    func waitsForMove() throws {
        var group = RosterGroup(group: Self.parent, kind: .messages)
        group.voters = [NodeID(4)]
        let move = ReplicaMove(from: NodeID(1), to: NodeID(4))
        let moved = ReplicaMoved(group: Self.parent, move: move, outcome: .begun)
        let cluster = try TestCluster([
            [
                "POST /admin/v1/groups/100/move": [.init(body: moved.encoded())],
                Self.progressRequest: [Self.roster([], groups: [group])],
            ]
        ])
        let (status, output, _) = cluster.run("group", "move", "g100", "n1", "n4", "--wait", "30")
        #expect(status == .good)
        #expect(output == "n4 votes in g100 in place of n1\n")
    }

    @Test(
        "an order that gives up the safety of zones is carried out with a warning",
        arguments: [
            ("node remove 4", ""),
            ("node remove 1", "without n1, groups will not survive the loss of a host. Until"),
            ("node remove 5", "without n5, groups will not survive the loss of a zone. Until"),
            ("group move 100 3 4", ""),
            ("group move 100 5 4", "after this move, g100 will not survive the loss of a zone"),
            ("set replicas 5", ""),
            ("set replicas 4", "with replicas at 4, groups will not survive the loss of a zone."),
            ("set replicas 2", "with replicas at 2, groups will not survive the loss of a host."),
        ])
    func warnsOfRisk(command: String, warning: String) throws {
        var roster = RosterStatus(node: NodeID(1), isFenced: false, format: .fourth)
        roster.nodes = zip(UInt16(1)..., "aabbc").map { number, zone in
            var row = Self.row(number)
            (row.host, row.zone, row.roles) = ("h\(number)", "\(zone)", [.storage])
            if number % 2 == 1 { row.roles.append(.coordination) }
            return row
        }
        var group = RosterGroup(group: Self.parent, kind: .messages)
        group.assigned = [NodeID(1), NodeID(3), NodeID(5)]
        (roster.groups, roster.replicas) = ([group], 3)
        let moved = ReplicaMoved(
            group: Self.parent, move: ReplicaMove(from: NodeID(3), to: NodeID(4)), outcome: .begun)
        let settings = SettingsStatus(
            node: NodeID(1), isFenced: false, revision: 1, limits: MachineLimits())
        let cluster = try TestCluster([
            [
                Self.rosterRequest: [.init(body: roster.encoded())],
                "POST /admin/v1/nodes/1/change": [.init(body: Self.row(1, .leaving).encoded())],
                "POST /admin/v1/nodes/4/change": [.init(body: Self.row(4, .leaving).encoded())],
                "POST /admin/v1/nodes/5/change": [.init(body: Self.row(5, .leaving).encoded())],
                "POST /admin/v1/groups/100/move": [.init(body: moved.encoded())],
                "POST /admin/v1/settings": [.init(body: settings.encoded())],
            ]
        ])
        let (status, _, errors) = cluster.run(command.split(separator: " ").map(String.init))
        #expect(status == .good)
        #expect(warning.isEmpty ? errors.isEmpty : errors.hasPrefix(warning), "\(errors)")
    }

    @Test("a refusal is final, also for a group without a quorum")
    func stopsAtRefusal() throws {
        let refusal = Scripts.rejection(409, "no_quorum", "g100 has no quorum")
        let cluster = try TestCluster([["POST /admin/v1/nodes/2/change": [refusal]], [:]])
        let (status, _, errors) = cluster.run("node", "remove", "2")
        #expect(status == .bad)
        #expect(errors == "g100 has no quorum (no_quorum)\n")
        #expect(cluster.responders[1]?.requests.isEmpty == true)
    }

    @Test("a wait ends when the move is taken back")
    func moveTakenBack() throws {
        let moved = ReplicaMoved(
            group: Self.parent, move: ReplicaMove(from: NodeID(1), to: NodeID(4)), outcome: .begun)
        let rosters = ([1, 4, 1] as [UInt16]).map { assigned in
            var group = RosterGroup(group: Self.parent, kind: .messages)
            (group.voters, group.assigned) = ([NodeID(1)], [NodeID(assigned)])
            return Self.roster([], groups: [group])
        }
        let cluster = try TestCluster([
            [
                "POST /admin/v1/groups/100/move": [.init(body: moved.encoded())],
                Self.progressRequest: rosters,
            ]
        ])
        let (status, _, errors) = cluster.run("group", "move", "100", "1", "4", "--wait", "30")
        #expect(status == .bad && errors.contains("the move was taken back"))
        #expect(cluster.responders[0]?.requests.count == 4)
    }

    @Test("a cancellation names the voters that stay")
    func cancels() throws {
        let replies = [GroupChanged.Outcome.done, .unchanged].map {
            let answer = MoveCancelled(group: Self.parent, voters: [NodeID(1)], outcome: $0)
            return AdminResponder.Reply(body: answer.encoded())
        }
        let cluster = try TestCluster([["POST /admin/v1/groups/100/cancel": replies]])
        #expect(cluster.run("group", "cancel", "g100").output == "g100 keeps the voters n1\n")
        #expect(cluster.run("group", "cancel", "100").output.hasPrefix("g100 does not move"))
    }

    @Test("the upgrade's table has the version of each registered node")
    func showsVersions() throws {
        let nodes = [
            UpgradeStatus.Node(node: NodeID(1), formats: .first ... .fourth, version: "0.6"),
            UpgradeStatus.Node(node: NodeID(2), formats: nil),
        ]
        let status = UpgradeStatus(node: NodeID(1), isFenced: false, format: .fourth, nodes: nodes)
        let cluster = try TestCluster([["GET /admin/v1/upgrade": [.init(body: status.encoded())]]])
        let rows = cluster.run("upgrade").output.split(separator: "\n").suffix(2)
        #expect(rows == ["n1    formats 1 to 4  0.6", "n2    not registered  -"])
    }

    @Test(
        "an upgrade names the nodes that it goes without",
        arguments: [("begin", "/admin/v1/upgrade/begin"), ("finish", "/admin/v1/upgrade")])
    func upgradesWithout(step: String, path: String) throws {
        let refusal = Scripts.rejection(409, "not_supported", "n3 is not dead, but registered")
        let cluster = try TestCluster([["POST \(path)": [refusal]]])
        #expect(cluster.run("upgrade", step, "--without", "3,").status == .usage)
        let (status, _, errors) = cluster.run("upgrade", step, "--without", "3,n5")
        #expect(status == .bad && errors.contains("n3 is not dead"))
        #expect(cluster.responders[0]?.requests.last?.body == #"{"without":[3,5]}"#)
    }
}
