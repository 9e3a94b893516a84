import Base
import MembershipWire

/// The members who will soon get a silent event: a push notification that shows nothing, and
/// corrects the badge and the notifications on a device. Several causes within a second become one
/// event.
struct SilentUpdates: Sendable {
    typealias Member = NotificationBatch.Member

    private struct Key: Hashable, Sendable {
        let user: UserID
        let chat: ChatID?
    }

    /// How long an event waits. A user who scrolls through a chat thus causes only one event in
    /// this time, and a notification that is under way can arrive first.
    private static let delay: Duration = .seconds(1)
    /// The most members who wait. Further members get no event.
    private static let countMaximum = 1 << 15

    private let mergesChats: Bool
    /// The waiting members. `line` has their order.
    private var members: [Key: Member] = [:]
    private var line: ArraySlice<(key: Key, due: Instant)> = []

    /// - Parameter mergesChats: whether a user gets one event for all chats, which names the last
    ///   chat.
    init(mergesChats: Bool) { self.mergesChats = mergesChats }

    var nextDue: Instant? { line.first?.due }

    /// Plans an event for a user who has read the chat up to `read`.
    mutating func add(_ read: SequenceNumber, of user: UserID, in chat: ChatID, at now: Instant) {
        add(Member(chat: chat, user: user, after: read, isSilent: true), at: now)
    }

    /// Retries an event that has failed, only for its own device.
    mutating func retry(_ event: HookEvent, for receiver: HookEvent.Receiver, at now: Instant) {
        let member = Member(
            chat: event.chat, user: receiver.user, after: event.seq, isSilent: true,
            devices: [receiver.device.device])
        add(member, at: now)
    }

    mutating func add(_ member: Member, at now: Instant) {
        let key = Key(user: member.user, chat: mergesChats ? nil : member.chat)
        var merged = member
        if let earlier = members[key] {
            if earlier.chat == member.chat { merged.after = max(earlier.after, member.after) }
            merged.needsTotal = earlier.needsTotal && member.needsTotal
            merged.skipsRequest = earlier.skipsRequest && member.skipsRequest
            merged.devices = earlier.devices.flatMap { member.devices?.union($0) }
        } else {
            guard line.count < Self.countMaximum else { return }
            line.append((key, now + Self.delay))
        }
        members[key] = merged
    }

    mutating func takeDue(at now: Instant, limit: Int) -> [Member] {
        let due = line.prefix(limit).prefix { $0.due <= now }.map(\.key)
        line = line.dropFirst(due.count)
        return due.compactMap { members.removeValue(forKey: $0) }
    }
}
