import Base
import Hooks
import Testing

@Suite("How much a route sends after failures, and when")
struct HookRetriesTests {
    private static let start = Instant(nanoseconds: 0) + .seconds(1)
    private static let bad = HookEvent.Lane.chat(ChatID(1))
    private static let good = HookEvent.Lane.chat(ChatID(2))
    private static let refused = HookRetries.Failure(cause: .refused, reason: "400")
    private static let unreached = HookRetries.Failure(cause: .unreached, reason: "no route")

    @Test("the pauses for a server that cannot be reached double", arguments: [true, false])
    func pauses(isHook: Bool) {
        var retries = HookRetries(isHook ? .hook : .service)
        var now = Self.start
        var pauses: [Duration] = []
        for _ in 0..<11 {
            _ = retries.record(Self.unreached, of: [Self.bad], sent: now, at: now)
            let next = retries.retryTime(of: Self.good)
            pauses.append(next - now)
            now = next
        }
        let expected: [Int] = [1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]
        let longest: Int = isHook ? 32 : 300
        #expect(pauses == expected.map { Duration.seconds(min($0, longest)) })
    }

    @Test("requests that were in flight together count as one failure")
    func together() {
        var retries = HookRetries(.hook)
        for _ in 0..<8 {
            _ = retries.record(Self.unreached, of: [Self.bad], sent: Self.start, at: Self.start)
        }
        #expect(retries.retryTime(of: Self.good) == Self.start + .seconds(1))
    }

    @Test("the events of a refused request go into requests of half its size")
    func halves() {
        var retries = HookRetries(.hook)
        let lanes = (1...8).map { HookEvent.Lane.chat(ChatID($0)) }
        _ = retries.record(Self.refused, of: lanes, sent: Self.start, at: Self.start)
        #expect(retries.eventsMaximum(with: Self.bad) == 4)
        #expect(retries.retryTime(of: Self.bad) == Self.start)
    }

    @Test("an event that is refused alone delays only its own chat")
    func alone() {
        var retries = HookRetries(.hook)
        _ = retries.record(Self.refused, of: [Self.bad], sent: Self.start, at: Self.start)
        #expect(retries.retryTime(of: Self.bad) == Self.start + .seconds(1))
        #expect(retries.retryTime(of: Self.good) <= Self.start)
    }

    private static func notification(chat: UInt64, seq: UInt64 = 2, device: UInt64 = 7)
        -> HookEvent.Lane
    {
        .notification(DeviceID(device), .chat(ChatID(chat)), SequenceNumber(seq))
    }

    @Test("a notification that must wait delays neither another chat nor a newer message")
    func oneNotification() {
        var (retries, failure) = (HookRetries(.hook), Self.refused)
        failure.delay = .seconds(900)
        let failed = Self.notification(chat: 1)
        _ = retries.record(failure, of: [failed], sent: Self.start, at: Self.start)
        #expect(retries.retryTime(of: Self.notification(chat: 2)) <= Self.start)
        #expect(retries.retryTime(of: Self.notification(chat: 1, seq: 3)) <= Self.start)
        retries.recordSuccess(of: [Self.notification(chat: 2)], sent: Self.start, at: Self.start)
        #expect(retries.retryTime(of: failed) == Self.start + .seconds(900))
        #expect(retries.eventsMaximum(with: failed) == 1)
    }

    @Test("a device that fails in very many chats takes nobody's wait away")
    func manyChats() {
        var retries = HookRetries(.service)
        let last = [Self.notification(chat: 33_000), Self.notification(chat: 1, device: 8)]
        for lane in (1..<33_000 as Range<UInt64>).map({ Self.notification(chat: $0) }) + last {
            _ = retries.record(Self.refused, of: [lane], sent: Self.start, at: Self.start)
        }
        for lane in last { #expect(retries.retryTime(of: lane) > Self.start) }
    }

    @Test("a device that is over its quota waits in all chats, and no other device does")
    func throttled() {
        var (retries, failure) = (HookRetries(.service), Self.refused)
        failure.deviceDelay = .seconds(60)
        _ = retries.record(
            failure, of: [Self.notification(chat: 1)], sent: Self.start, at: Self.start)
        #expect(retries.retryTime(of: Self.notification(chat: 2)) == Self.start + .seconds(60))
        #expect(retries.retryTime(of: Self.notification(chat: 1, device: 8)) <= Self.start)
    }

    @Test("one device that fails in many chats does not slow the route down")
    func oneDevice() {
        var retries = HookRetries(.hook)
        for chat: UInt64 in 1...20 {
            _ = retries.record(
                Self.refused, of: [Self.notification(chat: chat)], sent: Self.start, at: Self.start)
        }
        #expect(retries.retryTime(of: Self.good) <= Self.start)
        #expect(retries.eventsMaximum(with: Self.notification(chat: 21)) == 1)
    }

    /// How long the lane's event is refused until it is left out; nil if that takes over two hours.
    private static func timeUntilSkipped(_ lane: HookEvent.Lane, othersPass: Bool) -> Duration? {
        var retries = HookRetries(.hook)
        var now = start
        while now - start < .seconds(7_200) {
            if retries.record(refused, of: [lane], sent: now, at: now) { return now - start }
            if othersPass { retries.recordSuccess(of: [good], sent: now, at: now) }
            now = retries.retryTime(of: lane)
        }
        return nil
    }

    @Test("a notification is left out after the server has refused it for an hour, but no others")
    func skipped() throws {
        let lane = Self.notification(chat: 1)
        let time = try #require(Self.timeUntilSkipped(lane, othersPass: true))
        #expect(time >= .seconds(3_600))
        #expect(time <= .seconds(3_901))
    }

    @Test("nothing is left out while the server accepts nothing, and an entry or a report never is")
    func kept() {
        #expect(Self.timeUntilSkipped(Self.notification(chat: 1), othersPass: false) == nil)
        #expect(Self.timeUntilSkipped(Self.bad, othersPass: true) == nil)
        #expect(Self.timeUntilSkipped(.reports, othersPass: true) == nil)
    }
}
