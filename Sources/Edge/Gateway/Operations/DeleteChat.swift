import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// The answer follows when the chat's message group has applied the deletion, and no member lists
/// the chat any more.
struct DeleteChat: Operation {
    static let endpoint = Endpoint("DELETE /v1/chats/{id}", .user, onBehalf: .needs(.members))
    static let contract = Contract("deleteChat", answers: [204: .nothing])
    private let command: GroupCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireFourthFormat(for: Self.endpoint)
        command = request.groupCommand(.delete, in: try request.id())
    }

    func start() -> Step { .ask(.decide(.group(command))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.settled(_, _, _, let isNew)) = answer else { return nil }
        return .end(isNew ? .noContent : .refused(ErrorReport(MembershipRefusal.notFound)))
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
