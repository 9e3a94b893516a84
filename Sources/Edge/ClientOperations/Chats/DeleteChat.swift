import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Deletes a chat. It answers when the chat's message group has applied the deletion, and the chat
/// has left the chat lists of all members.
///
/// A membership group that was recovered may have lost a chat that its message group still has. A
/// server key then deletes the chat in the message group directly. To be sure of the loss, the
/// operation asks the membership group again after the message group has described the chat.
/// Otherwise it could mistake a chat that was created between the two answers for a lost one.
struct DeleteChat: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/chats/{id}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract("deleteChat", answers: [204: .nothing])
    private let command: GroupCommand
    /// For a chat that seems lost, the last version of its members that its message group applied.
    private var version: UInt64?

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = request.groupCommand(.delete, in: try request.id())
    }

    func start() -> Step { .ask(.decide(.group(command))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        let chat = command.chat
        switch answer {
        // `isNew` is false if the chat had been deleted before.
        case .membership(.settled(_, _, _, isNew: true)), .message(.changed):
            return .end(.noContent)
        case .membership(.settled), .page(.refused(.notFound)):
            return .end(.refused(ErrorReport(MembershipRefusal.notFound)))
        case .membership(.refused(.notFound)) where command.isByKey:
            guard let version else { return .ask(.query(.describe(chat: chat), chat: chat)) }
            return .ask(.deleteLostChat(chat, after: version, by: command.actor))
        case .page(.description(let found)):
            version = found.membersVersion
            return start()
        default: return nil
        }
    }
}

/// The last step of `ShowChat` if the caller owns the group chat. An owner may not delete a group
/// chat that has an external id (the app's own id of the chat), and cannot see that id. So the
/// answer says whether it is deletable.
struct ShowOwnGroup: RunningOperation {
    /// The chat's row in the caller's chat list, which becomes the answer.
    var head: ConversationHead
    /// Whether the caller is a server key that may see the external id.
    let showsExternal: Bool

    func start() -> Step { .ask(head.externalIDsLookup) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard let ids = ExternalIDs(answer) else {
            // The chat was found, so a failed look-up is an error only for a key that wants the id.
            return showsExternal ? nil : .end(.body(status: 200, head.encoded()))
        }
        head.isDeletable = ids.chats[head.chat] == nil
        if showsExternal { head.add(ids) }
        return .end(.body(status: 200, head.encoded()))
    }
}
