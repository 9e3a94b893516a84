import Base
import Hooks
import Testing

struct ReadElsewhereTests {
    @Test("a leave clears a recent notification, also after many others")
    func leaveAfterManyNotifications() {
        var reads = ReadElsewhere()
        let (chat, now) = (ChatID(1), Instant(nanoseconds: 0))
        for user in 1...UInt64(33_000) { reads.recordNotified(UserID(user), in: chat) }

        reads.recordLeave(of: UserID(40_000), from: chat, seq: .zero, at: now)
        #expect(reads.nextDue == nil)
        reads.recordLeave(of: UserID(32_000), from: chat, seq: .zero, at: now)
        #expect(reads.nextDue != nil)
    }
}
