import Base
import Raft
import Replication
import Settings
import Testing

@Suite("A read at a follower")
struct LocalReadTests {
    private var cluster: ReplicaCluster

    init() throws {
        var cluster = try ReplicaCluster(3) { $0.raft.commitNoticeDelay = .milliseconds(25) }
        let rules = MachineRules(
            version: MachineRules.newestVersion(in: .third), revision: 1, shardsCount: 4,
            limits: MachineLimits())
        for index in 0..<3 { cluster.tell(index, .rulesWanted(rules)) }
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.endTurn(0)
        cluster.pass(.milliseconds(100))
        self.cluster = cluster
    }

    private mutating func askLeader() throws -> ReadIndex {
        let requester = Requester(node: NodeID(2), request: RequestID(1_000))
        cluster.members[0].replica.askReadIndex(for: requester, confirmedBy: nil)
        cluster.endTurn(0)
        cluster.settle()
        let replies = cluster.takeReplies(0)
        var answer = Bytes()
        if case .done(let bytes)? = replies[requester]?.first { answer = bytes }
        return try ReadIndex(decoding: answer)
    }

    /// The answer of the first follower; nil if it leaves the read to the leader.
    private mutating func serve(at read: ReadIndex) -> Bytes? {
        cluster.tell(1, .receivedReadIndex(read))
        guard case .now(let answer)? = cluster.members[1].replica.serve("count", at: read) else {
            return nil
        }
        return answer
    }

    @Test mutating func getsTheLeadersTermIndexAndTime() throws {
        cluster.members[0].clock = WallTime(milliseconds: 5_000)
        let read = try askLeader()
        let leader = cluster.members[0].replica
        let expected = ReadIndex(
            leader: ReplicaCluster.member(0), term: leader.term, index: leader.applied,
            time: WallTime(milliseconds: 5_000))
        #expect(read == expected)
        let answer = serve(at: read)
        #expect(answer == Bytes("1 lines"))
    }

    @Test mutating func commitsTheEntryAtTheReadIndex() throws {
        cluster.carryOut(["b"], at: 0)
        let leader = cluster.members[0].replica
        let read = ReadIndex(
            leader: ReplicaCluster.member(0), term: leader.term, index: leader.applied,
            time: WallTime(milliseconds: 1_000))
        #expect(cluster.texts(1) == ["a"])
        let answer = serve(at: read)
        #expect(answer == Bytes("2 lines"))
    }

    @Test mutating func isNotServedWithoutThatEntry() throws {
        cluster.members[1].isCutOff = true
        cluster.carryOut(["b"], at: 0)
        let read = try askLeader()
        let answer = serve(at: read)
        #expect(answer == nil)
    }

    @Test(arguments: [true, false])
    mutating func isNotServedForAnotherLeaderOrTerm(isOtherLeader: Bool) throws {
        let read = try askLeader()
        let other = ReadIndex(
            leader: isOtherLeader ? ReplicaCluster.member(2) : read.leader,
            term: isOtherLeader ? read.term : Term(read.term.rawValue + 1), index: read.index,
            time: read.time)
        let answer = serve(at: other)
        #expect(answer == nil)
    }

    @Test mutating func isNotServedByASupersededReplica() throws {
        let read = try askLeader()
        cluster.tell(1, .groupRecovered(in: read.term.era.next(on: NodeID(3))))
        let answer = serve(at: read)
        #expect(answer == nil)
    }

    @Test mutating func isNotServedAfterASplit() throws {
        let read = try askLeader()
        let parent = GroupShare(ReplicaCluster.group, partitions: .allPartitions)
        let halves = [
            GroupShare(ReplicaGroupID(100_000), partitions: 0..<512),
            GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024),
        ]
        let clock = GroupClock(time: cluster.members[0].clock, majority: nil)
        cluster.tell(0, .endWanted(parent, successors: halves, clock: clock))
        cluster.pass(.milliseconds(100))
        let hasEnded = cluster.members[1].replica.end != nil
        let answer = serve(at: read)
        #expect(hasEnded && answer == nil)
    }

    @Test func sharesOnlyAQuestionThatHasNotLeft() {
        var reads = LocalReads<String>()
        reads.add("a", in: ReplicaGroupID(100))
        reads.add("b", in: ReplicaGroupID(101))
        reads.add("c", in: ReplicaGroupID(100))
        var questions = reads.takeQuestions()
        reads.add("d", in: ReplicaGroupID(100))
        questions += reads.takeQuestions()
        var served: [[String]] = []
        for question in questions { served.append(reads.takeReads(of: question.id)) }
        #expect(served == [["a", "c"], ["b"], ["d"]])
    }
}
