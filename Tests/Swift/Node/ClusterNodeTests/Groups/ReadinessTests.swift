import AdminWire
import Base
import ClusterNode
import HTTPWire
import Raft
import Settings
import TestSupport
import Testing

@Suite("The probe for whole replicas")
struct ReadinessTests {
    private static let group = ReplicaGroupID(100)

    /// What one group looks like to n1, whose present replica has the number 1.
    struct Scenario: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let isMet: Bool
        var duty = ReplicaDuty(of: NodeID(1), assigned: [], written: [])

        /// - Parameter voters: assigned, written and in step, unless `change` says otherwise.
        init(
            _ name: String, _ isMet: Bool, voters: [UInt16] = [1, 2, 3],
            _ change: (inout ReplicaDuty) -> Void = { _ in }
        ) {
            (testDescription, self.isMet) = (name, isMet)
            let nodes = voters.map { NodeID($0) }
            (duty.assigned, duty.written) = (nodes, nodes)
            duty.members = nodes.map {
                GroupMember(node: $0, replica: ReplicaID(1), standing: .voter, isInStep: true)
            }
            duty.wholeReplica = voters.contains(1) ? ReplicaID(1) : nil
            change(&duty)
        }
    }

    private static let others: [UInt16] = [2, 3, 4]
    static let scenarios = [
        Scenario("a voter in step passes", true),
        Scenario("it does not wait for another voter", true) { $0.members?[2].isInStep = false },
        Scenario("a voter that is behind waits", false) { $0.members?[0].isInStep = false },
        Scenario("a voter without its history waits", false) { $0.wholeReplica = nil },
        Scenario("a voter without a leader waits", false) { $0.members = nil },
        Scenario("a learner waits", false) { $0.members?[0].standing = .learner },
        Scenario("a joint change must end", false) { $0.members?[1].standing = .outgoing },
        Scenario("the lost disk's vote does not count", false) { $0.wholeReplica = ReplicaID(2) },
        Scenario("that vote must also be gone if the group moves away", false) {
            ($0.assigned, $0.wholeReplica) = (others.map { NodeID($0) }, nil)
        },
        Scenario("a group that has not begun keeps its voters waiting", false) {
            ($0.written, $0.members, $0.wholeReplica) = ([], nil, nil)
        },
        Scenario("a group of others may have no leader", true, voters: others) { $0.members = nil },
        Scenario("a new node passes beside a complete group", true, voters: others) {
            $0.mayBeSubstitute = true
        },
        Scenario("a new node waits beside a silent voter", false, voters: others) {
            $0.mayBeSubstitute = true
            $0.members?[0].isInStep = false
        },
        Scenario("a move for balance holds nothing up", true, voters: others) {
            $0.assigned[0] = NodeID(1)
        },
        Scenario("a voter that the group lacks waits", false, voters: [2, 3]) {
            $0.assigned.append(NodeID(1))
        },
    ]

    @Test(arguments: scenarios)
    func duty(_ scenario: Scenario) { #expect(scenario.duty.isMet == scenario.isMet) }

    private func restart(_ cluster: inout Cluster, _ node: Int) throws {
        cluster.kill(node)
        try cluster.start(node)
    }

    @Test("a fenced node shows as starting only until it has served")
    func fencedAgain() throws {
        func status(_ cluster: inout Cluster) throws -> NodeStatus {
            try StatusReport.decode(try cluster.ask(AdminRoutes.status(), at: 0).body).node
        }
        var cluster = try Cluster(3, shards: 1)
        #expect(try cluster.probe(0) == .ready)
        #expect(try status(&cluster).shownState == "ready")
        for node in 1...2 { cluster.kill(node) }
        cluster.pass(.seconds(6))
        #expect(try status(&cluster).shownState == "fenced")
        #expect(try status(&cluster).state == .starting)
        #expect(try cluster.probe(0, seconds: 1) == .starting)
        try restart(&cluster, 0)
        cluster.pass(.seconds(6))
        #expect(try status(&cluster).shownState == "starting")
    }

    @Test("an empty disk passes only with its last group, and then for good", .needsOptimizer)
    func emptyDisk() throws {
        var cluster = try Cluster(3, shards: 1)
        #expect(try cluster.probe(2) == .ready)
        cluster.nodes[2].files = SortedMap()
        cluster.withheldGroups[2] = Self.group
        try restart(&cluster, 2)
        #expect(try cluster.probe(2, seconds: 8) == .catchingUp)
        #expect(try cluster.ask(AdminRoutes.readiness(), at: 2).status == 200)
        cluster.withheldGroups = [:]
        #expect(try cluster.probe(2) == .ready)
        let voter = try cluster.configuration(of: Self.group).voters.last
        #expect(voter?.replica == cluster.replica(of: Self.group, at: 2))
        cluster.heldGroups = [Self.group]
        cluster.pass(.seconds(3))
        #expect(try cluster.probe(2, seconds: 1) == .ready)
    }

    @Test("a majority that starts again passes without the others", .needsOptimizer)
    func startsAgain() throws {
        var cluster = try Cluster(3, shards: 1)
        #expect(try cluster.probe(0) == .ready)
        cluster.kill(2)
        cluster.heldGroups = [Self.group]
        for node in 0..<2 { try restart(&cluster, node) }
        #expect(try cluster.probe(0, seconds: 12) == .catchingUp)
        cluster.heldGroups = []
        for node in 0..<2 { #expect(try cluster.probe(node) == .ready) }
    }

    @Test("a node without groups waits for a dead voter only if it began empty", .needsOptimizer)
    func substitute() throws {
        var cluster = try Cluster(4, shards: 1, replicas: 3) {
            $0.controller.balanceDelay = .seconds(3_600)
        }
        #expect(try cluster.probe(3) == .ready)
        cluster.kill(2)
        try restart(&cluster, 3)
        #expect(try cluster.probe(3) == .ready)
        cluster.nodes[3].files = SortedMap()
        try restart(&cluster, 3)
        #expect(try cluster.probe(3, seconds: 8) == .catchingUp)
        try cluster.start(2)
        #expect(try cluster.probe(3) == .ready)
    }
}

extension Cluster {
    /// Probes for whole replicas once a second until the node passes. Returns the last answer.
    mutating func probe(_ node: Int, seconds: Int = 20) throws -> Readiness.Status {
        let call = AdminRoutes.readiness(ReadinessQuery(wholeReplicas: true))
        var status = Readiness.Status.starting
        for _ in 0..<seconds where status != .ready {
            pass(.seconds(1))
            let response = try ask(call, at: node, token: nil)
            status = try Readiness.decode(response.body).status
            #expect(response.status == (status == .ready ? 200 : 503))
        }
        return status
    }
}
