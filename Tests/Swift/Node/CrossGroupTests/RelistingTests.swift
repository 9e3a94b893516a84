import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import MembershipWire
import MessageWire
import Placement
import Testing

@Suite("Rows that a list repeats although their chats have not changed")
struct RelistingTests {
    private static let partitions = PartitionMap.balanced(shardsCount: 2)
    private static let chat = ChatID(1)
    /// The group of `chat`.
    private static let own = partitions.group(of: chat)
    private static let other = ReplicaGroupID(own == ReplicaGroupID(100) ? 101 : 100)
    private static let accounts = ReplicaGroupID(1)
    private static let known = LogIndex(30)

    /// A list whose cursor has `known` for all groups.
    private struct Scene {
        private var requests = ChatRequests(
            markInterval: .milliseconds(100), accountsGroup: accounts)
        private let request = RequestID(1)
        /// The index from which each group was asked for rows.
        private(set) var since: [ReplicaGroupID: LogIndex] = [:]
        private(set) var page: ListedChats?

        /// - Parameter groups: those in which the account lists chats.
        init(
            _ updates: [UserUpdate], isComplete: Bool = true,
            groups: [ReplicaGroupID] = [own, other]
        ) {
            let cursor = [accounts, own, other].map { HeadsPosition(group: $0, index: known) }
            let wanted = ListRequest(user: UserID(1), since: cursor, before: nil, limit: 3)
            requests.askList(wanted, for: request)
            let listed = [PartitionID(3), PartitionID(900)].filter {
                groups.contains(partitions.group(of: $0))
            }
            let account = UserChatList(
                position: 1, count: 2, partitions: listed,
                updates: UserUpdateList(through: LogIndex(77), updates, isComplete: isComplete))
            requests.found(
                .found(.chatList(account)), partitions, for: request, at: Instant(nanoseconds: 0))
        }

        /// Answers all queries. The user is a member of `chat` or not.
        mutating func run(isMember: Bool = true, failing: ReplicaGroupID? = nil) {
            while requests.hasDirectives {
                for directive in requests.takeDirectives() {
                    if case .answer(_, .list(let found)) = directive { page = found }
                    guard case .query(let query, let group, _) = directive else { continue }
                    let response: ClusterResponse =
                        group == failing ? .failed(.noQuorum) : answer(query, group, isMember)
                    requests.received(response, from: group, partitions, for: request)
                }
            }
        }

        private mutating func answer(
            _ query: MessageQuery, _ group: ReplicaGroupID, _ isMember: Bool
        ) -> ClusterResponse {
            if case .shownList(_, let index, _, _, _) = query {
                since[group] = index
                return .page(
                    .listIn(.unnamed, index: LogIndex(40), [], isDone: true, totals: UnreadTotals())
                )
            }
            #expect(query == .heads(user: UserID(1), chats: [chat], since: .zero) && group == own)
            let head = ChatHead(
                chat: chat, kind: .group, title: "", head: SequenceNumber(1), ord: 0, read: .zero,
                unread: 0, last: nil, membersVersion: 1)
            return .page(.heads(index: LogIndex(39), isMember ? [head] : []))
        }
    }

    @Test(arguments: [.requested, .sent, .accepted, .declined, .removed] as [FriendChange])
    func `any change of a relation may have replaced the end of a block`(change: FriendChange) {
        var scene = Scene([.friend(UserID(8), change)])
        scene.run()
        #expect(scene.since == [Self.own: .zero, Self.other: .zero])
    }

    @Test(arguments: [true, false])
    func `a removal repeats its group's rows only if the user is a member again`(isMember: Bool) {
        var scene = Scene([.left(Self.chat)])
        scene.run(isMember: isMember)
        #expect(scene.since == [Self.own: isMember ? .zero : Self.known, Self.other: Self.known])
        #expect(scene.page?.heads == [] && scene.page?.missing == [] && scene.page?.ended == [])
        #expect(scene.page?.positions.map(\.index.rawValue) == [40, 40, 77])
    }

    @Test func `a removal from a group that is not asked drops its position`() {
        var scene = Scene([.left(Self.chat)], groups: [Self.other])
        scene.run()
        #expect(scene.since == [Self.other: Self.known])
        #expect(scene.page?.ended == [Self.own])
    }

    @Test func `more removals than one query takes repeat the rows without a question`() {
        var scene = Scene((1...200).map { .left(ChatID($0)) })
        scene.run()
        #expect(scene.since == [Self.own: .zero, Self.other: .zero])
    }

    @Test(arguments: [0, 5] as [UInt64])
    func `the settings of a cleared chat repeat its group's rows`(cleared: UInt64) {
        var settings = ChatSettings()
        (settings.isPinned, settings.hiddenThrough) = (true, SequenceNumber(cleared))
        var scene = Scene([.settings(Self.chat, settings), .data(key: "theme", version: 1)])
        scene.run()
        #expect(
            scene.since == [Self.own: cleared > 0 ? .zero : Self.known, Self.other: Self.known])
    }

    @Test(arguments: [false, true])
    func `the end of a clearing repeats its group's rows unless the user has left`(hasLeft: Bool) {
        var updates = [UserUpdate.uncleared(Self.chat)]
        if hasLeft { updates.append(.left(Self.chat)) }
        var scene = Scene(updates)
        scene.run(isMember: !hasLeft)
        #expect(scene.since == [Self.own: hasLeft ? Self.known : .zero, Self.other: Self.known])
    }

    @Test func `a page for which updates are forgotten has all rows`() {
        var scene = Scene([], isComplete: false)
        scene.run()
        #expect(scene.since == [Self.own: .zero, Self.other: .zero])
    }

    @Test(arguments: [UserUpdate.friend(UserID(8), .blocked), .left(ChatID(1))])
    func `a group that does not answer still owes all its rows`(update: UserUpdate) {
        var scene = Scene([update])
        scene.run(failing: Self.own)
        #expect(scene.page?.missing == [HeadsPosition(group: Self.own, index: .zero)])
    }
}
