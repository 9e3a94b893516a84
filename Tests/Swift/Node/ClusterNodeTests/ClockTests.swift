import AdminWire
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import TestSupport
import Testing
import Base

@Suite("A node whose clock is wrong")
struct ClockTests {
    private static let hour: Int64 = 3_600_000

    /// How far the times of messages are ahead while `leader` leads their group.
    private func error(
        _ offset: Int64, ofLeader isLeaderWrong: Bool, votersCount: Int = 3
    ) throws -> ClosedRange<Int64> {
        var cluster = try Cluster(3, replicas: votersCount)
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        let leader = try #require(cluster.leader(of: cluster.group(of: chat)))
        let wrong = isLeaderWrong ? leader : (leader + 1) % 3
        cluster.nodes[wrong].wallOffset = offset
        // All nodes learn the clocks of all others.
        cluster.pass(.seconds(1))
        var errors: [Int64] = []
        for number in 1...5 {
            let client = 3 - leader - (leader + 1) % 3
            let receipt = try cluster.post(
                UInt64(number), "\(number)", to: chat, by: anna, at: client)
            errors.append(
                receipt.time.milliseconds - Cluster.wallStart - cluster.now / 1_000_000)
            cluster.pass(.milliseconds(200))
        }
        return (errors.min() ?? 0)...(errors.max() ?? 0)
    }

    @Test("moves a group's log time at most a second ahead")
    func boundsLogTime() throws {
        let errors = try error(Self.hour, ofLeader: true)
        #expect(errors.upperBound <= 1_000)
        // The bound limits it, not another clock.
        #expect(errors.lowerBound >= 900)
    }

    /// An only voter whose clock is wrong would give messages that time, although it knows the
    /// clocks of the other nodes.
    @Test("is outvoted by other nodes in a small group", .needsOptimizer, arguments: [1, 2])
    func smallGroup(votersCount: Int) throws {
        for offset in [Self.hour, -Self.hour] {
            let errors = try error(offset, ofLeader: true, votersCount: votersCount)
            #expect(errors.upperBound <= 1_000)
            #expect(errors.lowerBound >= -400)
        }
    }

    @Test("sets log time back as an only voter that hears the others again", .needsOptimizer)
    func onlyVoterReturns() throws {
        var cluster = try Cluster(3, shards: 1, replicas: 1)
        let anna = try cluster.register("anna")
        // Within one chat, times never decrease.
        let first = try cluster.createDirect(anna, cluster.register("bert"), at: 0)
        let second = try cluster.createDirect(anna, cluster.register("cleo"), at: 0)
        func error(ofMessage number: UInt64, in chat: ChatID) throws -> Int64 {
            let receipt = try cluster.post(number, "\(number)", to: chat, by: anna, at: 0)
            return receipt.time.milliseconds - Cluster.wallStart - cluster.now / 1_000_000
        }
        let ahead: Int64 = 120_000
        cluster.nodes[0].wallOffset = ahead
        cluster.cutOff(0)
        cluster.pass(.seconds(12))
        #expect(abs(try error(ofMessage: 1, in: first) - ahead) <= 400)
        cluster.nodes[0].isCutOff = false
        cluster.pass(.seconds(5))
        #expect(abs(try error(ofMessage: 2, in: second)) <= 1_000)
    }

    /// Such a leader offers its groups to the other voters. If none of them takes a group, the
    /// leader must still change its voters, or moves and removals of nodes would never end.
    @Test("moves a group that no other voter takes from it")
    func changesVoters() throws {
        var cluster = try Cluster(3, shards: 1, replicas: 1)
        let isLed = cluster.waitForLeaders()
        try #require(isLed)
        cluster.nodes[0].wallOffset = Self.hour
        cluster.pass(.seconds(3))
        let group = GroupNumbers.messages(of: ShardID(0))
        let move = AdminRoutes.moveReplica(group, ReplicaMove(from: NodeID(1), to: NodeID(2)))
        try #require(try cluster.ask(move, at: 0).status == 200)
        cluster.pass(.seconds(8))
        #expect(try cluster.voters(of: group) == [2])
    }

    @Test("does not change the log time of a group that it does not lead", .needsOptimizer)
    func followerClock() throws {
        for offset in [Self.hour, -Self.hour] {
            let errors = try error(offset, ofLeader: false)
            #expect(errors.upperBound <= 0)
            #expect(errors.lowerBound >= -300)
        }
    }

    @Test("does not move a group's log time back while most clocks are right")
    func keepsLogTime() throws {
        var cluster = try Cluster()
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        let first = try cluster.post(1, "one", to: chat, by: anna, at: 0)
        let leader = try #require(cluster.leader(of: cluster.group(of: chat)))
        cluster.nodes[leader].wallOffset = -Self.hour
        cluster.pass(.seconds(1))
        var receipt = try cluster.post(2, "two", to: chat, by: anna, at: (leader + 1) % 3)
        #expect(receipt.time >= first.time)
        cluster.kill(leader)
        receipt = try cluster.post(3, "three", to: chat, by: anna, at: (leader + 1) % 3)
        #expect(receipt.time >= first.time)
    }

    @Test("tells clients the time on which the nodes agree", .needsOptimizer)
    func tellsAgreedTime() throws {
        for offset in [Self.hour, -Self.hour] {
            var cluster = try Cluster()
            let isLed = cluster.waitForLeaders()
            #expect(isLed)
            cluster.nodes[1].wallOffset = offset
            cluster.pass(.seconds(3))
            for node in 0..<3 {
                let told = cluster.nodes[node].instance?.clientTime(at: cluster.moment(node))
                let right = Cluster.wallStart + cluster.now / 1_000_000
                #expect(abs((told?.milliseconds ?? 0) - right) <= 100, "n\(node + 1)")
            }
        }
    }

    @Test("tells clients the right time as soon as the clocks are set right")
    func followsAtOnce() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        func error(of node: Int) -> Int64 {
            let told = cluster.nodes[node].instance?.clientTime(at: cluster.moment(node))
            return (told?.milliseconds ?? 0) - Cluster.wallStart - cluster.now / 1_000_000
        }
        for node in 1...2 { cluster.nodes[node].wallOffset = Self.hour }
        cluster.pass(.seconds(2))
        #expect(abs(error(of: 0) - Self.hour) <= 100)
        for node in 1...2 { cluster.nodes[node].wallOffset = 0 }
        cluster.pass(.milliseconds(300))
        for node in 0..<3 { #expect(abs(error(of: node)) <= 100, "n\(node + 1)") }
    }

    @Test("reports a clock that is far off")
    func reportsClock() throws {
        var cluster = try Cluster()
        cluster.nodes[1].wallOffset = 6_000
        cluster.pass(.seconds(2))
        for node in 0..<3 {
            let isSaid = cluster.nodes[node].observations.contains {
                if case .clockOff = $0 { true } else { false }
            }
            #expect(isSaid == (node == 1), "node \(node)")
        }
    }
}
