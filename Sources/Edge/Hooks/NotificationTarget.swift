import Base
import ClusterRequests
import MembershipWire
import MessageWire
import PushWire
public import Settings

/// Which devices a hook (a webhook at the operator's server) or a push service notifies, and of
/// what. It also builds their events: JSON for a hook, or a `PushNotice` for a service.
struct NotificationTarget: Sendable {
    /// The most bytes of a text that are copied into a notice. This is more than any service takes.
    /// The service's own limit is applied when the notice is sent.
    private static let textBytesMaximum = 8 << 10

    let name: String
    /// Whether the hook or service gets notifications of messages.
    let wantsMessages: Bool
    /// Whether it also gets a notification when a user is added to a group chat.
    let wantsJoins: Bool
    let wantsFriendRequests: Bool
    /// Whether it gets silent events, which show nothing, but correct badges and remove
    /// notifications.
    let wantsSilentEvents: Bool
    /// Whether its events have the user's unread count over all chats, the `total` below. That
    /// costs a query to each message group with chats of the user.
    let hasBadges: Bool
    /// Nil for a hook. A hook gets the notifications of all devices that the node cannot reach
    /// through a push service itself.
    private let provider: PushProvider?
    private let push: PushSettings

    init(_ hook: HookSettings, beside push: PushSettings) {
        (name, provider, self.push) = (hook.name, nil, push)
        wantsMessages = hook.events.contains(HookSettings.notify)
        wantsJoins = hook.events.contains(HookSettings.added)
        wantsFriendRequests = hook.events.contains(HookSettings.friendRequest)
        wantsSilentEvents = hook.events.contains(HookSettings.unread)
        hasBadges = hook.hasBadges
    }

    init(_ provider: PushProvider, under push: PushSettings) {
        (name, self.provider, self.push) = (provider.destinationName, provider, push)
        (wantsMessages, wantsSilentEvents) = (true, provider != .webPush)
        (wantsJoins, wantsFriendRequests) = (true, true)
        hasBadges = !push.providersWithoutBadges.contains(provider)
    }

    /// Whether the entry is too old for a push service. A hook decides that itself.
    func isStale(_ message: NoticeMessage, at now: WallTime) -> Bool {
        let age: Int64 = now.milliseconds &- message.entry.time.milliseconds
        return provider != nil && age >= PushNotice.lifetimeSecondsMaximum * 1_000
    }

    /// Whether this hook or service is the one that notifies the device.
    func serves(_ device: PushDevice) -> Bool {
        if let provider, device.target.provider != provider.rawValue { return false }
        return route(of: device)?.provider == provider
    }

    func event(
        _ message: NoticeMessage, in chat: ChatID, from sender: Profile?,
        for receiver: HookEvent.Receiver, total: UInt64?
    ) -> HookEvent {
        let (entry, name) = (message.entry, sender?.shownName ?? "")
        guard entry.kind != .join else {
            let group = PushNotice.Invitation.Group(
                chat, joinedAt: entry.seq, title: message.chatTitle, isRequest: receiver.isRequest)
            let invitation = PushNotice.Invitation(
                from: entry.from, named: name, at: entry.time, to: group)
            return event(invitation, for: receiver, total: total, digest: entry.eventDigest)
        }
        guard let route = route(of: receiver.device) else {
            return HookEvent(message, in: chat, from: name, for: receiver, total: total)
        }
        var shown = PushNotice.Message(
            chat: chat, seq: entry.seq, time: entry.written ?? entry.time, sender: entry.from)
        (shown.senderName, shown.chatTitle) = (name, message.chatTitle)
        (shown.isRequest, shown.isUntitledGroup) = (receiver.isRequest, message.isUntitledGroup)
        shown.isFromBot = sender?.app.isBot == true
        shown.attachmentsCount = entry.body?.attachments.count ?? 0
        if push.showsTexts, let text = entry.body?.text {
            let start = text.slice(0..<min(text.count, Self.textBytesMaximum))
            shown.text = String(decoding: start.array, as: UTF8.self)
        }
        if !entry.details.isEmpty {
            shown.expires = entry.storedLifetime?.end
            for case .thread(let first) in entry.details { shown.thread = first }
            for case .ciphertext in entry.details { shown.isSealed = true }
            if push.showsTexts {
                shown.ciphertext = FoundEntry(chat: chat, entry: entry).notifyingCiphertext
            }
        }
        let payload = Self.payload(.message(shown), for: receiver, on: route, total: total)
        return HookEvent(
            chat: chat, seq: entry.seq, receiver: receiver, payload: payload, expires: shown.expires
        )
    }

    /// - Parameter digest: the `eventDigest` of the join; nil for a friend request.
    func event(
        _ invitation: PushNotice.Invitation, for receiver: HookEvent.Receiver, total: UInt64?,
        digest: UInt64? = nil
    ) -> HookEvent {
        guard let route = route(of: receiver.device) else {
            return HookEvent(invitation, for: receiver, total: total, digest: digest)
        }
        let payload = Self.payload(.invitation(invitation), for: receiver, on: route, total: total)
        // An invitation without a group chat is a friend request, which has no chat and no `seq`.
        return HookEvent(
            chat: invitation.group?.chat ?? ChatID(0), seq: invitation.group?.seq ?? .zero,
            receiver: receiver, payload: payload)
    }

    func event(
        read seq: SequenceNumber, in chat: ChatID, for receiver: HookEvent.Receiver, total: UInt64?
    ) -> HookEvent {
        guard let route = route(of: receiver.device) else {
            return HookEvent(read: seq, in: chat, for: receiver, total: total)
        }
        let payload = Self.payload(
            .read(chat, through: seq), for: receiver, on: route, total: total)
        return HookEvent(chat: chat, seq: seq, receiver: receiver, payload: payload)
    }

    /// The push service and queue by which the node itself reaches the device. Nil if only a hook
    /// can notify the device.
    private func route(of device: PushDevice) -> PushRoute? {
        let target = device.target
        return PushRoute(
            provider: target.provider, token: target.token, options: target.options, under: push)
    }

    private static func payload(
        _ content: PushNotice.Content, for receiver: HookEvent.Receiver, on route: PushRoute,
        total: UInt64?
    ) -> HookEvent.Payload {
        var notice = PushNotice(
            content, for: receiver.user, provider: route.provider,
            token: receiver.device.target.token, options: receiver.device.target.options,
            unreadTotal: total)
        switch content {
        case .message(let message): notice.causedAt = message.time
        case .invitation(let invitation): notice.causedAt = invitation.time
        case .read, .test: break
        }
        return .notice(notice, route: route.index)
    }
}

extension Profile {
    /// How a notification names the user.
    var shownName: String { displayName.isEmpty ? name : displayName }
}

extension PushProvider {
    /// The service's name as a destination. It cannot collide with a hook's, which has no colon.
    public var destinationName: String { "push:" + rawValue }
}
