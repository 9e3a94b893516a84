import Base
import EntryDelivery
import Membership
import MessageWire
import NodeReplicas
import Peering
import Placement
import Replication
import Settings
import Testing

@Suite("A node's subscriptions to groups")
struct DeliveryStreamsTests {
    private static let group = ReplicaGroupID(100)
    private static let own = NodeID(1)
    private static let start = Instant(nanoseconds: 0)

    /// The streams of n1, and what they look at. n1 has no replica of the group.
    private struct Scene {
        var streams: DeliveryStreams
        var router: RequestRouter<Int>
        let replicas = ReplicaSet(snapshotBytesPerSecondMaximum: 0)

        init(accounts: ReplicaGroupID? = nil) {
            streams = DeliveryStreams(
                own: own, groups: [group], accountsGroup: accounts, settings: DeliverySettings(),
                at: start)
            var groups: SortedMap<ReplicaGroupID, [NodeID]> = SortedMap()
            groups[group] = [NodeID(1), NodeID(2)]
            router = RequestRouter(
                own: own, groups: groups, numberedFrom: 0, settings: RouterSettings())
        }

        mutating func renew(at now: Instant) {
            streams.renew(
                replicas: replicas, at: now, leaderOf: { router.leader(of: $0) },
                isLinked: { _ in false })
        }

        /// n1 itself leads, so no connection is needed.
        mutating func subscribe() {
            router.leaderChanged(of: group, to: own, at: start)
            renew(at: start)
        }

        mutating func receive(from: UInt64?, through: UInt64, stream: UInt32 = 1) {
            let mark = Mark(
                chat: ChatID(1), user: UserID(1), read: SequenceNumber(through))
            let batch = DeliveryBatch<DeliveryEvent>(
                stream: stream, from: from.map { LogIndex($0) },
                through: LogIndex(through), events: [.marked(mark)])
            streams.receive(batch, of: group, from: own, at: start)
        }

        mutating func lines() -> [String] {
            streams.takeDirectives().map { directive in
                switch directive {
                case .send(let section, let node): "\(section.kind) to \(node)"
                case .deliver: "deliver"
                case .deliverAccount: "deliver account"
                case .interrupted(_, let index): "interrupted after \(index)"
                case .eraBegan: "era began"
                case .recovered: "recovered"
                case .subscribed: "subscribed"
                case .advanced(_, let index): "through \(index)"
                case .findLeader: "find leader"
                case .succeeded(let parent, _): "\(parent) succeeded"
                case .groups: "groups"
                }
            }
        }
    }

    @Test("without a leader the node looks for one, and tries again soon")
    func noLeader() throws {
        var scene = Scene()
        scene.renew(at: Self.start)
        #expect(scene.lines() == ["find leader"])
        let next = try #require(scene.streams.nextDeadline)
        #expect(next > Self.start)
        scene.renew(at: next)
        #expect(scene.lines() == ["find leader"])
    }

    @Test("a subscription keeps its deadline when other groups appear")
    func furtherGroups() {
        var scene = Scene()
        scene.subscribe()
        scene.receive(from: nil, through: 4)
        scene.streams.follow(.balanced(shardsCount: 5), at: Self.start)
        _ = scene.lines()
        scene.renew(at: Self.start)
        #expect(scene.lines() == Array(repeating: "find leader", count: 4))
        scene.streams.follow(.balanced(shardsCount: 1), at: Self.start)
        #expect(scene.streams.nextDeadline == Self.start + DeliverySettings().silenceMaximum)
    }

    @Test("batches must follow each other; the first one may have missed everything")
    func follows() {
        var scene = Scene()
        scene.subscribe()
        #expect(scene.lines() == [])
        scene.receive(from: nil, through: 4)
        #expect(scene.lines() == ["interrupted after i0", "deliver", "through i4"])
        scene.receive(from: 4, through: 6)
        #expect(scene.lines() == ["deliver", "through i6"])
        // Entry 7 is missing, so the subscription starts again from its cursor.
        scene.receive(from: 7, through: 8)
        #expect(scene.lines() == [])
        #expect(scene.streams.nextDeadline == Self.start)
        scene.renew(at: Self.start)
        _ = scene.lines()
        scene.receive(from: 6, through: 7, stream: 1)
        #expect(scene.lines() == [])
        scene.receive(from: 6, through: 7, stream: 2)
        #expect(scene.lines() == ["deliver", "through i7"])
    }

    @Test("a stream that cannot continue from the cursor is an interruption")
    func interrupted() {
        var scene = Scene()
        scene.subscribe()
        scene.receive(from: nil, through: 4)
        _ = scene.lines()
        scene.receive(from: nil, through: 20)
        #expect(scene.lines() == ["interrupted after i4", "deliver", "through i20"])
    }

    @Test("a silent leader is asked again for the same stream, and another leader is looked for")
    func silentLeader() throws {
        var scene = Scene()
        scene.subscribe()
        #expect(scene.streams.nextDeadline == Self.start + .milliseconds(300))
        scene.receive(from: nil, through: 4)
        _ = scene.lines()
        let deadline = try #require(scene.streams.nextDeadline)
        #expect(deadline == Self.start + .seconds(3))
        scene.renew(at: deadline)
        #expect(scene.lines() == ["find leader"])
        // What was on its way still counts.
        scene.receive(from: 4, through: 5)
        #expect(scene.lines() == ["deliver", "through i5"])
    }

    @Test("a new leader is asked before the old one falls silent")
    func newLeader() {
        var scene = Scene()
        scene.subscribe()
        scene.receive(from: nil, through: 4)
        _ = scene.lines()
        let soon = Self.start + .milliseconds(1)
        scene.router.leaderChanged(of: Self.group, to: nil, at: soon)
        scene.renew(at: soon)
        #expect(scene.lines() == ["find leader"])
    }

    @Test("the successors of a membership group go on when the parent's stream has ended")
    func accountsSplit() throws {
        let parent = GroupShare(GroupNumbers.membership, partitions: .allPartitions)
        let halves = [
            GroupShare(ReplicaGroupID(100_000), partitions: 0..<512),
            GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024),
        ]
        var scene = Scene(accounts: parent.group)
        for share in [parent] + halves {
            scene.router.votersChanged(of: share.group, to: [Self.own])
            scene.router.leaderChanged(of: share.group, to: Self.own, at: Self.start)
        }
        scene.subscribe()
        let end = GroupEnd(
            of: parent, successors: halves,
            voters: [GroupEnd.Voter(node: Self.own, replica: ReplicaID(1))], index: LogIndex(6),
            term: Term(1))
        let section = PeerSection(kind: .streamEnd, group: parent.group, body: end.encoded())
        for (from, through) in [(nil, LogIndex(4)), (LogIndex(4), LogIndex(6))] {
            let batch = DeliveryBatch<MembershipEvent>(
                stream: 1, from: from, through: through, events: [])
            scene.streams.receive(batch, of: parent.group, from: Self.own, at: Self.start)
            try scene.streams.receive(
                section, from: Self.own, replicas: scene.replicas, at: Self.start)
        }
        #expect(
            scene.lines() == [
                "interrupted after i0", "subscribed", "through i4", "through i6", "g1 succeeded",
            ])
        scene.renew(at: Self.start)
        let batch = DeliveryBatch<MembershipEvent>(
            stream: 2, from: LogIndex(6), through: LogIndex(8), events: [.tokensVoided])
        for share in [parent] + halves {
            scene.streams.receive(batch, of: share.group, from: Self.own, at: Self.start)
        }
        let first = ["subscribed", "deliver account", "through i8"]
        #expect(scene.lines() == first + first)
    }

    @Test("the planted skip to a group's end loses the entries before it, and reports no gap")
    func skipsToEnd() {
        let parent = GroupShare(Self.group, partitions: .allPartitions)
        let halves = [
            GroupShare(ReplicaGroupID(101), partitions: 0..<512),
            GroupShare(ReplicaGroupID(102), partitions: 512..<1_024),
        ]
        var scene = Scene()
        for share in halves {
            scene.router.votersChanged(of: share.group, to: [Self.own])
            scene.router.leaderChanged(of: share.group, to: Self.own, at: Self.start)
        }
        scene.subscribe()
        scene.receive(from: nil, through: 4)
        _ = scene.lines()
        let end = GroupEnd(
            of: parent, successors: halves,
            voters: [GroupEnd.Voter(node: Self.own, replica: ReplicaID(1))], index: LogIndex(6),
            term: Term(1))
        scene.streams.skip(to: end, at: Self.start)
        #expect(scene.lines() == ["g100 succeeded"])
        scene.renew(at: Self.start)
        let batch = DeliveryBatch<DeliveryEvent>(
            stream: 2, from: LogIndex(6), through: LogIndex(8), events: [])
        scene.streams.receive(batch, of: halves[0].group, from: Self.own, at: Self.start)
        #expect(scene.lines() == ["through i8"])
    }
}
