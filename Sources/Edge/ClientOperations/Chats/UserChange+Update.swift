import Base
public import ChatWire
public import MembershipWire

extension UserChange {
    /// Converts a membership group's update into the change that clients get. Returns nil for an
    /// update that they are not told of.
    public init?(_ update: UserUpdate) {
        switch update {
        case .left(let chat): self = .chat(ConversationChange(chat: chat, change: .removed))
        case .friend(let user, let change): self = .friend(user, FriendEvent(change))
        case .muted(let chat, let until):
            var settings = ConversationSettings()
            settings.mutedUntil = until
            self = .chat(ConversationChange(chat: chat, change: .muted, settings: settings))
        case .settings(let chat, let settings):
            self = .chat(
                ConversationChange(
                    chat: chat, change: .settings, settings: ConversationSettings(settings)))
        case .data(let key, let version): self = .data(key: key, version: version)
        // The user no longer hides a chat's old messages. Only chat lists use this update.
        case .uncleared: return nil
        }
    }
}

extension FriendEvent {
    fileprivate init(_ change: FriendChange) {
        switch change {
        case .requested: self = .requested
        case .sent: self = .sent
        case .accepted: self = .accepted
        case .declined: self = .declined
        case .removed: self = .removed
        case .blocked: self = .blocked
        }
    }
}

extension ConversationSettings {
    init(_ settings: ChatSettings) {
        self.init()
        mutedUntil = settings.mutedUntil.milliseconds > 0 ? settings.mutedUntil : nil
        notifiesMentionsOnly = settings.notifiesMentionsOnly
        isPinned = settings.isPinned
        isArchived = settings.isArchived
        isArchivedUntilMessage = settings.archivedAt != nil
        hiddenThrough = settings.hiddenThrough > .zero ? settings.hiddenThrough : nil
        isDeclined = settings.request?.isDeclined == true
        requestedBy = isDeclined ? nil : settings.request?.from
    }
}
