import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import MembershipWire
import MessageWire
import Placement
import Replication
import Testing

@Suite("Delivery of membership changes to message groups")
struct OutboxDispatcherTests {
    private static let chat = ChatID(7)
    private static let start = Instant(nanoseconds: 0)
    private static let caller = Requester(node: NodeID(2), request: RequestID(1))

    private static func record(_ version: UInt64) -> MembershipChange {
        MembershipChange(chat: chat, version: version, actor: UserID(1), action: .leave(UserID(5)))
    }

    private static func decision(_ version: UInt64) -> RequestResult {
        .done(MembershipReply.pending(chat: chat, version: version, isNew: false).encoded())
    }

    private static func applied(at seq: UInt64) -> ClusterResponse {
        .message(.changed(seq: SequenceNumber(seq), membersVersion: 1))
    }

    private static let partitions = PartitionMap.balanced(shardsCount: 2)

    private static func leading(outbox chats: [ChatID]) -> OutboxDispatcher {
        var outbox = OutboxDispatcher()
        outbox.leadershipBegan()
        outbox.caughtUp(outbox: chats, partitions: partitions)
        return outbox
    }

    /// Chats of one message group, or of the other.
    private static func chats(_ count: Int, beside: Bool = true) -> [ChatID] {
        let all = (UInt64(100)...).lazy.map { ChatID($0) }
        let group = partitions.group(of: chat)
        return Array(all.filter { (partitions.group(of: $0) == group) == beside }.prefix(count))
    }

    /// A dispatcher on the leader, with one decision whose caller waits.
    private static func waiting() -> OutboxDispatcher {
        var outbox = leading(outbox: [])
        outbox.proposed(by: caller)
        outbox.decided(decision(3), for: caller)
        outbox.recordAdded(record(3))
        return outbox
    }

    /// A log-out and the router's retry of it can reach the leader together. The client takes the
    /// first reply, so neither may leave while a node still accepts the token.
    @Test func `holds back the replies to a request and to its repeat`() {
        var outbox = Self.leading(outbox: [])
        for _ in 0..<2 { outbox.proposed(by: Self.caller) }
        for _ in 0..<2 {
            #expect(outbox.awaitsDecision(for: Self.caller))
            outbox.decided(Self.decision(3), for: Self.caller)
        }
        #expect(!outbox.awaitsDecision(for: Self.caller))
    }

    @Test func `passes on a result that is no reply of a membership group`() {
        var outbox = Self.leading(outbox: [])
        outbox.proposed(by: Self.caller)
        outbox.decided(.done(""), for: Self.caller)
        var replies: [RequestResult] = []
        for case .reply(let result, Self.caller) in outbox.takeDirectives() {
            replies.append(result)
        }
        #expect(replies == [.done("")])
        #expect(!outbox.awaitsDecision(for: Self.caller))
    }

    @Test("a settled reply still says what else its caller must wait for")
    func keepsWrapping() {
        var outbox = Self.leading(outbox: [])
        let pending = MembershipReply.partition(
            .after([], .pending(chat: Self.chat, version: 3, isNew: true)))
        outbox.recordAdded(Self.record(3))
        outbox.decided(.done(pending.encoded()), for: Self.caller)
        outbox.changeApplied(Self.applied(at: 9), to: Self.chat, version: 3, at: Self.start)
        var replies: [RequestResult] = []
        for case .reply(let result, _) in outbox.takeDirectives() { replies.append(result) }
        let settled = MembershipReply.partition(
            .after([], .settled(chat: Self.chat, version: 3, seq: SequenceNumber(9), isNew: true)))
        #expect(replies == [.done(settled.encoded())])
    }

    @Test("when the group ends, callers get their pending decisions, and nothing is sent any more")
    func groupEnds() {
        var outbox = Self.waiting()
        _ = outbox.takeDirectives()
        outbox.groupEnded()
        outbox.leadershipBegan()
        outbox.recordAdded(Self.record(4))
        outbox.decided(Self.decision(4), for: Self.caller)
        let directives = outbox.takeDirectives()
        var replies: [RequestResult] = []
        for case .reply(let result, Self.caller) in directives { replies.append(result) }
        #expect(replies == [Self.decision(3), Self.decision(4)] && directives.count == 2)
        #expect(!outbox.isCatchingUp)
    }

    @Test("a caller gets the reply when the message group has applied the change, not before")
    func replyWaits() {
        var outbox = Self.waiting()
        #expect(outbox.lines() == ["read 7", "apply v3"])
        outbox.read(Self.record(3), of: Self.chat)
        outbox.changeApplied(Self.applied(at: 9), to: Self.chat, version: 3, at: Self.start)
        #expect(outbox.lines() == ["remove v3 at 9", "settled at 9 to n2"])
        outbox.recordRemoved(.membership(.recorded), of: Self.chat, version: 3, at: Self.start)
        #expect(outbox.lines() == [])
        #expect(outbox.nextDeadline == nil)
    }

    @Test("a change without a result is sent again until the message group has it")
    func retries() throws {
        var outbox = Self.waiting()
        _ = outbox.lines()
        outbox.changeApplied(.failed(.timeout), to: Self.chat, version: 3, at: Self.start)
        #expect(outbox.lines() == [])
        let deadline = try #require(outbox.nextDeadline)
        outbox.timeDidAdvance(to: deadline)
        #expect(outbox.lines() == ["read 7"])
        outbox.read(Self.record(3), of: Self.chat)
        #expect(outbox.lines() == ["apply v3"])
        outbox.changeApplied(Self.applied(at: 4), to: Self.chat, version: 3, at: deadline)
        _ = outbox.lines()
        outbox.recordRemoved(.failed(.noQuorum), of: Self.chat, version: 3, at: deadline)
        outbox.timeDidAdvance(to: try #require(outbox.nextDeadline))
        #expect(outbox.lines() == ["remove v3 at 4"])
    }

    @Test("a refused change is reported and sent again")
    func refused() throws {
        var outbox = Self.waiting()
        _ = outbox.lines()
        let refusal = MessageReply.refused(.notFound)
        outbox.changeApplied(.message(refusal), to: Self.chat, version: 3, at: Self.start)
        #expect(outbox.lines() == ["refused v3"])
        #expect(outbox.nextDeadline != nil)
    }

    @Test("when the leadership ends, callers learn that the result is unknown")
    func leadershipEnds() {
        var outbox = Self.waiting()
        _ = outbox.lines()
        outbox.leadershipEnded()
        #expect(outbox.lines() == ["unknown to n2"])
        // A decision that is committed later, under the next leader.
        outbox.proposed(by: Self.caller)
        outbox.decided(Self.decision(4), for: Self.caller)
        outbox.recordAdded(Self.record(4))
        #expect(outbox.lines() == ["unknown to n2"])
    }

    @Test("a new leader sends nothing before it has caught up, and then each version once")
    func takesOver() {
        var outbox = OutboxDispatcher()
        outbox.recordAdded(Self.record(1))
        outbox.leadershipBegan()
        outbox.recordAdded(Self.record(2))
        #expect(outbox.lines() == [])
        outbox.caughtUp(outbox: [Self.chat], partitions: Self.partitions)
        outbox.read(Self.record(3), of: Self.chat)
        outbox.recordAdded(Self.record(3))
        #expect(outbox.lines() == ["read 7", "apply v3"])
    }

    @Test("a caller does not wait for a change that another leader has delivered")
    func deliveredElsewhere() {
        var outbox = Self.leading(outbox: [])
        outbox.decided(Self.decision(3), for: Self.caller)
        outbox.read(nil, of: Self.chat)
        #expect(outbox.lines() == ["read 7", "unknown to n2"])
    }

    @Test("a long outbox is sent whole, with a bounded number in flight", arguments: [true, false])
    func bounded(isInherited: Bool) {
        let chats = Self.chats(5_000)
        var outbox = Self.leading(outbox: isInherited ? chats : [])
        if !isInherited { for chat in chats { outbox.recordAdded(.first(of: chat)) } }
        var sent = outbox.takeSent()
        let live = isInherited ? 0 : OutboxDispatcher.liveChangesMaximum
        #expect(sent.count == live + OutboxDispatcher.backlogChangesMaximum)
        var done: [ChatID] = []
        while !sent.isEmpty {
            for chat in sent { outbox.settle(chat) }
            done += sent
            sent = outbox.takeSent()
            #expect(sent.count <= OutboxDispatcher.backlogChangesMaximum)
        }
        #expect(done == chats)
    }

    @Test("a stuck group does not hold up another one")
    func stuckGroup() {
        let other = Self.chats(1, beside: false)
        var outbox = Self.leading(outbox: Self.chats(2_000) + other)
        #expect(outbox.takeSent().contains(other[0]))
    }

    @Test("a successor does not wait behind the backlog of its parent")
    func successorsHaveLanes() {
        var outbox = Self.leading(outbox: [])
        for chat in Self.chats(2_000) { outbox.recordAdded(.first(of: chat)) }
        _ = outbox.takeSent()
        let successor = GroupShare(ReplicaGroupID(2_000), partitions: .allPartitions)
        outbox.follow(Self.partitions.succeeded(by: [successor]))
        outbox.recordAdded(.first(of: Self.chat))
        #expect(outbox.takeSent() == [Self.chat])
    }

    @Test("stuck chats give their places to the chats behind them")
    func stuckChats() throws {
        let chats = Self.chats(OutboxDispatcher.backlogChangesMaximum + 1)
        var outbox = Self.leading(outbox: chats)
        for chat in outbox.takeSent() {
            outbox.changeApplied(
                .message(.refused(.notFound)), to: chat, version: 1, at: Self.start)
        }
        #expect(outbox.takeSent() == [])
        outbox.timeDidAdvance(to: try #require(outbox.nextDeadline))
        #expect(outbox.takeSent().first == chats.last)
    }

    @Test("a change with a caller passes the backlog")
    func callerFirst() {
        var outbox = Self.leading(outbox: Self.chats(2_000) + [Self.chat])
        #expect(!outbox.takeSent().contains(Self.chat))
        outbox.decided(Self.decision(2), for: Self.caller)
        #expect(outbox.takeSent() == [Self.chat])
    }

    @Test("new changes go on while a backup holds their removal")
    func heldRemovals() {
        var outbox = Self.leading(outbox: [])
        for chat in Self.chats(2_000) {
            outbox.recordAdded(.first(of: chat))
            #expect(outbox.takeSent() == [chat])
            outbox.changeApplied(Self.applied(at: 1), to: chat, version: 1, at: Self.start)
        }
    }
}

extension MembershipChange {
    fileprivate static func first(of chat: ChatID) -> MembershipChange {
        MembershipChange(chat: chat, version: 1, actor: UserID(1), action: .leave(UserID(5)))
    }
}

extension OutboxDispatcher {
    /// Answers its reads, and returns the chats whose changes it sends.
    fileprivate mutating func takeSent() -> [ChatID] {
        var sent: [ChatID] = []
        while hasDirectives {
            for directive in takeDirectives() {
                if case .read(let chat) = directive { read(.first(of: chat), of: chat) }
                if case .apply(let record) = directive { sent.append(record.chat) }
            }
        }
        return sent
    }

    fileprivate mutating func settle(_ chat: ChatID) {
        let (now, seq) = (Instant(nanoseconds: 0), SequenceNumber(1))
        changeApplied(
            .message(.changed(seq: seq, membersVersion: 1)), to: chat, version: 1, at: now)
        recordRemoved(.membership(.recorded), of: chat, version: 1, at: now)
    }

    /// What the dispatcher wants, short enough to compare.
    fileprivate mutating func lines() -> [String] {
        takeDirectives().map { directive in
            switch directive {
            case .apply(let record): "apply v\(record.version)"
            case .remove(_, let version, let seq): "remove v\(version) at \(seq.rawValue)"
            case .read(let chat): "read \(chat.rawValue)"
            case .reply(.done(let bytes), let requester):
                "\(Self.settled(bytes)) to \(requester.node)"
            case .reply(let result, let requester): "\(result) to \(requester.node)"
            case .reportRefusal(_, let version, _): "refused v\(version)"
            case .awaitRevocation(let index, _, _): "await revocation \(index)"
            }
        }
    }

    private static func settled(_ bytes: Bytes) -> String {
        do throws(DecodeFailure) {
            guard case .settled(_, _, let seq, _) = try MembershipReply(decoding: bytes) else {
                return "another reply"
            }
            return "settled at \(seq.rawValue)"
        } catch {
            return "\(error)"
        }
    }
}
