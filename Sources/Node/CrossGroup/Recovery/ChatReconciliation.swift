import Base
import ChatTypes
import ClusterRequests
import Membership
import MembershipWire
import MessageWire
import Placement

/// After a restore or a recovery, compares the chats of one message group with those of a
/// membership group, a page at a time, and repairs what differs.
///
///     timeline ──a loss since the last agreement──▶ theirs ──▶ ours ──▶ agree ──▶ done
///
/// The membership group is authoritative. A chat that differs, or that the message group lacks,
/// gets a repair through the outbox. A chat that only the message group has loses all its members.
/// Every request may be retried.
package struct ChatReconciliation: Sendable {
    private enum Stage: Sendable {
        /// Asks only for the message group's timeline, which shows whether a loss needs repair. The
        /// answer to each `ChatSurvey`, a query for hashes of chats, includes the timeline. So this
        /// stage sends one that names no chat.
        case timeline
        /// Reads the chats that the message group has.
        case theirs(after: ChatID?)
        /// Asks which of the membership group's chats the message group lacks, from this index in
        /// its table of chats on.
        case ours(from: Int)
        /// Records in the membership group that the two groups agree as of this timeline.
        case agree(Timeline)
        case done
    }

    /// The most chats of the membership group that one step looks at. Most of them belong to other
    /// message groups.
    private static let scannedChatsMaximum = 8_192
    /// A step also ends once its chats have this many members in total.
    private static let membersMaximum = 20_000

    package let group: ReplicaGroupID
    private var stage = Stage.timeline
    /// The message group's timeline, once it is known to need reconciliation.
    package private(set) var timeline: Timeline?
    /// The repairs that the last page has called for. The last one is sent first.
    private var repairs: [ClusterRequest] = []
    /// Where the next page of `ours` begins; nil after the last.
    private var nextPlace: Int?

    package init(of group: ReplicaGroupID) { self.group = group }

    /// The next request. It stays the same until `take` has accepted its answer, and is nil when
    /// all is done.
    ///
    /// - Parameter accounts: the state of the membership group.
    package mutating func request(
        _ accounts: borrowing MembershipMachine, _ partitions: PartitionMap
    ) -> ClusterRequest? {
        if let repair = repairs.last { return repair }
        let own = accounts.group
        return switch stage {
        case .timeline: .groupQuery(.survey(.missing(among: [])), group)
        case .theirs(let last): .groupQuery(.survey(.all(after: last)), group)
        case .ours(let place):
            .groupQuery(.survey(.missing(among: page(from: place, accounts, partitions))), group)
        case .agree(let timeline): .recordIn(.timeline(.agree(group, timeline)), own)
        case .done: nil
        }
    }

    /// Returns false if the request must be retried later.
    package mutating func take(
        _ response: ClusterResponse, _ accounts: borrowing MembershipMachine
    ) -> Bool {
        if case .page(.surveyed(let found)) = response { return take(found, accounts) }
        if case .message(.changed) = response { return repairs.popLast() != nil }
        guard case .membership(let reply) = response, reply.decision == .recorded else {
            return false
        }
        if repairs.popLast() == nil { stage = .done }
        return true
    }

    private mutating func take(
        _ found: SurveyedChats, _ accounts: borrowing MembershipMachine
    ) -> Bool {
        guard let present = found.timeline else { return false }
        guard present == timeline else {
            // This is the first answer, or the group was recovered again.
            let isDue = accounts.mustReconcile(with: group, in: present)
            (timeline, stage) = isDue ? (present, .theirs(after: nil)) : (nil, .done)
            return true
        }
        planRepairs(of: found.chats, accounts)
        switch stage {
        case .theirs: stage = found.chats.last.map { .theirs(after: $0.chat) } ?? .ours(from: 0)
        case .ours: stage = nextPlace.map { .ours(from: $0) } ?? .agree(present)
        case .timeline, .agree, .done: break
        }
        return true
    }

    /// Compares the message group's hashes of these chats with the membership group's. An orphan is
    /// a chat that only the message group has.
    private mutating func planRepairs(
        of chats: [ChatDigest], _ accounts: borrowing MembershipMachine
    ) {
        var different: [ChatDigest] = []
        for digest in chats {
            // Other membership groups compare their own chats.
            guard accounts.holds(digest.chat) else { continue }
            switch accounts.compare(digest) {
            case .agrees: break
            case .differs: different.append(digest)
            case .orphan: repairs.append(Self.emptying(digest))
            case .undeleted: repairs.append(Self.repairing(digest, to: .deleted))
            }
        }
        guard !different.isEmpty else { return }
        repairs.append(.recordIn(.timeline(.repair(different)), accounts.group))
    }

    /// Removes all members of a chat that the membership group has lost. Its messages are not
    /// deleted. Such a chat has no outbox, so the change goes directly to the message group. No
    /// other change will ever follow.
    private static func emptying(_ orphan: ChatDigest) -> ClusterRequest {
        let empty = ChatImage(kind: .group, history: .joined, title: "", members: [])
        return repairing(orphan, to: empty)
    }

    /// A repair of a chat that has no outbox.
    private static func repairing(_ digest: ChatDigest, to image: ChatImage) -> ClusterRequest {
        let change = MembershipChange(
            chat: digest.chat, version: digest.version &+ 1, actor: UserID(0),
            action: .repair(image))
        return .command(.change(change), chat: digest.chat)
    }

    private mutating func page(
        from first: Int, _ accounts: borrowing MembershipMachine, _ partitions: PartitionMap
    ) -> [ChatID] {
        var (found, membersCount, place) = ([ChatID](), 0, first)
        while place < first + Self.scannedChatsMaximum, found.count < ChatSurvey.chatsMaximum,
            membersCount < Self.membersMaximum, let chat = accounts.chat(at: place)
        {
            place += 1
            guard partitions.group(of: chat.id) == group else { continue }
            found.append(chat.id)
            membersCount += chat.membersCount
        }
        nextPlace = accounts.chat(at: place) == nil ? nil : place
        return found
    }
}
