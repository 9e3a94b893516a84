import AdminWire
import Base
import clusterctl
import HTTPWire
import Testing

/// The commands that change a group's configuration or leader.
struct GroupCommandTests {
    private static let path = "POST /admin/v1/groups/100/change"

    private func done(
        _ action: GroupChange.Action, _ outcome: GroupChanged.Outcome = .done
    ) -> AdminResponder.Reply {
        .init(
            body: GroupChanged(
                group: Scripts.messages, change: GroupChange(action, NodeID(2)), outcome: outcome
            ).encoded())
    }

    @Test(
        "each change prints its result",
        arguments: [
            (.transfer, .done, "n2 leads g100\n"),
            (.transfer, .unchanged, "n2 leads g100 already\n"),
            (.addLearner, .done, "n2 is a learner of g100\n"),
            (.promote, .done, "n2 is a voter of g100\n"),
            (
                .promote, .begun,
                "n2 is a voter of g100: in progress; \"clusterctl group list\" shows when it is done\n"
            ),
            (.demote, .done, "n2 is no voter of g100\n"),
            (.remove, .done, "n2 has no replica of g100\n"),
        ] as [(GroupChange.Action, GroupChanged.Outcome, String)])
    func printsResult(
        _ action: GroupChange.Action, _ outcome: GroupChanged.Outcome, _ expected: String
    ) throws {
        let cluster = try TestCluster([[Self.path: [done(action, outcome)]]])
        let (status, output, errors) = cluster.run("group", action.rawValue, "g100", "n2")
        #expect(status == .good)
        #expect(output == expected)
        #expect(errors.isEmpty)
        let request = try #require(cluster.responders.first??.requests.first)
        #expect(request.bearerToken == cluster.token)
        #expect(
            try GroupChange.decode(request.body) == GroupChange(action, NodeID(2)))
    }

    @Test("a change is sent to the leader that a follower names")
    func followsLeader() throws {
        let cluster = try TestCluster([
            [Self.path: [Scripts.notLeader(3)]], [Self.path: [Scripts.notLeader(nil)]],
            [Self.path: [done(.promote)]],
        ])
        #expect(cluster.run("group", "promote", "100", "2").status == .good)
        #expect(cluster.responders[1]?.requests.isEmpty == true)
        #expect(cluster.run("group", "promote", "100", "2", "--node", "1").status == .good)
    }

    @Test("a named leader that is down or no longer leads is skipped")
    func skipsLeader() throws {
        let down = try TestCluster([
            [Self.path: [Scripts.notLeader(2)]], nil, [Self.path: [done(.demote)]],
        ])
        #expect(down.run("group", "demote", "100", "2").status == .good)
        let circle = try TestCluster([
            [Self.path: [Scripts.notLeader(2)]], [Self.path: [Scripts.notLeader(1)]],
        ])
        let (status, output, errors) = circle.run("group", "demote", "100", "2")
        #expect(status == .bad)
        #expect(output.isEmpty)
        #expect(errors == "another node leads (not_leader)\n")
    }

    @Test("a rejection is printed with its reason, and no other node is tried")
    func rejected() throws {
        let reason = "n2 lags by 1,200 entries: it can be promoted once it has caught up"
        let cluster = try TestCluster([
            [Self.path: [Scripts.rejection(409, "lagging", reason)]],
            [Self.path: [done(.promote)]],
        ])
        let (status, output, errors) = cluster.run("group", "promote", "100", "2")
        #expect(status == .bad)
        #expect(output.isEmpty)
        #expect(errors == reason + " (lagging)\n")
        #expect(cluster.responders[1]?.requests.isEmpty == true)
    }

    @Test("a change exits with 3 if no node answers, and with 2 if an argument is invalid")
    func unreachable() throws {
        let cluster = try TestCluster([nil, nil])
        #expect(cluster.run("group", "remove", "100", "2").status == .unreachable)
        let words = [["group", "remove", "x", "2"], ["group", "remove", "100", "-"]]
        for line in words {
            #expect(cluster.run(line[0], line[1], line[2], line[3]).status == .usage)
        }
        #expect(cluster.run("group", "remove", "100").status == .usage)
    }

    @Test("a change with --json prints the node's answer")
    func json() throws {
        let cluster = try TestCluster([[Self.path: [done(.remove)]]])
        let output = cluster.run("group", "remove", "100", "2", "--json").output
        #expect(try GroupChanged.decode(Bytes(output)).outcome == .done)
    }

    @Test("removing a voter can be told to accept fewer replicas")
    func fewerReplicas() throws {
        let cluster = try TestCluster([[Self.path: [done(.remove)]]])
        #expect(cluster.run("group", "remove", "100", "2", "--fewer-replicas").status == .good)
        let request = try #require(cluster.responders.first??.requests.first)
        #expect(try GroupChange.decode(request.body).allowsFewerReplicas)
    }

    /// Two of three nodes answer. n1 has lost its replica and has a new one, n3 has the newest log.
    private func lost() throws -> TestCluster {
        func groups(on node: UInt16, last: UInt64, replica: UInt64) -> Scripts.Script {
            var status = Scripts.replica(Scripts.messages, on: node, leader: nil)
            status.last = LogIndex(last)
            status.lastTerm = Term(2)
            status.replica = ReplicaID(replica)
            if replica != UInt64(node) + 70 { status.members = [] }
            return ["GET /admin/v1/groups": [.init(body: GroupStatus.encodeList([status]))]]
        }
        var third = groups(on: 3, last: 12, replica: 73)
        third[Self.path] = [done(.recover)]
        return try TestCluster([groups(on: 1, last: 0, replica: 99), nil, third])
    }

    @Test("group recover says what may be missing and changes nothing without --accept-loss")
    func recoverAsks() throws {
        let cluster = try lost()
        let (status, output, errors) = cluster.run("group", "recover", "g100")
        #expect(status == .bad)
        #expect(
            output
                == "g100 would go on from n3, whose log ends at index 12; known to be committed"
                + " up to index 9; lost is what only n1, n2 had after that\n")
        #expect(errors.hasPrefix("n2 does not answer, and a recovery removes its replicas"))
        #expect(errors.hasSuffix("\nnothing was changed: repeat it with --accept-loss to go on\n"))
        // One request for the groups, and one for the format.
        #expect(cluster.responders[2]?.requests.count == 2)
    }

    @Test("group recover goes on from the newest log, and names the nodes that lost theirs")
    func recovers() throws {
        let cluster = try lost()
        let (status, output, _) = cluster.run("group", "recover", "100", "--accept-loss")
        #expect(status == .good)
        #expect(output.hasPrefix("g100 goes on from n3"))
        let changes = cluster.responders[2]?.requests.filter { $0.method == .post }
        let request = try #require(changes?.last)
        let change = try GroupChange.decode(request.body)
        #expect(change.action == .recover)
        #expect(change.node == NodeID(3))
        #expect(change.nodesWithout == [NodeID(1)])
    }

    @Test("group recover names a newer log that --from would give up")
    func recoverFromOlderLog() throws {
        func groups(on node: UInt16) -> Scripts.Script {
            var status = Scripts.replica(Scripts.messages, on: node, leader: nil)
            (status.last, status.replica) = (
                LogIndex(UInt64(node) + 9), ReplicaID(UInt64(node) + 70)
            )
            return ["GET /admin/v1/groups": [.init(body: GroupStatus.encodeList([status]))]]
        }
        let cluster = try TestCluster([groups(on: 1), nil, groups(on: 3)])
        let output = cluster.run("group", "recover", "g100", "--from", "1").output
        #expect(output.contains("what only n2, n3 had after that\n  n3 has a newer log"))
    }

    /// n1 is halted at index 12, and its log ends at `last`. That of n3 ends at 20, and n2 is down.
    private func lagging(at last: UInt64) throws -> TestCluster {
        func groups(on node: UInt16, last: UInt64) -> Scripts.Script {
            var status = Scripts.replica(Scripts.messages, on: node, leader: nil)
            (status.last, status.haltedAt) = (LogIndex(last), LogIndex(12))
            return ["GET /admin/v1/groups": [.init(body: GroupStatus.encodeList([status]))]]
        }
        return try TestCluster([groups(on: 1, last: last), nil, groups(on: 3, last: 20)])
    }

    @Test("group recover counts the entries that a halted replica lacks", arguments: [10, 11, 13])
    func recoverFromLaggingHalted(last: Int) throws {
        let cluster = try lagging(at: UInt64(last))
        let output = cluster.run("group", "recover", "g100", "--from", "1").output
        #expect(output.contains("lost are the entries \(min(last + 1, 12)) to 20,"))
        #expect(output.contains("and what only n2 had after that"))
    }

    @Test("group recover needs a group or --all, and refuses a group with a leader")
    func recoverRefuses() throws {
        let cluster = try TestCluster([Scripts.answering(1)])
        #expect(cluster.run("group", "recover").status == .usage)
        #expect(cluster.run("group", "recover", "100", "--all").status == .usage)
        let (status, _, errors) = cluster.run("group", "recover", "100", "--accept-loss")
        #expect(status == .bad)
        #expect(errors == "n1 leads g100: nothing to recover\n")
    }

    @Test(
        "group recover takes one source for one group",
        arguments: [
            ["100", "--empty", "--backup", "b"], ["--all", "--empty"], ["100", "--on", "1"],
            ["100", "--empty", "--from", "1"], ["100", "--backup", ""],
        ])
    func recoverHasOneSource(words: [String]) throws {
        let cluster = try TestCluster([Scripts.answering(1)])
        #expect(cluster.run(["group", "recover"] + words).status == .usage)
    }

    @Test("group list shows each replica with its id, role and lag")
    func lists() throws {
        var leading = Scripts.replica(Scripts.messages, on: 1, leader: 1)
        leading.isJoint = true
        leading.members[1].standing = .outgoing
        leading.members[2].standing = .incoming
        leading.members[2].match = LogIndex(4)
        leading.members[0].match = nil
        leading.members.append(
            GroupMember(
                node: NodeID(4), replica: ReplicaID(9), standing: .learner, match: LogIndex(1)))
        let cluster = try TestCluster([
            ["GET /admin/v1/groups": [.init(body: GroupStatus.encodeList([leading]))]]
        ])
        let (status, output, _) = cluster.run("group", "list")
        #expect(status == .good)
        #expect(
            output == """
                GROUP  KIND        NODE  ROLE      LEADS  MATCH INDEX  LAG  REPLICA ID
                g1     membership  -     -         -                -    -  -
                g100   messages    n1    voter     yes              -    -  y71
                g100   messages    n2    outgoing  -                9    0  y72
                g100   messages    n3    incoming  -                4    5  y73
                g100   messages    n4    learner   -                1    8  y9

                g100 is joint: old and new voters must both agree

                """)
    }

    @Test("status shows joint configurations, learners, and initial voters that are missing")
    func statusRemarks() throws {
        var joint = Scripts.replica(Scripts.messages, on: 1, leader: 1)
        joint.isJoint = true
        joint.members[2].standing = .incoming
        joint.members.append(
            GroupMember(node: NodeID(4), replica: ReplicaID(9), standing: .learner))
        var waiting = Scripts.replica(Scripts.membership, on: 1, leader: nil)
        waiting.members = []
        waiting.waitsFor = [NodeID(2), NodeID(3)]
        let report = StatusReport(
            cluster: "test", node: Scripts.node(1), groups: [waiting, joint])
        let cluster = try TestCluster([["GET /admin/v1/status": [.init(body: report.encoded())]]])
        let (status, output, _) = cluster.run("status")
        #expect(status == .bad)
        #expect(
            output.contains("n1 n2 -> n1 n2 n3  n4        n1        0    -                  -\n"))
        #expect(output.contains("\ng1 waits for first contact with n2, n3\n"))
        #expect(output.contains("\ng100 is joint: old and new voters must both agree\n"))
    }
}
