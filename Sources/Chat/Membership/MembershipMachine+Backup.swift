public import Base
internal import ChatTypes
internal import MembershipWire

// What the check of a backup needs, to compare this state with that of the message groups.
extension MembershipMachine {
    /// Visits each chat, with the range of versions that its message group can have reached at this
    /// log index. A version counts the chat's changes of members and settings. The outbox sends one
    /// change of a chat at a time, so the message group may have applied one more than it has
    /// confirmed (`delivered`).
    public func forEachChat(_ body: (ChatID, _ versions: ClosedRange<UInt64>) -> Void) {
        for place in chats.keptPlaces {
            let delivered = UInt64(chats[place].delivered.count)
            body(chats[place].chat, delivered...min(delivered + 1, chats[place].version))
        }
    }

    /// Whether the chat is deleted, but not freed.
    public func hasRecordOfDeleted(_ chat: ChatID) -> Bool {
        index(of: chat).map { chats[$0].isDeleted } ?? false
    }

    /// Visits each user whose picture is an attachment.
    public func forEachUserPicture(_ body: (UserID, AttachmentID) -> Void) {
        apps.avatars.visitAll { user, avatar in
            if let id = avatar.text.flatMap(AttachmentID.init(text:)) { body(user, id) }
        }
    }

    /// Visits each group chat whose picture is an attachment. This includes pictures whose change
    /// is still in the outbox.
    public func forEachGroupPicture(_ body: (ChatID, AttachmentID) -> Void) {
        for place in chats.keptPlaces {
            let avatar = chats[place].extras.settings.avatar
            if let id = avatar.flatMap(AttachmentID.init(text:)) { body(chats[place].chat, id) }
        }
    }
}
