import AdminWire
import Base
import ClusterRequests
import MembershipWire
import MessageWire
import Placement

/// Deletes a chat as a server key that manages all chats would, without an acting user.
struct DeleteChat: AdminOperation {
    static let route = AdminRoutes.deleteChat
    /// The id 0 belongs to no user.
    private static let actor = UserID(0)

    private let chat: ChatID
    private let isDryRun: Bool
    /// The version of the last change of the chat's members, as its message group has it. Nil if
    /// that group has no such chat.
    private var version: UInt64?
    /// Whether the chat's message group has applied a deletion already.
    private var wasDeleted = false

    init(input: ChatID) { self.init(input, isDryRun: false) }

    init(_ chat: ChatID, isDryRun: Bool) { (self.chat, self.isDryRun) = (chat, isDryRun) }

    var change: AuditedChange.Request? { isDryRun ? nil : .chatDeletion(chat) }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        return [.ask(.query(.describe(chat: chat), chat: chat))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        switch response {
        case .page(.description(let found)):
            version = found.membersVersion
            return [isDryRun ? .result(.pending) : decision]
        case .page(.refused(.notFound)):
            // The chat was deleted, or has never existed. To tell these apart, ask whether it is
            // missing: the group says so only of a chat that it does not know at all.
            let group = node.partitions.group(of: chat)
            return [.ask(.groupQuery(.survey(.missing(among: [chat])), group))]
        case .page(.surveyed(let missing)):
            wasDeleted = missing.chats.isEmpty
            return [isDryRun ? nothingToDo : decision]
        case .membership(.settled(_, _, _, let isNew)):
            return isNew ? [.audit, .result(.applied)] : [.result(.unchanged)]
        case .membership(.refused(.notFound)):
            guard let version else { return [nothingToDo] }
            // The membership group has lost the chat in a recovery, but the chat's message group
            // still has it. So the deletion goes there directly.
            return [.ask(.deleteLostChat(chat, after: version, by: Self.actor))]
        case .message(.changed): return [.audit, .result(.applied)]
        default: return nil
        }
    }

    /// The request that has the chat's membership group delete it.
    private var decision: AdminDirective {
        var command = GroupCommand(.delete, in: chat, by: Self.actor)
        command.isByKey = true
        return .ask(.decide(.group(command)))
    }

    private var nothingToDo: AdminDirective {
        wasDeleted ? .result(.unchanged) : .result(.absent, "the cluster has no such chat")
    }
}
