import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import MembershipWire
import MessageWire
import Placement
import Testing

@Suite("Blocks, thread marks and lists of threads across groups")
struct UnreadRequestsTests {
    private let start = Instant(nanoseconds: 0)
    private let partitions = PartitionMap.balanced(shardsCount: 2)
    private let group = ReplicaGroupID(100)
    private let user = UserID(1)
    private var requests = ChatRequests(
        markInterval: .milliseconds(100), accountsGroup: ReplicaGroupID(2))

    @Test(arguments: [(nil, 3), (.blocked, 0), (.removed, 0)] as [(FriendChange?, UInt64)])
    mutating func `a list brings her blocks, and has all rows after one begins or ends`(
        change: FriendChange?, since: UInt64
    ) {
        let positions = [group, ReplicaGroupID(2)].map {
            HeadsPosition(group: $0, index: LogIndex(3))
        }
        let wanted = ListRequest(user: user, since: positions, before: nil, limit: 3)
        requests.askList(wanted, for: RequestID(1))
        let updates = change.map { [UserUpdate.friend(UserID(8), $0)] } ?? []
        var account = UserChatList(
            position: 1, count: 1, partitions: [PartitionID(3)],
            updates: UserUpdateList(through: LogIndex(77), updates))
        account.blocked = [UserID(9)]
        requests.found(.found(.chatList(account)), partitions, for: RequestID(1), at: start)
        var asked: [HiddenMessages] = []
        for case .query(.shownList(let shown, let index, _, _, _), _, _)
            in requests.takeDirectives()
        {
            #expect(index == LogIndex(since))
            asked.append(shown[ChatID(1)])
        }
        #expect(asked == [HiddenMessages(from: [UserID(9)])])
    }

    @Test mutating func `a group gets the settings of its own chats only`() {
        let wanted = ListRequest(user: user, since: [], before: nil, limit: 3)
        requests.askList(wanted, for: RequestID(1))
        let chats: [ChatID] = (1...40).map { ChatID(UInt64($0)) }
        var archived = ChatSettings()
        archived.isArchived = true
        let account = UserChatList(
            position: 1, count: 40, partitions: PartitionID.everyPartition, settings: chats,
            values: [ChatSettings](repeating: archived, count: chats.count),
            updates: UserUpdateList(through: LogIndex(77), []))
        requests.found(.found(.chatList(account)), partitions, for: RequestID(1), at: start)
        let map = partitions
        var sent: [ChatID] = []
        for case .query(.shownList(let shown, _, _, _, _), let asked, _)
            in requests.takeDirectives()
        {
            let own: [ChatID] = chats.filter { map.group(of: $0) == asked }
            #expect(shown.counted.except == own)
            sent += shown.counted.except
        }
        #expect(sent.sorted() == chats)
    }

    /// Asks for a list of a user who has muted 400 chats until time 100. Returns the queries.
    private mutating func askMuted(_ number: UInt64, at milliseconds: Int64) -> [MessageQuery] {
        requests.askList(
            ListRequest(user: user, since: [], before: nil, limit: 3), for: RequestID(number),
            at: WallTime(milliseconds: milliseconds), in: .eighth)
        var account = UserChatList(
            position: 1, count: 400, partitions: PartitionID.everyPartition,
            updates: UserUpdateList(through: LogIndex(77), []))
        for case .lookUp(.chatList(_, _, _, let known), _) in requests.takeDirectives() {
            account.hasSameSettings = known != nil
        }
        if !account.hasSameSettings {
            var muted = ChatSettings()
            muted.mutedUntil = WallTime(milliseconds: 100)
            account.settings = (1...400).map { ChatID(UInt64($0)) }
            account.values = [ChatSettings](repeating: muted, count: 400)
        }
        requests.found(.found(.chatList(account)), partitions, for: RequestID(number), at: start)
        return takeQueries()
    }

    private mutating func takeQueries() -> [MessageQuery] {
        var queries: [MessageQuery] = []
        for case .query(let query, group, _) in requests.takeDirectives() { queries.append(query) }
        return queries
    }

    @Test mutating func `a group gets known settings as a digest, unless it asks or a muting ends`()
    {
        let first = askMuted(1, at: 10)
        guard case .shownList(let shown, _, _, let limit, _)? = first.first else {
            Issue.record("no list in \(first)")
            return
        }
        #expect(shown.counted.except.count > 100)
        let second = askMuted(2, at: 20)
        let kept = MessageQuery.keptList(
            user: user, digest: shown.digest, since: .zero, before: nil, limit: limit, seen: nil)
        #expect(second == [kept])
        requests.received(.page(.refused(.notFound)), from: group, partitions, for: RequestID(2))
        let repeated = takeQueries()
        #expect(repeated == first)
        let third = askMuted(3, at: 100)
        let plain = ShownChats(CountedChats(user: user, except: []))
        #expect(third == [.shownList(plain, since: .zero, before: nil, limit: limit)])
    }

    @Test mutating func `marks are merged by read scope, and none reads more than it did`() throws {
        func mark(_ seq: UInt64, in readScopes: ThreadFilter) -> Mark {
            Mark(chat: ChatID(1), user: UserID(1), read: SequenceNumber(seq), in: readScopes)
        }
        let (one, other) = (
            ThreadFilter.replies(to: SequenceNumber(2)), ThreadFilter.replies(to: SequenceNumber(3))
        )
        for added in [
            mark(8, in: one), mark(9, in: .withoutReplies), mark(7, in: other),
            mark(5, in: .everything), mark(6, in: one),
        ] {
            requests.add(CollectedMark(added), to: group, at: start)
        }
        requests.timeDidAdvance(to: try #require(requests.nextDeadline))
        var proposed: [Mark] = []
        for case .propose(let marks, _) in requests.takeDirectives() {
            proposed += marks.map(\.mark)
        }
        var main = mark(9, in: .everything)
        main.threads = .all(through: SequenceNumber(5))
        #expect(proposed == [main, mark(8, in: one), mark(7, in: other)])
    }

    @Test func `threads of two groups are merged as far as both have looked`() {
        func thread(at time: Int64) -> FoundThread {
            FoundThread(
                at: EntryPlace(time: WallTime(milliseconds: time), chat: ChatID(1), seq: .zero),
                first: nil, replies: Replies(count: 1, last: .zero, users: []),
                state: ThreadState(read: .zero, isFollowing: true))
        }
        func page(_ times: [Int64], reached: Int64?) -> ClusterResponse {
            .page(
                .threads(
                    FoundThreads(times.map(thread), reached: reached.map { thread(at: $0).place })))
        }
        var queries = MergedQueries<Int>()
        let query = ThreadQuery(ShownChats(CountedChats(user: user, except: [])), limit: 2)
        let (request, asked) = queries.begin(
            .threads(query), in: [PartitionID.everyPartition], partitions, for: 0)
        _ = queries.received(
            page([90, 50], reached: 50), from: asked[0].group, partitions, for: request)
        let outcome = queries.received(
            page([70, 40], reached: nil), from: asked[1].group, partitions, for: request)
        guard case .answer(let merged, _)? = outcome else {
            Issue.record("no answer")
            return
        }
        #expect(merged == page([90, 70, 50], reached: 50))
    }

    @Test(arguments: [4, 256])
    func `a group is asked for the totals of its own users only`(groupsCount: Int) {
        let map = PartitionMap.balanced(shardsCount: groupsCount)
        let (low, high) = (PartitionID(0), PartitionID(1_000))
        let users = (1...3).map { ShownChats(CountedChats(user: UserID($0), except: [])) }
        var queries = MergedQueries<Int>()
        let (request, asked) = queries.begin(
            .shownTotals(users), in: [[high], [], [low, PartitionID(1), high]], map, for: 0)
        #expect(asked.map { $0.group } == [map.group(of: low), map.group(of: high)])
        let parts: [MessageQuery] = [.shownTotals([users[2]]), .shownTotals([users[0], users[2]])]
        #expect(asked.map { $0.payload } == parts.map { $0.encoded() })

        func totals(_ counts: UInt64...) -> ClusterResponse {
            .page(.totals(counts.map { UnreadTotals(messages: $0) }))
        }
        _ = queries.received(totals(1, 2), from: map.group(of: high), map, for: request)
        let outcome = queries.received(totals(4), from: map.group(of: low), map, for: request)
        guard case .answer(let merged, _)? = outcome else {
            Issue.record("no answer")
            return
        }
        #expect(merged == totals(1, 0, 6))
    }

    @Test func `a user without chats asks one group`() {
        let search = Search(user: user, words: "?", chat: nil, before: nil, limit: 1)
        var queries = MergedQueries<Int>()
        let asked = queries.begin(.search(search), in: [[]], partitions, for: 0).subrequests
        #expect(asked.count == 1)
    }
}
