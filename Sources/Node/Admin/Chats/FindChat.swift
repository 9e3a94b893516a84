import AdminWire
import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import Placement

/// Finds a chat for an operator, by its id or by its external id, which is the app's own id for it.
/// The membership groups map one id to the other, and the chat's message group knows the rest.
struct FindChat: AdminOperation {
    static let route = AdminRoutes.chats
    private let input: ChatQuery
    private var external: String?

    init(input: ChatQuery) { self.input = input }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        switch input {
        case .id(let chat): [.ask(ExternalIDs.lookUp(chats: [chat]))]
        case .external(let id): [.ask(.lookUp(.app(.owners(users: [], chats: [Bytes(id)]))))]
        }
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        switch response {
        case .found(.app(.externalIDs(_, let found))):
            external = found.first?.text.text
            if case .id(let chat) = input { return [describe(chat)] }
            return [found.first.map { describe($0.owner) } ?? noChat]
        case .page(.description(let found)):
            let group = node.partitions.group(of: found.chat)
            var summary = ChatSummary(chat: found.chat, kind: found.kind, group: group)
            (summary.title, summary.head, summary.external) = (found.title, found.head, external)
            summary.membersCount = UInt64(found.members.count)
            summary.owner = found.members.first { $0.role == .owner }?.user
            return [respond([summary])]
        case .page(.refused(.notFound)): return [noChat]
        default: return nil
        }
    }

    private var noChat: AdminDirective { respond([ChatSummary]()) }

    private func describe(_ chat: ChatID) -> AdminDirective {
        .ask(.query(.describe(chat: chat), chat: chat))
    }
}
