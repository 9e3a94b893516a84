import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// Makes the push notifications for a batch of chat members. It looks up their contents just before
/// they are sent, in four steps:
///
///     devices ──▶ messages ──▶ names ──▶ totals
///
/// The totals are each user's unread count over all chats, for the badge on the app's icon. A
/// *silent event* is a notification that shows nothing, and only corrects that badge or removes an
/// earlier notification.
struct NotificationBatch: Sendable {
    /// A member who may need a notification of one chat.
    struct Member: Sendable {
        let chat: ChatID
        let user: UserID
        /// The messages up to this `seq` were handled. For a silent event, how far the member has
        /// read.
        var after: SequenceNumber
        /// False if no message after `after` mentions the member.
        var mayBeMentioned = true
        /// Whether the only news for the member is being added to the chat.
        var isOnlyJoin = false
        /// Whether the member gets a silent event, which has a new unread total and no message.
        var isSilent = false
        /// Whether the silent event is left out if it would have no total.
        var needsTotal = false
        /// Whether the silent event is left out if the chat is a chat request that the member has
        /// not accepted.
        var skipsRequest = false
        /// The devices to notify; nil for all of the member's devices.
        var devices: Set<DeviceID>?
    }

    enum Step: Sendable {
        case ask(ClusterRequest)
        /// Like `ask`. If the message groups do not answer soon, call `next` with nil.
        case askForTotals(ClusterRequest)
        case done([HookEvent])
        case failed
    }

    private enum Phase: Sendable { case devices, messages, names, totals }

    /// The notification for one member, while the batch collects what it shows.
    private struct Notice: Sendable {
        let member: Member
        /// What the message group is asked, to find the message to show.
        let wanted: WantedNotice
        let devices: [PushDevice]
        /// Which of the user's chats and messages count for the unread total.
        let counted: ShownChats
        /// The partitions with the user's chats. Their message groups are asked for the total.
        let partitions: [PartitionID]
        /// The friends who may have added the user to a group chat within the last day.
        let addingFriends: [UserID]
        var message: NoticeMessage?

        /// Whether the entry may cause a notification. A join entry does so only if a stranger (by
        /// a chat request) or a friend has added the member, and not an import or a server key.
        func mayNotify(with found: NoticeMessage) -> Bool {
            found.entry.kind != .join || found.isRequest || addingFriends.contains(found.entry.from)
        }

        var lacksMessage: Bool { !member.isSilent && message == nil }
    }

    let members: [Member]
    private let group: ReplicaGroupID
    /// Where the notifications go. It decides which devices are served, and makes their events.
    private let target: NotificationTarget
    private var phase = Phase.devices
    /// Whether the batch has asked for unread totals and has not got them.
    private(set) var lacksTotals = false
    private var beganAt: WallTime?
    private var notices: [Notice] = []
    /// The profiles of the messages' senders, for their names.
    private var senders: [Profile] = []
    /// The users whose totals were asked for, each once.
    private var countedUsers: [UserID] = []

    init(of members: [Member], in group: ReplicaGroupID, for target: NotificationTarget) {
        self.members = members
        self.group = group
        self.target = target
    }

    /// The members who may get an event.
    var chosen: [Member] { notices.map(\.member) }

    mutating func begin(at time: WallTime) -> Step {
        beganAt = time
        let users = Set(members.map(\.user)).sorted()
        return .ask(.lookUp(.filteringRecipients(among: users, at: time)))
    }

    /// Takes the answer to the last step's request, and returns the next step.
    mutating func next(_ answer: ClusterResponse?) -> Step {
        switch (phase, answer) {
        case (.devices, .found(.filteringRecipients(let recipients))):
            choose(among: recipients)
            return askForMessages()
        case (.messages, .page(.notices(let messages))) where !messages.isEmpty:
            record(messages)
            return askForMessages()
        case (.names, .found(.profiles(let profiles))):
            senders = profiles
            return askForTotals()
        case (.totals, .page(.totals(let totals))) where totals.count == countedUsers.count:
            return .done(events(with: totals))
        case (.totals, _):
            lacksTotals = true
            return .done(events(with: nil))
        case (.devices, _), (.messages, _), (.names, _): return .failed
        }
    }

    /// Selects the members and devices to notify, by each member's settings, such as muting.
    private mutating func choose(among recipients: [FilteringRecipient]) {
        notices = members.compactMap { member in
            guard let own = recipients.first(where: { $0.recipient.user == member.user }),
                member.isSilent || !isMuted(member.chat, by: own.recipient)
            else { return nil }
            let isMentionsOnly = own.recipient.mentionsOnly.contains(member.chat)
            let devices = own.recipient.devices.filter {
                target.serves($0) && member.devices?.contains($0.device) != false
            }
            guard !devices.isEmpty, !isMentionsOnly || member.mayBeMentioned else { return nil }
            var wanted = WantedNotice(
                chat: member.chat, user: member.user,
                after: max(member.after, own.cleared.through(in: member.chat)),
                isMentionsOnly: isMentionsOnly, blocked: own.blocked)
            // A chat request causes either one notification ("rings once") or none.
            if own.requests.ringing.contains(member.chat) { wanted.request = .ringsOnce }
            if own.requests.silent.contains(member.chat) { wanted.request = .silent }
            guard wanted.request == nil || !member.skipsRequest else { return nil }
            wanted.wantsJoin =
                target.wantsJoins && !isMentionsOnly
                && (wanted.request.map { $0 == .ringsOnce } ?? !own.requests.addingFriends.isEmpty)
            guard wanted.wantsJoin || !member.isOnlyJoin else { return nil }
            return Notice(
                member: member, wanted: wanted, devices: devices,
                counted: ShownChats(of: own), partitions: own.partitions(including: member.chat),
                addingFriends: own.requests.addingFriends)
        }
    }

    private func isMuted(_ chat: ChatID, by recipient: PushRecipient) -> Bool {
        if isPlanted(.mutedChatNotified) { return false }
        return recipient.muted.contains(chat)
    }

    /// Asks for the messages that are still missing. Long messages can need several queries.
    private mutating func askForMessages() -> Step {
        guard !notices.isEmpty else { return .done([]) }
        let missing = notices.filter(\.lacksMessage).map(\.wanted)
        phase = missing.isEmpty ? .names : .messages
        guard missing.isEmpty else { return .ask(.groupQuery(.notices(missing), group)) }
        let users = Set(notices.compactMap(\.message?.entry.from)).sorted()
        return users.isEmpty ? askForTotals() : .ask(.lookUp(.people(users)))
    }

    /// Takes the messages for the first notices that lack one. Drops a notice whose message must
    /// not notify.
    private mutating func record(_ messages: [NoticeMessage?]) {
        var messages = messages[...]
        let (target, now) = (self.target, beganAt)
        notices = notices.compactMap { notice in
            guard notice.lacksMessage, let answered = messages.popFirst() else { return notice }
            if let answered, let now, target.isStale(answered, at: now) { return nil }
            var complete = notice
            complete.message = answered
            return answered.map(notice.mayNotify) == true ? complete : nil
        }
    }

    private mutating func askForTotals() -> Step {
        guard target.hasBadges else { return .done(events(with: nil)) }
        var counted: [ShownChats] = []
        var partitions: [[PartitionID]] = []
        for notice in notices {
            if let place = countedUsers.firstIndex(of: notice.member.user) {
                // A user's notices differ only in the partition of their own chat, which is last.
                if let own = notice.partitions.last, !partitions[place].contains(own) {
                    partitions[place].append(own)
                }
            } else {
                countedUsers.append(notice.member.user)
                counted.append(notice.counted)
                partitions.append(notice.partitions)
            }
        }
        phase = .totals
        return .askForTotals(.merged(.shownTotals(counted), partitions: partitions))
    }

    private func events(with totals: [UnreadTotals]?) -> [HookEvent] {
        notices.flatMap { notice -> [HookEvent] in
            let member = notice.member
            let total = countedUsers.firstIndex(of: member.user).flatMap { totals?[$0].messages }
            guard total != nil || !member.needsTotal else { return [] }
            let sender = senders.first { $0.user == notice.message?.entry.from }
            return notice.devices.map { device in
                var receiver = HookEvent.Receiver(user: member.user, device: device)
                receiver.isSilent = member.isSilent
                receiver.isRequest = notice.message?.isRequest == true
                receiver.madeAt = member.isSilent ? beganAt : nil
                return notice.message.map {
                    target.event($0, in: member.chat, from: sender, for: receiver, total: total)
                } ?? target.event(read: member.after, in: member.chat, for: receiver, total: total)
            }
        }
    }
}

extension FilteringRecipient {
    /// The partitions whose chats count for the user's total. A new chat can notify before it is in
    /// the user's chat list, so its partition is added.
    fileprivate func partitions(including chat: ChatID) -> [PartitionID] {
        let own = PartitionID.of(chat: chat)
        let place = partitions.indices.lowerBound { partitions[$0] < own }
        return place < partitions.count && partitions[place] == own
            ? partitions : partitions + [own]
    }
}

extension ShownChats {
    /// What the recipient's badge counts.
    init(of own: FilteringRecipient) {
        let recipient = own.recipient
        let counted = CountedChats(
            user: recipient.user, except: recipient.uncounted, archived: recipient.archived)
        self.init(counted, cleared: own.cleared, blocked: own.blocked)
    }
}
