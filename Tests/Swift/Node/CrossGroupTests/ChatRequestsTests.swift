import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import MembershipWire
import MessageWire
import Placement
import Replication
import Testing

@Suite("Requests that concern several message groups")
struct ChatRequestsTests {
    private static let start = Instant(nanoseconds: 0)
    private static let groups = [ReplicaGroupID(100), ReplicaGroupID(101)]
    private static let request = RequestID(1)

    private static let partitions = PartitionMap.balanced(shardsCount: 2)
    private static let accounts = ReplicaGroupID(2)

    /// What the membership group answers.
    private static func account(
        _ position: UInt64, _ count: UInt64, _ partitions: [UInt16]
    ) -> ClusterResponse {
        .found(
            .chatList(
                UserChatList(
                    position: position, count: count,
                    partitions: partitions.map { PartitionID($0) },
                    updates: UserUpdateList(through: LogIndex(77)))))
    }

    private static func head(_ chat: UInt64, at time: Int64) -> ChatHead {
        let last = ChatEntry(
            seq: SequenceNumber(1), ord: 0, time: WallTime(milliseconds: time), from: UserID(1),
            kind: .join, digest: 0)
        return ChatHead(
            chat: ChatID(chat), kind: .group, title: "", head: SequenceNumber(1), ord: 0,
            read: .zero, unread: 0, last: last, membersVersion: 1)
    }

    /// Chats in both groups.
    private static func asked(limit: Int = 3) -> ChatRequests {
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: Self.accounts)
        let wanted = ListRequest(user: UserID(1), since: [], before: nil, limit: limit)
        requests.askList(wanted, for: request)
        _ = requests.takeDirectives()
        requests.found(
            account(4, 9, [3, 900]),
            partitions, for: request, at: start)
        return requests
    }

    private static func list(
        _ heads: [ChatHead], through index: UInt64, isDone: Bool = true
    ) -> ClusterResponse {
        .page(
            .listIn(.unnamed, index: LogIndex(index), heads, isDone: isDone, totals: UnreadTotals())
        )
    }

    @Test func `thousands of lists that time out together are answered once, in their order`() {
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: Self.accounts)
        let wanted = ListRequest(user: UserID(1), since: [], before: nil, limit: 3)
        let numbers = (1...2_000 as ClosedRange<UInt64>).map { RequestID($0) }
        for number in numbers {
            requests.askList(wanted, for: number)
            requests.found(Self.account(4, 9, [3]), Self.partitions, for: number, at: Self.start)
        }
        requests.timeDidAdvance(to: Self.start + .seconds(1))
        var answered: [RequestID] = []
        for case .answer(let number, _) in requests.takeDirectives() { answered.append(number) }
        #expect(answered == numbers && requests.nextDeadline == nil)
    }

    @Test(arguments: [1, 3])
    func `a list defers only the queries for which its deadline allows`(limit: Int) {
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: Self.accounts)
        requests.queryDeferral = .milliseconds(325)
        let wanted = ListRequest(user: UserID(1), since: [], before: nil, limit: limit)
        requests.askList(wanted, for: Self.request)
        var flags = [requests.mayDeferLookUp(for: Self.request)]
        requests.found(
            Self.account(4, 9, [3, 900]), Self.partitions, for: Self.request, at: Self.start)
        flags.append(requests.mayDeferQuery(for: Self.request))
        requests.received(
            Self.list([], through: 1), from: Self.groups[0], Self.partitions, for: Self.request)
        flags.append(requests.mayDeferQuery(for: Self.request))
        #expect(flags == [limit > 1, true, false])
        #expect(requests.nextDeadline == Self.start + .milliseconds(1_125))
    }

    private static func answer(_ requests: inout ChatRequests) -> ListedChats? {
        guard case .answer(_, .list(let found))? = requests.takeDirectives().first else {
            return nil
        }
        return found
    }

    @Test("a page has the newest chats of all groups, as far as none can be missing between them")
    func merges() throws {
        var requests = Self.asked()
        var queried: [ReplicaGroupID] = []
        for case .query(.shownList, let group, _) in requests.takeDirectives() {
            queried.append(group)
        }
        #expect(queried == Self.groups)
        let some = [Self.head(1, at: 90), Self.head(2, at: 50)]
        requests.received(
            Self.list(some, through: 9, isDone: false), from: Self.groups[0], Self.partitions,
            for: Self.request)
        #expect(!requests.hasDirectives)
        let others = [Self.head(3, at: 70), Self.head(4, at: 40)]
        requests.received(
            Self.list(others, through: 5), from: Self.groups[1], Self.partitions, for: Self.request)
        let found = try #require(Self.answer(&requests))
        // The first group may have a chat between 50 and 40.
        #expect(found.heads.map(\.chat.rawValue) == [1, 3, 2])
        #expect(!found.isDone)
        #expect(found.stream == 4)
        #expect(found.positions.map(\.index.rawValue) == [9, 5, 77])
    }

    @Test("a page has no more chats than requested")
    func limits() throws {
        var requests = Self.asked(limit: 1)
        _ = requests.takeDirectives()
        for (number, group) in Self.groups.enumerated() {
            let heads = [Self.head(UInt64(number), at: Int64(number))]
            requests.received(
                Self.list(heads, through: 1), from: group, Self.partitions, for: Self.request)
        }
        let found = try #require(Self.answer(&requests))
        #expect(found.heads.map(\.chat.rawValue) == [1])
        #expect(!found.isDone)
    }

    @Test("a list without chats is answered at once, and a refusal is passed on")
    func endsEarly() {
        for (answer, isList) in [
            (Self.account(1, 0, []), true),
            (.found(.refused(.notFound)), false),
        ] {
            var requests = ChatRequests(
                markInterval: .milliseconds(100), accountsGroup: Self.accounts)
            let wanted = ListRequest(user: UserID(1), since: [], before: nil, limit: 2)
            requests.askList(wanted, for: Self.request)
            _ = requests.takeDirectives()
            requests.found(answer, Self.partitions, for: Self.request, at: Self.start)
            #expect((Self.answer(&requests)?.isDone == true) == isList)
        }
    }

    @Test("a group that fails or is late costs its own chats only", arguments: [true, false])
    func leavesOut(isLate: Bool) throws {
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: Self.accounts)
        let since = HeadsPosition(group: Self.groups[0], index: LogIndex(3))
        let wanted = ListRequest(user: UserID(1), since: [since], before: nil, limit: 3)
        requests.askList(wanted, for: Self.request)
        requests.found(
            Self.account(4, 9, [3, 900]), Self.partitions, for: Self.request, at: Self.start)
        _ = requests.takeDirectives()
        if !isLate {
            requests.received(
                .failed(.noQuorum), from: Self.groups[0], Self.partitions, for: Self.request)
        }
        #expect(!requests.hasDirectives)
        requests.received(
            Self.list([Self.head(3, at: 70)], through: 7), from: Self.groups[1], Self.partitions,
            for: Self.request)
        #expect(requests.hasDirectives != isLate)
        if isLate {
            let deadline = try #require(requests.nextDeadline)
            #expect(deadline < Self.start + .seconds(1))
            requests.timeDidAdvance(to: deadline)
        }
        let found = try #require(Self.answer(&requests))
        #expect(found.heads.map(\.chat.rawValue) == [3])
        #expect(found.positions.map(\.group) == [Self.groups[1], Self.accounts])
        #expect(found.missing == [since])
        #expect(requests.nextDeadline == nil)
        // Its answer comes too late.
        requests.received(
            Self.list([], through: 9), from: Self.groups[0], Self.partitions, for: Self.request)
        #expect(!requests.hasDirectives)
    }

    private static let halves = [ReplicaGroupID(2_000), ReplicaGroupID(2_001)]
    /// After a split of the first group.
    private static let split = partitions.succeeded(by: [
        GroupShare(halves[0], partitions: 0..<256), GroupShare(halves[1], partitions: 256..<512),
    ])

    @Test("the successors answer for a group that has ended, and the other answers hold")
    func asksSuccessors() throws {
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: Self.accounts)
        let since = (Self.groups + [Self.accounts]).map {
            HeadsPosition(group: $0, index: .init(3))
        }
        let wanted = ListRequest(user: UserID(1), since: since, before: nil, limit: 3)
        requests.askList(wanted, for: Self.request)
        requests.found(
            Self.account(4, 9, [3, 300, 900]), Self.partitions, for: Self.request, at: Self.start)
        _ = requests.takeDirectives()
        let other = Self.list([Self.head(3, at: 70)], through: 7)
        requests.received(other, from: Self.groups[1], Self.partitions, for: Self.request)
        requests.received(.failed(.groupEnded), from: Self.groups[0], Self.split, for: Self.request)
        for case .query(.shownList(_, .zero, _, _, _), let group, _) in requests.takeDirectives() {
            let heads = [Self.head(UInt64(group.rawValue), at: Int64(group.rawValue))]
            requests.received(
                Self.list(heads, through: 9), from: group, Self.split, for: Self.request)
        }
        let found = try #require(Self.answer(&requests))
        #expect(found.heads.map(\.chat.rawValue) == [2_001, 2_000, 3])
        #expect(found.missing.isEmpty && found.isDone && !found.isOutdated)
        #expect(found.ended == [Self.groups[0]])
    }

    @Test("a page ends with the share of a group that has ended after its first answer")
    func endsAfterShare() throws {
        var requests = Self.asked(limit: 20)
        let (parent, share) = (Self.groups[0], (1...15).map { Self.head($0, at: 99 - Int64($0)) })
        requests.received(
            Self.list(share, through: 9, isDone: false), from: parent, Self.split, for: Self.request
        )
        requests.received(
            Self.list([], through: 5), from: Self.groups[1], Self.split, for: Self.request)
        #expect(requests.takeDirectives().count == 3)
        requests.received(.failed(.groupEnded), from: parent, Self.split, for: Self.request)
        let found = try #require(Self.answer(&requests))
        let rows: [EncodedRow] = share.map { EncodedRow($0) }
        #expect(found.heads == rows && found.missing.isEmpty && !found.isDone)
    }

    @Test("a parent's cursor is outdated only by a later recovery", arguments: [2, 4] as [UInt64])
    func parentRecovered(at index: UInt64) throws {
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: Self.accounts)
        let since = [Self.groups[0], Self.accounts].map {
            HeadsPosition(group: $0, index: .init(3))
        }
        let wanted = ListRequest(user: UserID(1), since: since, before: nil, limit: 3)
        requests.askList(wanted, for: Self.request)
        var account = UserChatList(
            position: 1, count: 1, partitions: [PartitionID(3)],
            updates: UserUpdateList(through: LogIndex(77)))
        account.lastRecovery = LogIndex(index)
        requests.found(.found(.chatList(account)), Self.split, for: Self.request, at: Self.start)
        _ = requests.takeDirectives()
        requests.received(
            Self.list([], through: 9), from: Self.halves[0], Self.split, for: Self.request)
        #expect(Self.answer(&requests)?.isOutdated == (index == 4))
    }

    @Test("a user's position stands under the first membership group, whichever has the account")
    func positionAfterSplit() {
        let first = GroupNumbers.membership
        var requests = ChatRequests(markInterval: .milliseconds(100), accountsGroup: first)
        let successor = GroupShare(ReplicaGroupID(100_000), partitions: .allPartitions)
        let since = [HeadsPosition(group: first, index: LogIndex(70))]
        requests.askList(
            ListRequest(user: UserID(1), since: since, before: nil, limit: 3),
            among: PartitionMap(epoch: 2, shares: [successor]), for: Self.request)
        requests.found(Self.account(1, 0, []), Self.partitions, for: Self.request, at: Self.start)
        let taken = requests.takeDirectives()
        guard case .lookUp(let query, _)? = taken.first,
            case .answer(_, .list(let page))? = taken.last
        else {
            Issue.record("no list: \(taken)")
            return
        }
        #expect(query == .chatList(user: UserID(1), since: LogIndex(70)))
        #expect(page.positions == [HeadsPosition(group: first, index: LogIndex(77))])
        #expect(page.ended.isEmpty)
    }
}
