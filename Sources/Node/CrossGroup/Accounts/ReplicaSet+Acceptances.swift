public import Base
public import MembershipWire
public import MessageWire
public import NodeReplicas

extension ReplicaSet {
    /// A user accepts a chat request by writing in the chat, or by reading it if it is a group
    /// chat. Only the message group sees that. So its leader reports it to the membership group,
    /// with the commands returned here. If a command is lost, it is sent again when the user next
    /// fetches the list of chats.
    public func acceptances(
        in changes: [AppliedEffect<AppliedChange>], of group: ReplicaGroupID
    ) -> [MembershipCommand] {
        var answered: [AnsweredChat] = []
        for change in changes {
            guard case .answered(let chat, let user, let version) = change.effect else { continue }
            answered.append(AnsweredChat(chat: chat, user: user, membersVersion: version))
        }
        guard !answered.isEmpty, isLeader(of: group) else { return [] }
        return stride(from: 0, to: answered.count, by: AnsweredChat.countMaximum).map {
            .answered(Array(answered[$0...].prefix(AnsweredChat.countMaximum)))
        }
    }
}
