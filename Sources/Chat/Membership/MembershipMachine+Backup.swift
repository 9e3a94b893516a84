public import Base
internal import ChatTypes
internal import MembershipWire

extension MembershipMachine {
    /// Shows each chat with the versions that its message group can have at this log index.
    public func forEachChat(_ body: (ChatID, _ versions: ClosedRange<UInt64>) -> Void) {
        for place in 0..<chats.count {
            let delivered = UInt64(chats[place].delivered.count)
            body(chats[place].chat, delivered...min(delivered + 1, chats[place].version))
        }
    }

    /// Shows each user whose picture is an attachment.
    public func forEachUserPicture(_ body: (UserID, AttachmentID) -> Void) {
        apps.avatars.visitAll { user, avatar in
            if let id = avatar.text.flatMap(AttachmentID.init(text:)) { body(user, id) }
        }
    }

    /// The same for group chats, with the changes that are still in the outbox.
    public func forEachGroupPicture(_ body: (ChatID, AttachmentID) -> Void) {
        for place in 0..<chats.count {
            let avatar = chats[place].extras.settings.avatar
            if let id = avatar.flatMap(AttachmentID.init(text:)) { body(chats[place].chat, id) }
        }
    }
}
