import Base
import Hooks
import Testing

@Suite("The events that wait for a hook")
struct HookQueueTests {
    private static let start = Instant(nanoseconds: 0) + .seconds(1)
    private static let reader = HookReaderID(rawValue: 1)

    private static func items(
        chat: UInt64, _ seqs: ClosedRange<UInt64>, expires: WallTime? = nil
    ) -> [HookQueue.Item] {
        seqs.map {
            let event = HookEvent(
                chat: ChatID(chat), seq: SequenceNumber($0), receiver: nil,
                payload: .document("{}"), expires: expires)
            return HookQueue.Item(
                reader: reader, group: ReplicaGroupID(100), event: event, added: start)
        }
    }

    private static func queue(with items: [HookQueue.Item]) -> HookQueue {
        var queue = HookQueue(HookRetries(.hook))
        queue.add(items, at: start)
        return queue
    }

    private static func ids(_ items: [HookQueue.Item]?) -> [String]? { items?.map(\.event.id) }

    @Test("a chat's later events wait for the answer to its earlier ones, and other chats do not")
    func order() throws {
        var queue = Self.queue(with: Self.items(chat: 1, 1...2))
        let sent = queue.nextRequest(at: Self.start)
        let first = try #require(sent)
        #expect(Self.ids(first) == ["1-1", "1-2"])
        queue.add(Self.items(chat: 1, 3...3) + Self.items(chat: 2, 1...1), at: Self.start)
        let second = queue.nextRequest(at: Self.start)
        #expect(Self.ids(second) == ["2-1"])
        queue.succeeded(first, sent: Self.start, at: Self.start)
        #expect(queue.settled.map(\.fate) == [.done, .done])
        let third = queue.nextRequest(at: Self.start)
        #expect(Self.ids(third) == ["1-3"])
    }

    @Test("after a failure the reader also gets back the chat's later events, so none overtakes")
    func failure() throws {
        var queue = Self.queue(with: Self.items(chat: 1, 1...1))
        let sent = queue.nextRequest(at: Self.start)
        let first = try #require(sent)
        queue.add(Self.items(chat: 1, 2...2), at: Self.start)
        let failure = HookRetries.Failure(cause: .refused, reason: "500")
        let isSkipped = queue.failed(first, by: failure, sent: Self.start, at: Self.start)
        #expect(!isSkipped)
        #expect(Self.ids(queue.settled.map(\.item)) == ["1-1", "1-2"])
        let again = HookEvent.Fate.again(Self.start + .seconds(1))
        #expect(queue.settled.map(\.fate) == [again, again])
        let next = queue.nextRequest(at: Self.start + .seconds(1))
        #expect(Self.ids(next) == nil)
    }

    @Test("an event that has waited for long is read anew instead of being sent")
    func old() {
        var queue = Self.queue(with: Self.items(chat: 1, 1...1))
        let later = Self.start + .seconds(15)
        let request = queue.nextRequest(at: later)
        #expect(Self.ids(request) == nil)
        #expect(queue.settled.map(\.fate) == [.again(later)])
    }

    @Test("a text that has expired while it waited is not sent")
    func expired() {
        let end = WallTime(milliseconds: 5_000)
        var queue = Self.queue(
            with: Self.items(chat: 1, 1...1, expires: end) + Self.items(chat: 2, 1...1))
        queue.giveBackExpired(at: Moment(monotonic: Self.start, wall: end))
        #expect(Self.ids(queue.settled.map(\.item)) == ["1-1"])
        let request = queue.nextRequest(at: Self.start)
        #expect(Self.ids(request) == ["2-1"])
    }

    @Test("readers stop when 2,048 events wait")
    func room() {
        #expect(Self.queue(with: Self.items(chat: 1, 1...2_047)).hasRoom(at: Self.start))
        #expect(!Self.queue(with: Self.items(chat: 1, 1...2_048)).hasRoom(at: Self.start))
    }
}
