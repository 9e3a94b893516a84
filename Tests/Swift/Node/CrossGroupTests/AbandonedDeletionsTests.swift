import Base
import CrossGroup
import Testing

@Suite("Deletions of accounts whose callers have given up")
struct AbandonedDeletionsTests {
    private var deletions = AbandonedDeletions()

    @Test mutating func `the leader leaves a deletion to a caller who goes on`() {
        for page: UInt64 in 1...10 {
            let user = due([1: page], atSeconds: Int(page) * 19)
            #expect(user == nil)
        }
    }

    @Test mutating func `the leader takes over, and sends one page at a time until the end`() {
        let users = [
            due([1: 5, 2: 5], atSeconds: 0), due([1: 5, 2: 5], atSeconds: 19),
            due([1: 5, 2: 5], atSeconds: 20), due([1: 6, 2: 5], atSeconds: 21),
            due([2: 5], atSeconds: 22), due([:], atSeconds: 23),
        ]
        #expect(users == [nil, nil, 1, 1, 2, nil])
    }

    private mutating func due(_ pages: [UInt64: UInt64], atSeconds seconds: Int) -> UInt64? {
        var unfinished = SortedMap<UserID, ChatID>()
        for (user, next) in pages { unfinished[UserID(user)] = ChatID(next) }
        let now = Instant(nanoseconds: 0) + Duration.seconds(seconds)
        return deletions.due(among: unfinished, requestTimeout: .seconds(10), at: now)?.rawValue
    }
}
