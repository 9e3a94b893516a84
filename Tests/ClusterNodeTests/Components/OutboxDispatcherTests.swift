import Base
import ChatTypes
import ClusterNode
import Gateway
import Membership
import Messages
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

    /// A dispatcher on the leader, with one decision whose caller waits.
    private static func waiting() -> OutboxDispatcher {
        var outbox = OutboxDispatcher()
        outbox.leadershipBegan(outbox: [])
        outbox.proposed(by: caller)
        outbox.decided(decision(3), for: caller)
        outbox.recordAdded(record(3))
        return outbox
    }

    @Test("a caller gets the reply when the message group has applied the change, not before")
    func replyWaits() {
        var outbox = Self.waiting()
        #expect(outbox.lines() == ["apply v3"])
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

    @Test("a new leader delivers what is in the outbox, each version once")
    func takesOver() {
        var outbox = OutboxDispatcher()
        outbox.recordAdded(Self.record(1))
        #expect(outbox.lines() == [])
        outbox.leadershipBegan(outbox: [Self.record(1)])
        outbox.recordAdded(Self.record(1))
        #expect(outbox.lines() == ["apply v1"])
    }

    @Test("a new leader reads a long outbox page by page, as its changes leave it")
    func pages() {
        let page = (1...UInt64(OutboxDispatcher.pageChanges)).map { chat in
            MembershipChange(
                chat: ChatID(chat), version: 1, actor: UserID(1), action: .leave(UserID(5)))
        }
        var outbox = OutboxDispatcher()
        outbox.leadershipBegan(outbox: page)
        #expect(outbox.lines().count == page.count)
        outbox.changeApplied(Self.applied(at: 1), to: ChatID(3), version: 1, at: Self.start)
        _ = outbox.lines()
        outbox.recordRemoved(.membership(.recorded), of: ChatID(3), version: 1, at: Self.start)
        #expect(outbox.lines() == ["read after \(page.count)"])
        // A page that is not full is the last one.
        outbox.read([Self.record(9)])
        #expect(outbox.lines() == ["apply v9"])
        outbox.changeApplied(Self.applied(at: 1), to: ChatID(4), version: 1, at: Self.start)
        _ = outbox.lines()
        outbox.recordRemoved(.membership(.recorded), of: ChatID(4), version: 1, at: Self.start)
        #expect(outbox.lines() == [])
    }
}

extension OutboxDispatcher {
    /// What the dispatcher wants, short enough to compare.
    fileprivate mutating func lines() -> [String] {
        takeDirectives().map { directive in
            switch directive {
            case .apply(let record): "apply v\(record.version)"
            case .remove(_, let version, let seq): "remove v\(version) at \(seq.rawValue)"
            case .read(let chat): "read after \(chat.rawValue)"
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
