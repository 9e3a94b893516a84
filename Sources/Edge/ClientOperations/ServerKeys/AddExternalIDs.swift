import Base
import ChatTypes
import ChatWire
import ClusterRequests

/// An answer in which a server key also sees the app's ids.
protocol AnswerWithExternalIDs: Body {
    var externalIDsLookup: ClusterRequest { get }
    mutating func add(_ ids: ExternalIDs)
}

extension ConversationHead: AnswerWithExternalIDs {
    var externalIDsLookup: ClusterRequest { ExternalIDs.lookUp(chats: [chat]) }
    mutating func add(_ ids: ExternalIDs) { external = ids.chats[chat] }
}

extension MembersAnswer: AnswerWithExternalIDs {
    var externalIDsLookup: ClusterRequest { ExternalIDs.lookUp(users: members.map(\.user)) }
    mutating func add(_ ids: ExternalIDs) { externalIDs = ids.users }
}

extension Step {
    /// Ends an operation with this answer.
    static func show(_ answer: some AnswerWithExternalIDs, withExternalIDs showsIDs: Bool) -> Step {
        showsIDs
            ? .continueWith(AddExternalIDs(answer: answer))
            : .end(.body(status: 200, answer.encoded()))
    }
}

/// Fails if the look-up does, since an answer without `external` would say that there is no id.
private struct AddExternalIDs<Answer: AnswerWithExternalIDs>: RunningOperation {
    var answer: Answer

    func start() -> Step { .ask(answer.externalIDsLookup) }

    mutating func next(_ response: ClusterResponse) -> Step? {
        guard let ids = ExternalIDs(response) else { return nil }
        answer.add(ids)
        return .end(.body(status: 200, answer.encoded()))
    }
}
