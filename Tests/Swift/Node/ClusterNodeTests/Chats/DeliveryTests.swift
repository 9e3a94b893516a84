import Base
import ChatTypes
import ChatWire
import MessageWire
import Peering
import Placement
import Replication
import Settings
import TestSupport
import Testing

@Suite("Live delivery")
struct DeliveryTests {
    private struct Scene {
        var cluster: Cluster
        var persons: [Person]
        var chat: ChatID
        var group: ReplicaGroupID { cluster.group(of: chat) }

        /// A group chat with one user for each home node.
        init(_ change: (inout NodeSettings) -> Void = { _ in }) throws {
            cluster = try Cluster(3, shards: 2, change)
            persons = try cluster.registerOnePerHome()
            chat = try cluster.createGroup(persons[0], persons, at: 0)
        }

        /// The user whose home node is `node` sends messages one after the other.
        mutating func post(_ numbers: ClosedRange<Int>, at node: Int) throws {
            for number in numbers {
                _ = try cluster.post(
                    UInt64(number), "\(number)", to: chat, by: persons[node], at: node)
            }
        }
    }

    @Test("reaches a phone at its home node and at other nodes")
    func reachesPhones() throws {
        var scene = try Scene()
        var phones: [Phone] = []
        for edge in 0..<3 {
            phones.append(try Phone(scene.persons[1], at: edge, in: &scene.cluster))
            #expect(phones[edge].welcome?.user == scene.persons[1].user)
            #expect(phones[edge].welcome?.node == NodeID(UInt16(edge + 1)))
        }
        try scene.post(1...5, at: 0)
        scene.cluster.pass(.milliseconds(300))
        for edge in 0..<3 {
            try phones[edge].read(&scene.cluster)
            #expect(phones[edge].positions(of: scene.chat) == [2, 3, 4, 5, 6], "edge \(edge)")
            let pushes = phones[edge].frames.compactMap(\.push)
            #expect(pushes == (1...5).map { UInt64($0) })
        }
    }

    @Test("carries a phone's message to its home node and the receipt back")
    func receipts() throws {
        var scene = try Scene()
        let draft = try MessageDraft(decoding: scene.cluster.draft(1, "from afar"))
        var phone = try Phone(scene.persons[2], at: 0, in: &scene.cluster)
        phone.say(
            .send(SendFrame(id: .number(7), chat: scene.chat, draft: draft)), in: &scene.cluster)
        scene.cluster.pass(.milliseconds(300))
        try phone.read(&scene.cluster)
        var receipts: [SendReceipt] = []
        for case .ok(.number(7), .sent(let receipt)) in phone.frames { receipts.append(receipt) }
        #expect(receipts.map(\.seq) == [SequenceNumber(2)])
        #expect(phone.positions(of: scene.chat) == [2])
    }

    @Test("loses nothing in a large cluster when the entries of one turn need several batches")
    func sharedCursor() throws {
        var scene = try Scene {
            $0.gateway.smallClusterNodesMaximum = 2
            $0.delivery.batchEffectsMaximum = 1
        }
        let node = try scene.cluster.follower(of: scene.group)
        var phone = try Phone(scene.persons[node], at: node, in: &scene.cluster)
        scene.cluster.pass(.milliseconds(300))
        try scene.post(1...2, at: node)
        for number: UInt64 in 3...8 {
            let draft = try MessageDraft(decoding: scene.cluster.draft(number, "\(number)"))
            let frame = SendFrame(id: .number(Int64(number)), chat: scene.chat, draft: draft)
            phone.say(.send(frame), in: &scene.cluster)
        }
        scene.cluster.pass(.milliseconds(300))
        try phone.read(&scene.cluster)
        #expect(phone.positions(of: scene.chat) == (2...9).map { UInt64($0) })
        #expect(phone.gaps(of: scene.chat).isEmpty)
    }

    @Test("continues after a change of leader without a gap or a repeat")
    func survivesLeaderChange() throws {
        var scene = try Scene()
        let leader = try #require(scene.cluster.leader(of: scene.group))
        // Phones at the home nodes that keep running.
        let homes = (0..<3).filter { $0 != leader }
        var phones: [Phone] = []
        for home in homes {
            phones.append(try Phone(scene.persons[home], at: home, in: &scene.cluster))
        }
        try scene.post(1...10, at: homes[0])
        scene.cluster.kill(leader)
        try scene.post(11...20, at: homes[0])
        try scene.cluster.start(leader)
        try scene.post(21...25, at: homes[1])
        scene.cluster.pass(.seconds(1))
        for (phone, home) in zip(phones.indices, homes) {
            try phones[phone].read(&scene.cluster)
            #expect(
                phones[phone].positions(of: scene.chat) == (2...26).map { UInt64($0) },
                "home \(home)")
            #expect(phones[phone].gaps(of: scene.chat).isEmpty)
        }
    }

    @Test("becomes a gap for a node that is too far behind")
    func gapAfterAbsence() throws {
        var scene = try Scene { $0.delivery.recentEffectsMaximum = 4 }
        let leader = try #require(scene.cluster.leader(of: scene.group))
        let home = try scene.cluster.follower(of: scene.group)
        let other = 3 - leader - home
        var phone = try Phone(scene.persons[home], at: home, in: &scene.cluster)
        try scene.post(1...2, at: other)
        scene.cluster.pass(.milliseconds(300))
        scene.cluster.cutOff(home)
        try scene.post(3...20, at: other)
        scene.cluster.nodes[home].isCutOff = false
        scene.cluster.pass(.seconds(3))
        try phone.read(&scene.cluster)
        #expect(phone.gaps(of: scene.chat) == [21])
        try scene.post(21...22, at: other)
        scene.cluster.pass(.milliseconds(300))
        try phone.read(&scene.cluster)
        // Every entry before and after the gap, once.
        #expect(phone.positions(of: scene.chat) == [2, 3, 22, 23])
    }

    @Test("keeps only the entry of a deletion, not the members who had the message unread")
    func deletionKeepsOneEffect() throws {
        var scene = try Scene { $0.delivery.recentEffectsMaximum = 1 }
        try scene.post(1...1, at: 0)
        scene.cluster.pass(.seconds(1))
        var phone = try Phone(scene.persons[1], at: 1, in: &scene.cluster)
        var draft = try MessageDraft(decoding: scene.cluster.draft(2, "-"))
        draft.extras = MessageExtras(amendment: Amendment(.delete, of: SequenceNumber(2)))
        let _: SendReceipt = try scene.cluster.get(
            .postMessage(scene.chat), draft.encoded(), by: scene.persons[0], at: 0)
        scene.cluster.pass(.milliseconds(300))
        try phone.read(&scene.cluster)
        #expect(phone.positions(of: scene.chat) == [3])
    }

    @Test(
        "tells a follower once of late replies, also in full batches and from a new leader",
        arguments: [1, 512], [false, true])
    func lateReplies(batchSize: Int, changesLeader: Bool) throws {
        var scene = try Scene { $0.delivery.batchEffectsMaximum = batchSize }
        let leader = try #require(scene.cluster.leader(of: scene.group))
        let home = try scene.cluster.follower(of: scene.group)
        let other = 3 - leader - home
        try scene.post(1...1, at: home)
        var phone = try Phone(scene.persons[home], at: home, in: &scene.cluster)
        scene.cluster.pass(.milliseconds(300))
        scene.cluster.cutOff(home)
        for number: UInt64 in 2...4 {
            var draft = try MessageDraft(decoding: scene.cluster.draft(number, "\(number)"))
            var extras = MessageExtras()
            extras.thread = SequenceNumber(2)
            draft.extras = extras
            let _: SendReceipt = try scene.cluster.get(
                .postMessage(scene.chat), draft.encoded(), by: scene.persons[other], at: other)
        }
        try scene.post(5...5, at: other)
        // The next leader must know that the last entry is committed, or it rightly counts first.
        scene.cluster.pass(.milliseconds(300))
        if changesLeader { scene.cluster.kill(leader) }
        scene.cluster.nodes[home].isCutOff = false
        scene.cluster.pass(.seconds(5))
        try phone.read(&scene.cluster)
        #expect(phone.positions(of: scene.chat).suffix(4) == [3, 4, 5, 6])
        var changes: [ConversationChange] = []
        for case .change(_, .chat(let change)) in phone.frames where change.thread != nil {
            changes.append(change)
        }
        try #require(changes.count == 1)
        #expect(changes[0].unread == nil)
        #expect(changes[0].threadState?.unread == 3)
    }

    @Test("counts a thread's followers towards a batch's size, but not a message's readers")
    func followersFillBatch() throws {
        let (replies, messages) = (try batches(ofReplies: true), try batches(ofReplies: false))
        #expect(messages > 0 && replies == 2 * messages)
    }

    /// The number of batches with events that a node gets for four entries which it has missed.
    private func batches(ofReplies areReplies: Bool) throws -> Int {
        var scene = try Scene { $0.delivery.batchEffectsMaximum = 12 }
        let group = scene.group
        let leader = try #require(scene.cluster.leader(of: group))
        let home = try scene.cluster.follower(of: group)
        try scene.post(1...4, at: home)
        var phones: [Phone] = []
        for person in scene.persons {
            phones.append(try Phone(person, at: home, in: &scene.cluster))
        }
        scene.cluster.pass(.milliseconds(300))
        scene.cluster.cutOff(home)
        // Each reply has two events and two followers, so three replies fill a batch.
        for first: UInt64 in 2...5 {
            var draft = try MessageDraft(decoding: scene.cluster.draft(first + 10, "\(first)"))
            var extras = MessageExtras()
            extras.thread = SequenceNumber(first)
            if areReplies { draft.extras = extras }
            let _: SendReceipt = try scene.cluster.get(
                .postMessage(scene.chat), draft.encoded(), by: scene.persons[leader], at: leader)
        }
        scene.cluster.watched = [.delivery]
        scene.cluster.nodes[home].isCutOff = false
        scene.cluster.pass(.seconds(5))
        try phones[home].read(&scene.cluster)
        #expect(phones[home].positions(of: scene.chat).suffix(4) == [6, 7, 8, 9])
        // In a batch that continues its stream, the number of events begins at byte 21.
        let sent = scene.cluster.seen.filter { $0.group == group && $0.body[4] == 1 }
        return sent.count(where: { $0.body[21] > 0 })
    }

    @Test("continues at once after a batch that lookups have ended without an event")
    func lookupsFillBatch() throws {
        let (small, large) = (try emptyBatches(ofSize: 1), try emptyBatches(ofSize: 512))
        #expect(small > large)
    }

    /// The number of batches that go to nodes without readers soon after a burst of messages.
    private func emptyBatches(ofSize size: Int) throws -> Int {
        var scene = try Scene { $0.delivery.batchEffectsMaximum = size }
        let group = scene.group
        let leader = try #require(scene.cluster.leader(of: group))
        var sender = try Phone(scene.persons[leader], at: leader, in: &scene.cluster)
        scene.cluster.pass(.milliseconds(300))
        scene.cluster.watched = [.delivery]
        // Each has three readers, so together they need more than the 64 lookups of one effect.
        for number: UInt64 in 1...30 {
            let draft = try MessageDraft(decoding: scene.cluster.draft(number, "\(number)"))
            sender.say(
                .send(SendFrame(id: .number(Int64(number)), chat: scene.chat, draft: draft)),
                in: &scene.cluster)
        }
        scene.cluster.pass(.milliseconds(300))
        return scene.cluster.seen.count(where: { $0.group == group })
    }

    @Test("becomes a gap for a node that is overtaken while it catches up")
    func gapWhileCatchingUp() throws {
        var scene = try Scene {
            $0.delivery.recentEffectsMaximum = 4
            $0.delivery.batchEffectsMaximum = 1
        }
        let leader = try #require(scene.cluster.leader(of: scene.group))
        let home = try scene.cluster.follower(of: scene.group)
        var phone = try Phone(scene.persons[home], at: home, in: &scene.cluster)
        var sender = try Phone(scene.persons[leader], at: leader, in: &scene.cluster)
        // All of them in one loop iteration, so that they are applied together.
        for number: UInt64 in 1...20 {
            let draft = try MessageDraft(decoding: scene.cluster.draft(number, "\(number)"))
            sender.say(
                .send(SendFrame(id: .number(Int64(number)), chat: scene.chat, draft: draft)),
                in: &scene.cluster)
        }
        scene.cluster.pass(.seconds(2))
        try phone.read(&scene.cluster)
        let missing = (2...21).filter { !phone.positions(of: scene.chat).contains($0) }
        #expect(missing.isEmpty || phone.gaps(of: scene.chat).last == 21)
        #expect(!missing.isEmpty)
    }

    @Test("waits for a node that reads nothing, without delaying others")
    func slowSubscriber() throws {
        var scene = try Scene()
        let leader = try #require(scene.cluster.leader(of: scene.group))
        let slow = try scene.cluster.follower(of: scene.group)
        let quick = 3 - leader - slow
        var phones: [Int: Phone] = [:]
        for home in [slow, quick] {
            phones[home] = try Phone(scene.persons[home], at: home, in: &scene.cluster)
        }
        scene.cluster.reportBacklog(2 << 20, from: leader, to: slow)
        try scene.post(1...5, at: leader)
        scene.cluster.pass(.milliseconds(300))
        for (home, expected) in [(quick, [2, 3, 4, 5, 6]), (slow, [])] as [(Int, [UInt64])] {
            try phones[home]?.read(&scene.cluster)
            #expect(phones[home]?.positions(of: scene.chat) == expected)
        }
        scene.cluster.reportBacklog(0, from: leader, to: slow)
        scene.cluster.pass(.milliseconds(300))
        try phones[slow]?.read(&scene.cluster)
        #expect(phones[slow]?.positions(of: scene.chat) == [2, 3, 4, 5, 6])
        #expect(phones[slow]?.gaps(of: scene.chat) == [])
    }

    @Test("catches up from its cursor in batches that fit a frame", .needsOptimizer)
    func batchesFitFrames() throws {
        // Entries that have left memory would be a gap.
        var scene = try Scene { $0.replica.sealBytes = .max / 16 }
        let leader = try #require(scene.cluster.leader(of: scene.group))
        let home = try scene.cluster.follower(of: scene.group)
        let other = 3 - leader - home
        var phone = try Phone(scene.persons[home], at: home, in: &scene.cluster)
        // A report of progress takes the node's cursor past the chat's first entry.
        scene.cluster.pass(.seconds(1))
        scene.cluster.cutOff(home)
        // Together they are larger than any frame between nodes may be.
        let text = String(repeating: "\u{1F426}", count: 100_000)
        let count = PeerFrame.payloadBytesMaximum / text.utf8.count + 2
        for number in 1...count {
            _ = try scene.cluster.post(
                UInt64(number), text, to: scene.chat, by: scene.persons[other], at: other)
        }
        scene.cluster.nodes[home].isCutOff = false
        scene.cluster.pass(.seconds(5))
        try phone.read(&scene.cluster)
        #expect(phone.positions(of: scene.chat) == (2...UInt64(count + 1)).map { $0 })
    }

    @Test("collects marks and proposes them together")
    func collectsMarks() throws {
        var scene = try Scene()
        let leader = try #require(scene.cluster.leader(of: scene.group))
        let home = try scene.cluster.follower(of: scene.group)
        try scene.post(1...6, at: leader)
        var phone = try Phone(scene.persons[home], at: home, in: &scene.cluster)
        var second = try Phone(scene.persons[leader], at: home, in: &scene.cluster)
        scene.cluster.watched = [.request]
        scene.cluster.seen = []
        for seq: UInt64 in 2...5 {
            let mark = MarkFrame(
                chat: scene.chat, delivered: SequenceNumber(seq + 1), read: SequenceNumber(seq))
            phone.say(.mark(mark), in: &scene.cluster)
            second.say(.mark(mark), in: &scene.cluster)
            scene.cluster.pass(.milliseconds(5))
        }
        scene.cluster.pass(.milliseconds(500))
        var proposed: [[Mark]] = []
        for section in scene.cluster.seen where section.group == scene.group {
            let request = try RoutedRequest(group: section.group, decoding: section.body)
            guard request.kind == .command,
                case .mark(let marks) = try MessageCommand(decoding: request.payload)
            else { continue }
            proposed.append(marks)
        }
        // The first marks leave at once.
        #expect(proposed.count == 2)
        let marks = proposed.last ?? []
        #expect(marks.map(\.read) == [SequenceNumber(5), SequenceNumber(5)])
        #expect(marks.map(\.delivered) == [SequenceNumber(6), SequenceNumber(6)])
        #expect(
            Set(marks.map(\.user)) == [scene.persons[home].user, scene.persons[leader].user])
        // The mark comes back to the reader's devices, and the count of unread follows it.
        try phone.read(&scene.cluster)
        try second.read(&scene.cluster)
        let changes = phone.frames.compactMap { frame -> SequenceNumber? in
            guard case .change(_, .chat(let change)) = frame, change.change == .read else {
                return nil
            }
            return change.read
        }
        #expect(changes.last == SequenceNumber(5))
        let head: ConversationHead = try scene.cluster.get(
            .chat(scene.chat), by: scene.persons[home], at: leader)
        #expect(head.unread == 2)
    }
}
