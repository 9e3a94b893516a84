import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire

// The audit log notes it when an admin or a server key removes what another user has added.
extension GatewayInstance {
    /// For a deletion it first asks whose message that was.
    mutating func audit(_ removal: Post, _ answer: ClusterResponse) {
        guard case .message(.posted(let posted)) = answer, !posted.isDuplicate,
            let target = removal.extras?.amendment?.target
        else { return }
        if let reactor = removal.reactor {
            return audit(removal, as: "remove a reaction of \(reactor) to", target)
        }
        // A key is no member, so it gets no page.
        let span = ChatSpan(
            chat: removal.chat, after: SequenceNumber(target.rawValue - 1), through: target)
        let query: MessageQuery =
            removal.extras?.key == nil
            ? .page(chat: removal.chat, user: removal.sender, anchor: .at(target), limit: 1)
            : .entries([span])
        ask(.query(query, chat: removal.chat), .deleted(removal))
    }

    mutating func deletedFound(_ answer: ClusterResponse, by deletion: Post) {
        guard let target = deletion.extras?.amendment?.target else { return }
        var author: UserID?
        if case .page(.page(let entries, _)) = answer { author = entries.first?.from }
        if case .page(.entries(let found)) = answer { author = found.first?.entry.from }
        // Most deletions by users are of their own messages, and most by keys are not.
        guard author != deletion.sender, author != nil || deletion.extras?.key != nil else {
            return
        }
        audit(deletion, as: "delete", target, of: author)
    }

    private mutating func audit(
        _ removal: Post, as verb: String, _ target: SequenceNumber, of author: UserID? = nil
    ) {
        let key = removal.extras?.key
        let action = "\(verb) \(removal.chat):\(target.digits)" + (author.map { " of \($0)" } ?? "")
        var entry = AuditEntry(
            key == nil ? .moderator : .key, action: action, result: "done", at: now.wall)
        (entry.key, entry.user) = (key ?? "", removal.sender)
        directives.append(.audit(entry))
    }
}
