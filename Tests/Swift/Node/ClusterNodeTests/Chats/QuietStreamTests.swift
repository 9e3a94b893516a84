import AdminWire
import Base
import ChatTypes
import ChatWire
import Peering
import Settings
import Testing

@Suite("The streams to a node without a replica")
struct QuietStreamTests {
    /// The fourth node has no replica of the message group.
    private static let outside = 3

    private var cluster: Cluster
    private let anna: Person
    private let chat: ChatID
    private let group: ReplicaGroupID
    private var phone: Phone

    init() throws {
        var cluster = try Cluster(4, shards: 1, replicas: 3) {
            $0.delivery.recentEffectsMaximum = 8
        }
        anna = try cluster.register("anna")
        chat = try cluster.createGroup(anna, [], at: 0)
        group = cluster.group(of: chat)
        phone = try Phone(anna, at: Self.outside, in: &cluster)
        cluster.pass(.seconds(2))
        self.cluster = cluster
        try #require(self.cluster.replica(of: group, at: Self.outside) == nil)
    }

    /// Pauses the leader without closing its connections, and returns the next one.
    private mutating func loseLeaderSilently() throws -> Int {
        let (group, old) = (group, try #require(cluster.leader(of: group)))
        // A finished node runs no loop iterations, and its events wait.
        cluster.nodes[old].isFinished = true
        let isReplaced = cluster.run { $0.leader(of: group) != old }
        try #require(isReplaced)
        return try #require(cluster.leader(of: group))
    }

    /// Posts at `node`, and returns how long the phone waits for the entry.
    private mutating func deliveryDelay(from node: Int) throws -> Duration {
        let (began, connection) = (cluster.now, phone.socket.connection)
        let seq = try cluster.post(1, "a", to: chat, by: anna, at: node).seq.rawValue
        try phone.read(&cluster)
        while !phone.positions(of: chat).contains(seq) {
            let hasBytes = cluster.run { $0.sent[connection] != nil }
            try #require(hasBytes)
            try phone.read(&cluster)
        }
        #expect(phone.gaps(of: chat).isEmpty)
        return .nanoseconds(cluster.now - began)
    }

    @Test("an idle stream reports once a second")
    mutating func idle() {
        cluster.watched = [.delivery, .subscribe, .whoLeads, .leads]
        cluster.pass(.seconds(10))
        let kinds = cluster.seen.filter { [group] in $0.group == group }.map(\.kind)
        #expect(kinds == Array(repeating: .delivery, count: 3 * 10))
    }

    @Test("the node follows a new leader's announcement at once")
    mutating func announcement() throws {
        let leader = try loseLeaderSilently()
        let delay = try deliveryDelay(from: leader)
        #expect(delay < .milliseconds(50))
    }

    @Test("a lost announcement delays deliveries by at most 4 s")
    mutating func lostAnnouncement() throws {
        cluster.droppedKinds = [.leads]
        let leader = try loseLeaderSilently()
        cluster.droppedKinds = []
        let delay = try deliveryDelay(from: leader)
        #expect(delay > .milliseconds(300) && delay <= .seconds(4))
    }

    @Test("a leader repeats its announcement when a bulk link opens")
    mutating func reopenedLink() throws {
        cluster.droppedKinds = [.leads]
        let leader = try loseLeaderSilently()
        cluster.droppedKinds = []
        let ends = cluster.peers.filter { $0.key.node == leader && $0.value.node == Self.outside }
        for end in ends.keys.sorted(by: { $0.connection < $1.connection }) {
            cluster.close(end, tellsBoth: true)
        }
        let delay = try deliveryDelay(from: leader)
        #expect(delay < .milliseconds(300))
    }

    @Test("a leader that is elected again gets its subscribers back at once")
    mutating func sameLeader() throws {
        let (group, leader) = (group, try #require(cluster.leader(of: group)))
        // The node hears only of the second transfer.
        for (next, dropped) in [((leader + 1) % 3, [PeerSection.Kind.leads]), (leader, [])] {
            cluster.droppedKinds = Set(dropped)
            try #require(try cluster.change(group, .transfer, UInt16(next + 1)) == "done")
        }
        let delay = try deliveryDelay(from: leader)
        #expect(delay < .milliseconds(50))
    }

    @Test("a late announcement of an earlier leader costs one unanswered request")
    mutating func lateAnnouncement() throws {
        let old = try #require(cluster.leader(of: group))
        let leader = try loseLeaderSilently()
        var name = ByteWriter()
        name.write(UInt16(old + 1))
        let late = PeerSection(kind: .leads, group: group, body: name.take())
        cluster.forge(late, from: old, to: Self.outside)
        cluster.settle()
        let delay = try deliveryDelay(from: leader)
        #expect(delay > .milliseconds(200) && delay < .milliseconds(350))
    }

    @Test("many entries that the node does not read let the next leader continue its stream")
    mutating func busyGroup() throws {
        let old = try #require(cluster.leader(of: group))
        let bert = try cluster.register("bert")
        let other = try cluster.createGroup(bert, [], at: old)
        for number: UInt64 in 1...30 {
            _ = try cluster.post(number, "b", to: other, by: bert, at: old)
        }
        cluster.watched = [.delivery]
        _ = try deliveryDelay(from: try loseLeaderSilently())
        // After the number of its stream, a batch says whether it continues the previous one.
        let continues = cluster.seen.filter { [group] in $0.group == group }.map { $0.body[4] == 1 }
        #expect(Set(continues) == [true])
    }
}
