import Base
import ChatTypes
import MembershipWire
import MessageWire
import Placement

/// A user's settings of chats, and the share of them that each message group needs for a chat list.
///
/// A user with 9,000 archived chats has as many settings, and they seldom change. So the node keeps
/// them from one list to the next. The membership group then only confirms them, and a message
/// group gets only the digest of its share. A group that has not kept its share refuses the digest,
/// and the node then sends the share.
struct ListSettings: Sendable {
    struct Share: Sendable {
        var shown: ShownChats
        /// Nil if the share is so small that it is always sent whole.
        var digest: UInt64?
    }

    /// Fewer settings cost too little to be kept, or to risk a second query for them.
    static let keptMinimum: Int = 64

    let known: KnownSettings
    let all: SortedMap<ChatID, ChatSettings>
    private(set) var shares: SortedMap<ReplicaGroupID, Share> = SortedMap()
    private let plain: ShownChats
    /// The shares are right from `start` until the next muting ends.
    private var start: WallTime = WallTime(milliseconds: 0)
    private var end: WallTime?

    init(of user: UserID, in account: UserChatList) {
        var settings = SortedMap<ChatID, ChatSettings>()
        settings.reserveCapacity(account.settings.count)
        for (chat, own) in zip(account.settings, account.values) {
            settings.append(own, forKey: chat)
        }
        known = KnownSettings(in: account)
        all = settings
        plain = ShownChats(CountedChats(user: user, except: []), blocked: account.blocked)
    }

    /// Makes sure that these groups have shares. Returns whether it had to calculate them.
    @discardableResult
    mutating func divide(
        among groups: [ReplicaGroupID], of partitions: PartitionMap, at now: WallTime
    ) -> Bool {
        let isValid: Bool = start <= now && (end.map { now < $0 } ?? true)
        if isValid, groups.allSatisfy({ shares[$0] != nil }) { return false }
        let empty = Share(shown: plain, digest: nil)
        var new = SortedMap<ReplicaGroupID, Share>()
        for group in groups { new[group] = empty }
        (start, end) = (WallTime(milliseconds: 0), nil)
        for (chat, own) in all {
            new[partitions.group(of: chat), default: empty].shown.add(own, of: chat, at: now)
            if own.mutedUntil > now {
                end = min(end ?? own.mutedUntil, own.mutedUntil)
            } else {
                start = max(start, own.mutedUntil)
            }
        }
        new.updateEach { _, share in
            if share.shown.chatsCount >= Self.keptMinimum { share.digest = share.shown.digest }
        }
        shares = new
        return true
    }

    func shown(in group: ReplicaGroupID) -> ShownChats { shares[group]?.shown ?? plain }

    /// About the memory that this takes, in the settings of one chat.
    var weight: Int { all.count + shares.count + plain.blocked.count / 8 }
}

/// The large `ListSettings` of users who have lately asked this node for a chat list.
struct KeptSettings: Sendable {
    /// At this weight, about 12 MiB, all are forgotten.
    private static let weightMaximum: Int = 131_072

    private var users = HashTable<UserID, ListSettings>()
    private var weight: Int = 0

    subscript(user: UserID) -> ListSettings? { users[user] }

    mutating func keep(_ settings: ListSettings, of user: UserID) {
        weight -= users.removeValue(forKey: user)?.weight ?? 0
        guard settings.all.count >= ListSettings.keptMinimum,
            settings.known.position.timeline != TimelineID.lost
        else { return }
        if weight >= Self.weightMaximum { self = KeptSettings() }
        users[user] = settings
        weight += settings.weight
    }
}

extension ShownChats {
    fileprivate var chatsCount: Int {
        counted.except.count + counted.archived.count + cleared.count
    }

    /// - Precondition: chats are added in ascending order.
    fileprivate mutating func add(_ settings: ChatSettings, of chat: ChatID, at now: WallTime) {
        if let point = settings.returnsAfter(at: now) {
            counted.archived.append(ArchivedChat(chat: chat, point: point))
        } else if !settings.isCounted(at: now) {
            counted.except.append(chat)
        }
        if settings.hiddenThrough > .zero {
            cleared.append(ClearedChat(chat: chat, through: settings.hiddenThrough))
        }
    }
}
