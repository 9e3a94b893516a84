import Base
import ClusterRequests
import CrossGroup
import MembershipWire
import MessageWire
import Placement
import Testing

extension PartitionMap {
    /// The membership groups after the first split.
    static let twoAccountGroups = PartitionMap(
        epoch: 2,
        shares: [
            GroupShare(ReplicaGroupID(100_000), partitions: 0..<512),
            GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024),
        ])

    /// The users with the smallest ids in the membership group at this place.
    func users(_ count: Int, at place: Int) -> [UserID] {
        let all = (UInt64(1)...).lazy.map { UserID($0) }
        return Array(all.filter { accountsGroup(of: $0) == membershipGroups[place] }.prefix(count))
    }
}

@Suite("Answers to senders that wait for blocks")
struct BlockChecksTests {
    private let start = Instant(nanoseconds: 0)
    private let groups = PartitionMap.twoAccountGroups.membershipGroups
    private let first = PartitionMap.twoAccountGroups.users(2, at: 0)
    private let second = PartitionMap.twoAccountGroups.users(2, at: 1)
    private let sender = UserID(9_999)

    private func hold(
        _ request: UInt64, unchecked: [UserID], in checks: inout BlockChecks,
        after delay: Duration = .zero
    ) {
        let posted = Posted(
            seq: SequenceNumber(1), ord: 1, time: WallTime(milliseconds: 0), isDuplicate: false,
            recipients: first + second)
        checks.hold(
            posted, from: (sender, ChatID(request)), for: RequestID(request), unchecked: unchecked,
            .twoAccountGroups, at: start + delay)
    }

    @Test("an answer waits for the group of each unchecked recipient, and leaves out blockers")
    func waitsForAll() {
        var checks = BlockChecks()
        hold(1, unchecked: first + second, in: &checks)
        let asked = checks.takeQueries(in: .oldestServed)
        #expect(asked.map(\.group) == groups)
        let pairs = second.map { UserBlock(by: $0, user: sender) }
        #expect(asked.last?.query == .privacy(.absencesHidden(among: pairs)))
        let early = checks.takeChecked(by: .found(.blocks([pairs[0]])), of: groups[1])
        #expect(early.isEmpty)
        let done = checks.takeChecked(by: .found(.blocks([])), of: groups[0])
        #expect(done.map(\.posted.recipients) == [first + [second[1]]])
        #expect(checks.nextDeadline == nil)
    }

    @Test("the same two users are checked for each chat, also after an earlier answer was late")
    func eachChat() {
        var checks = BlockChecks()
        hold(1, unchecked: first, in: &checks)
        for request in 2...3 as ClosedRange<UInt64> {
            hold(request, unchecked: [first[0]], in: &checks, after: .milliseconds(50))
        }
        let signs = [(1, 0), (1, 1), (2, 0), (3, 0)].map { (chat: UInt64, user: Int) in
            SignOfLife(.absence, of: first[user], in: ChatID(chat), to: [sender])
        }
        let asked = checks.takeQueries(in: .newest)
        #expect(asked.map(\.query) == [.privacy(.withheld(signs))])
        let late = checks.takeLate(at: start + .milliseconds(100))
        #expect(late.map(\.request) == [RequestID(1)])
        let answer = MembershipAnswer.withheld([[], [], [sender], []], privateReaders: [])
        let done = checks.takeChecked(by: .found(answer), of: groups[0])
        #expect(done.map(\.posted.recipients) == [[first[1]] + second, first + second])
    }

    @Test("a silent group costs only its own recipients, and delays no question to another")
    func silentGroup() {
        var checks = BlockChecks()
        hold(1, unchecked: first, in: &checks)
        _ = checks.takeQueries(in: .oldestServed)
        hold(2, unchecked: second, in: &checks)
        let asked = checks.takeQueries(in: .oldestServed)
        #expect(asked.map(\.group) == [groups[1]])
        let done = checks.takeChecked(by: .found(.blocks([])), of: groups[1])
        #expect(done.map(\.request) == [RequestID(2)])
        let late = checks.takeLate(at: start + .milliseconds(100))
        #expect(late.map(\.posted.recipients) == [second])
    }

    @Test("an answer that came after a question waits for the next one")
    func laterAnswer() {
        var checks = BlockChecks()
        hold(1, unchecked: first, in: &checks)
        _ = checks.takeQueries(in: .oldestServed)
        hold(2, unchecked: first, in: &checks)
        let done = checks.takeChecked(by: .failed(.noQuorum), of: groups[0])
        #expect(done.map(\.posted.recipients) == [second])
        let asked = checks.takeQueries(in: .oldestServed)
        #expect(asked.map(\.group) == [groups[0]])
    }
}
