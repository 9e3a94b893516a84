import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// The answer follows when the chat's message group has applied the deletion, and no member lists
/// the chat any more.
///
/// After a recovery, a message group can have a chat that the membership group has lost. A key
/// deletes it there directly. The membership group must miss the chat after the message group has
/// described it: otherwise it could be a chat that was created between the two answers.
struct DeleteChat: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/chats/{id}", .user, onBehalf: .needs(.members), audit: .always)
    static let contract = Contract("deleteChat", answers: [204: .nothing])
    private let command: GroupCommand
    /// For a chat that seems lost, the version of the last change that its message group applied.
    private var version: UInt64?

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = request.groupCommand(.delete, in: try request.id())
    }

    func start() -> Step { .ask(.decide(.group(command))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        let chat = command.chat
        switch answer {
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

/// Ends `ShowChat` for a group's owner. Owners cannot see whether the group has an external id, so
/// the answer tells them whether they may delete it.
struct ShowOwnGroup: RunningOperation {
    var head: ConversationHead
    let showsExternal: Bool

    func start() -> Step { .ask(head.externalIDsLookup) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard let ids = ExternalIDs(answer) else {
            // The chat is there, so a failure is an error only for a key that wants the id.
            return showsExternal ? nil : .end(.body(status: 200, head.encoded()))
        }
        head.isDeletable = ids.chats[head.chat] == nil
        if showsExternal { head.add(ids) }
        return .end(.body(status: 200, head.encoded()))
    }
}
