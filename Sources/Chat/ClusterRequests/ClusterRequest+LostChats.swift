public import Base
import ChatTypes
import MessageWire

extension ClusterRequest {
    /// Deletes the messages of a chat that a recovered membership group has lost.
    ///
    /// The membership group cannot send the deletion through its outbox, so it goes directly to the
    /// message group. The changes of a chat are numbered, and `version` is the last one that the
    /// message group has. The deletion skips the next number, because the repair after the recovery
    /// (`ChatReconciliation`) may be using that one to remove the members.
    public static func deleteLostChat(_ chat: ChatID, after version: UInt64, by actor: UserID)
        -> ClusterRequest
    {
        let change = MembershipChange(
            chat: chat, version: version &+ 2, actor: actor, action: .repair(.deleted))
        return .command(.change(change), chat: chat)
    }
}
