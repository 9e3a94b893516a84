import Base
import Membership
import MessageWire
import Messages
import NodeReplicas
import Placement
import Raft
import Replication
import Settings
import Testing

@Suite("The replicas of a node")
struct ReplicaSetTests {
    private static let group = ReplicaGroupID(100)
    private static let requester = Requester(node: NodeID(1), request: RequestID(1))

    /// A node with the only replica of one message group.
    private struct Scene {
        var replicas = ReplicaSet(snapshotBytesPerSecondMaximum: 0)
        var now = Instant(nanoseconds: 0)
        var results: [RequestResult] = []

        init() throws {
            let member = RaftMember(node: NodeID(1), replica: ReplicaID(5))
            replicas.add(
                try ReplicaInstance<MessageMachine>(
                    identity: RaftIdentity(group: group, member: member),
                    initialVoters: [NodeID(1)], limits: MachineLimits(),
                    recovery: ReplicaRecovery(raft: .empty, snapshotBody: nil),
                    settings: ReplicaSettings(), random: SeededRandom(seed: 1), at: now))
        }

        /// Carries out directives at once, as a disk without delay.
        mutating func settle() {
            while replicas.hasDirectives {
                let (directives, batches) = (replicas.takeDirectives(), replicas.takeBatches())
                #expect(batches.last?.end == directives.count)
                #expect(batches.allSatisfy { $0.group == group })
                for directive in directives {
                    switch directive {
                    case .awaitDurability(let awaited):
                        replicas.handle(.recordsPersisted(awaited), in: group, at: now)
                    case .reply(_, let result): results.append(result)
                    case .record, .send, .wantPiece, .sendPiece, .sendPieceResult, .encode, .save,
                        .restore, .release, .read, .lookUp, .flushHistory, .keepRuns, .awaitRuns,
                        .observe, .observeSnapshotFailure, .observeUnknownRules,
                        .observeCorrectedTime, .ended, .makeSuccessor:
                        break
                    }
                }
                replicas.reuse(directives, batches)
            }
        }

        mutating func elect() {
            for _ in 0..<100 where !replicas.isLeader(of: group) {
                now = max(now, replicas.nextDeadline ?? now)
                replicas.handle(.timeAdvanced, in: group, at: now)
                settle()
            }
        }

        mutating func propose() {
            replicas.propose(MessageCommand.mark([]).encoded(), for: requester, in: group)
            let clock = WallTime(milliseconds: 1_700_000_000_000)
            replicas.handle(
                .turnEnded(
                    clock: GroupClock(time: clock, majority: clock), deferral: .milliseconds(25)),
                in: group, at: now)
        }
    }

    @Test("a group with one voter elects it, and answers what that proposes")
    func serves() throws {
        var scene = try Scene()
        scene.elect()
        #expect(scene.replicas.isLeader(of: Self.group))
        scene.propose()
        scene.settle()
        #expect(scene.results == [.done(MessageReply.refused(.notFound).encoded())])
    }

    @Test("a turn visits a replica only if it has requests or is due, and once a second")
    func visitsOnlyBusy() throws {
        var scene = try Scene()
        scene.elect()
        #expect(scene.replicas.ledGroups == [Self.group])
        let deadline = try #require(scene.replicas.nextDeadline)
        let due = [scene.now, scene.now, deadline].map { scene.replicas.takeDueGroups(at: $0) }
        #expect(due == [[Self.group], [], [Self.group]])
        #expect(scene.replicas.queuedGroups.isEmpty)
        scene.replicas.propose(
            MessageCommand.mark([]).encoded(), for: Self.requester, in: Self.group)
        #expect(scene.replicas.queuedGroups == [Self.group])
        scene.propose()
        #expect(scene.replicas.queuedGroups.isEmpty)
        _ = scene.replicas.remove(Self.group)
        #expect(scene.replicas.ledGroups.isEmpty && scene.replicas.nextDeadline == nil)
    }

    @Test("when a replica is removed, the requests that wait for it are in doubt")
    func removes() throws {
        var scene = try Scene()
        scene.elect()
        scene.propose()
        let results = scene.replicas.remove(Self.group).results
        #expect(results.map(\.1) == [.unknown])
        #expect(!scene.replicas.hasReplica(of: Self.group))
        #expect(scene.replicas.wasRemoved(Self.group))
    }

    /// A new replica of a membership group is empty, so it knows of no block. If the node trusted
    /// it, a sender would learn that a recipient who hides from them is offline.
    @Test("a replica that is no voter yet leaves all recipients unchecked")
    func newReplicaKnowsNoBlocks() throws {
        var replicas = ReplicaSet(snapshotBytesPerSecondMaximum: 0)
        let member = RaftMember(node: NodeID(4), replica: ReplicaID(5))
        replicas.add(
            try ReplicaInstance<MembershipMachine>(
                identity: RaftIdentity(group: GroupNumbers.membership, member: member),
                initialVoters: [], limits: MachineLimits(),
                recovery: ReplicaRecovery(raft: .empty, snapshotBody: nil),
                settings: ReplicaSettings(), random: SeededRandom(seed: 1),
                at: Instant(nanoseconds: 0)))
        var recipients = [UserID(2)]
        let unchecked = replicas.removeBlockers(
            of: UserID(1), in: ChatID(1), from: &recipients, .firstAccounts)
        #expect(unchecked == [UserID(2)])
    }
}
