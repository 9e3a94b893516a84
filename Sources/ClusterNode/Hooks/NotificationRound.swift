import Base
import Gateway
import Membership
import Messages
import Settings

/// Turns spans of chats into push notifications: one for each device of each member who is not
/// there, for the newest message.
///
///     finding ──▶ waiting ──▶ checking ──▶ for some members at a time: devices ──▶ entries ──▶
///   totals
struct NotificationRound: Sendable {
    enum Output: Sendable {
        case step(HookReader.Step)
        /// Call `next` again when they are posted.
        case events([HookEvent])
        case done
        case failed
    }

    private enum Phase: Sendable {
        case finding, waiting, waitingForPongs, checking, devices, entries, totals, posting
    }

    private struct Notice: Sendable {
        let message: UnreadMessage
        let seq: SequenceNumber
        let recipient: PushRecipient
        var found: FoundEntry?
    }

    /// Members have this long to read a message.
    private static let readingTime: Duration = .seconds(2)
    /// Sockets have this much longer to answer.
    private static let pongTime: Duration = .seconds(1)
    /// A group without a quorum must not delay the notifications of others.
    private static let totalsTimeout: Duration = .seconds(1)

    private let group: ReplicaGroupID
    private let spans: [ChatSpan]
    private var phase = Phase.finding
    /// Whether each user with a socket has answered. Only used for look-ups.
    private var probed: [UserID: Bool] = [:]
    /// Nil until it is known who needs a notification.
    private var remaining: ArraySlice<UnreadMessage>?
    private var notices: [Notice] = []
    private var lacksTotals = false

    init(of spans: [ChatSpan], in group: ReplicaGroupID) {
        self.spans = spans
        self.group = group
    }

    var unfinishedChats: [ChatID] {
        (remaining?.map(\.chat) ?? spans.map(\.chat)) + notices.map(\.message.chat)
    }

    mutating func expectPongs(of users: [UserID]) { for user in users { probed[user] = false } }

    mutating func notePresent(_ user: UserID) { probed[user]? = true }

    mutating func leaveOut(_ chat: ChatID) { remaining?.removeAll { $0.chat == chat } }

    mutating func next(_ event: HookReader.Event, at now: Moment) -> Output {
        switch (phase, event) {
        case (.finding, .answered(.page(.unread(let messages)))):
            guard !messages.isEmpty else { return .done }
            return enter(
                .waiting,
                .probe(Set(messages.map(\.user)).sorted(), until: now.monotonic + Self.readingTime))
        case (.waiting, _) where probed.values.contains(false):
            return enter(.waitingForPongs, .wait(until: now.monotonic + Self.pongTime))
        case (.waiting, _), (.waitingForPongs, _):
            return enter(.checking, .ask(.groupQuery(.unread(spans), group)))
        case (.checking, .answered(.page(.unread(let messages)))):
            remaining = messages.filter { probed[$0.user] != true }[...]
            return askForDevices(at: now.wall)
        case (.devices, .answered(.found(.pushRecipients(let recipients)))):
            choose(among: recipients)
            return notices.isEmpty ? askForDevices(at: now.wall) : askForEntries()
        case (.entries, .answered(.page(.entries(let entries)))) where !entries.isEmpty:
            for (index, notice) in notices.enumerated() where notice.found == nil {
                notices[index].found = entries.first {
                    $0.chat == notice.message.chat && $0.entry.seq == notice.seq
                }
            }
            return askForEntries()
        case (.totals, .answered(.page(.totals(let totals)))) where totals.count == notices.count:
            return takeEvents(with: totals)
        case (.totals, _):
            lacksTotals = true
            return takeEvents(with: nil)
        case (.posting, _): return askForDevices(at: now.wall)
        case (.finding, _), (.checking, _), (.devices, _), (.entries, _): return .failed
        }
    }

    private mutating func enter(_ phase: Phase, _ step: HookReader.Step) -> Output {
        self.phase = phase
        return .step(step)
    }

    private var nextMessages: ArraySlice<UnreadMessage> {
        remaining?.prefix(PushRecipient.usersMaximum) ?? []
    }

    private mutating func askForDevices(at time: WallTime) -> Output {
        guard !nextMessages.isEmpty else { return .done }
        return enter(
            .devices,
            .ask(.lookUp(.pushRecipients(among: Set(nextMessages.map(\.user)).sorted(), at: time))))
    }

    /// Follows the personal settings of the members.
    private mutating func choose(among recipients: [PushRecipient]) {
        notices = nextMessages.compactMap { message in
            guard let recipient = recipients.first(where: { $0.user == message.user }),
                !isMuted(message.chat, by: recipient)
            else { return nil }
            let seq = recipient.mentionsOnly.contains(message.chat) ? message.mention : message.seq
            return seq.map { Notice(message: message, seq: $0, recipient: recipient) }
        }
        remaining = remaining?.dropFirst(PushRecipient.usersMaximum)
    }

    private func isMuted(_ chat: ChatID, by recipient: PushRecipient) -> Bool {
        if isPlanted(.mutedChatNotified) { return false }
        return recipient.muted.contains(chat)
    }

    /// Long entries take several answers. The totals follow the last one.
    private mutating func askForEntries() -> Output {
        var missing: [ChatSpan] = []
        for notice in notices where notice.found == nil {
            let span = ChatSpan(
                chat: notice.message.chat, after: SequenceNumber(notice.seq.rawValue &- 1),
                through: notice.seq)
            if !missing.contains(span) { missing.append(span) }
        }
        guard missing.isEmpty else {
            return enter(.entries, .ask(.groupQuery(.entries(missing), group)))
        }
        guard !lacksTotals else { return takeEvents(with: nil) }
        let users = notices.map {
            CountedChats(user: $0.recipient.user, except: $0.recipient.uncounted)
        }
        return enter(.totals, .ask(.everywhere(.totals(users)), timeout: Self.totalsTimeout))
    }

    private mutating func takeEvents(with totals: [UnreadTotals]?) -> Output {
        var events: [HookEvent] = []
        for (index, notice) in notices.enumerated() {
            guard let found = notice.found else { continue }
            events += notice.recipient.devices.map {
                HookEvent(found, for: notice.recipient.user, on: $0, unread: totals?[index])
            }
        }
        (phase, notices) = (.posting, [])
        return .events(events)
    }
}
