public import Base
public import MembershipWire
public import MessageWire
public import NodeReplicas

extension ReplicaSet {
    /// The commands by which the leader of a message group tells the membership group who has
    /// answered a chat, which accepts a request. If one is lost, the user's next list repeats it.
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
