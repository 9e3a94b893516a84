import ChatWire
import ClusterNode
import HTTPWire
import Peering
import Placement
import Replication
import TestSupport
import Testing
import Base

@Suite("Peers")
struct PeerTests {
    @Test(
        "malformed messages are reported and dropped", .needsOptimizer,
        arguments: [
            PeerSection.Kind.consensus, .request, .reply, .subscribe, .delivery, .connectedUsers,
            .snapshot, .snapshotResult, .replicaCreated, .leads,
        ])
    func malformed(_ kind: PeerSection.Kind) throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        var random = SeededRandom(seed: UInt64(kind.rawValue))
        let group = GroupNumbers.messages(of: ShardID(0))
        for _ in 0..<40 {
            let count = random.below(60)
            let body = Bytes((0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) })
            cluster.forge(PeerSection(kind: kind, group: group, body: body), from: 0, to: 1)
            cluster.settle()
        }
        let isReported = cluster.nodes[1].observations.contains {
            if case .nonsense(NodeID(1), _) = $0 { true } else { false }
        }
        #expect(isReported)
        let isLost = cluster.nodes[1].observations.contains {
            if case .peering(.lost) = $0 { true } else { false }
        }
        #expect(!isLost)
        let anna = try cluster.register("anna", at: 1)
        #expect(anna.user.rawValue > 0)
        #expect(cluster.nodes.allSatisfy { $0.halt == nil })
    }

    @Test(
        "a decision for a message group, or a request with a proposal's number, is rejected",
        arguments: [
            (RoutedRequest.Kind.decision, GroupNumbers.messages(of: ShardID(0)), RequestID(1)),
            (.decision, GroupNumbers.membership, RequestID(1 << 63)),
            (.command, GroupNumbers.messages(of: ShardID(0)), RequestID(1 << 63)),
            (.query, GroupNumbers.membership, RequestID(1 << 63)),
        ])
    func invalidRequest(kind: RoutedRequest.Kind, group: ReplicaGroupID, number: RequestID) throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let leader = try #require(cluster.leader(of: group))
        let request = RoutedRequest(
            request: number, group: group, stream: .max, kind: kind, payload: Bytes())
        let section = PeerSection(kind: .request, group: group, body: request.encoded())
        cluster.forge(section, from: try cluster.follower(of: group), to: leader)
        cluster.settle()
        let isReported = cluster.nodes[leader].observations.contains {
            if case .nonsense(_, let what) = $0 { what.contains("\(number) for") } else { false }
        }
        #expect(isReported)
    }

    @Test("an answer that cannot be decoded is logged, and is no timeout")
    func undecodableAnswer() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let chat = try cluster.createDirect(anna, ben, at: 0)
        let group = cluster.group(of: chat)
        let node = try cluster.follower(of: group)
        let draft = cluster.draft(1, "hello")

        cluster.foreignAnswer = Bytes([0xFE, 0xFE])
        let response = try cluster.call(.postMessage(chat), draft, by: anna, at: node)
        #expect(try ErrorReport(decoding: response.body).code == .internal)
        let isLogged = cluster.nodes[node].observations.contains {
            if case .answerUndecodable(group, _) = $0 { true } else { false }
        }
        #expect(isLogged)

        // The leader has stored the message, so the client's retry must not add it again.
        cluster.foreignAnswer = nil
        let receipt: SendReceipt = try cluster.get(.postMessage(chat), draft, by: anna, at: node)
        #expect(receipt.isDuplicate)
        #expect(try cluster.texts(of: chat, by: ben, at: node) == ["hello"])
    }

    @Test(
        "messages for a group that this node lacks are dropped",
        arguments: [ReplicaGroupID(0), ReplicaGroupID(99), ReplicaGroupID(.max)])
    func unknownGroup(_ group: ReplicaGroupID) throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        var random = SeededRandom(seed: 3)
        for kind: PeerSection.Kind in [.consensus, .request, .subscribe, .delivery, .snapshot] {
            for _ in 0..<200 {
                let body = Bytes(
                    (0..<random.below(40)).map { _ in UInt8(truncatingIfNeeded: random.next() % 3) }
                )
                cluster.forge(PeerSection(kind: kind, group: group, body: body), from: 0, to: 1)
            }
            cluster.settle()
        }
        #expect(cluster.nodes.allSatisfy { $0.halt == nil })
        _ = try cluster.register("anna", at: 1)
    }
}
