import Base
import ChatTypes
import ChatWire
import ClusterRequests

/// An answer in which a server key also sees external ids: the app's own ids of users and chats.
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

/// Adds the external ids to an answer. It fails if the look-up fails, because an answer without
/// `external` would claim that there is no id.
private struct AddExternalIDs<Answer: AnswerWithExternalIDs>: RunningOperation {
    var answer: Answer

    func start() -> Step { .ask(answer.externalIDsLookup) }

    mutating func next(_ response: ClusterResponse) -> Step? {
        guard let ids = ExternalIDs(response) else { return nil }
        answer.add(ids)
        return .end(.body(status: 200, answer.encoded()))
    }
}
