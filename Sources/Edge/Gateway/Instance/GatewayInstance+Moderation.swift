import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire

// The audit log's entries for server keys and moderators.
//
// The field `key` of a post cannot name the actor, because it is set only if the sender need not be
// a member.
extension GatewayInstance {
    /// Adds a client's act to the audit log. All such entries are made here, so the actor is always
    /// the authenticated caller.
    mutating func audit(_ act: AuditedAct, for context: RequestContext) {
        var entry = AuditEntry(
            context.keyName == nil ? .moderator : .key, action: act.action, result: act.result,
            at: now.wall)
        (entry.key, entry.user) = (context.keyName ?? "", act.user)
        directives.append(.audit(entry))
    }

    /// Adds the name of the session's server key, if it has one, to the context of a frame. The
    /// context of an HTTP request (`exchange`) stays as it is. Ordinary messages skip this look-up.
    @inline(never) mutating func namingKey(in context: RequestContext) -> RequestContext {
        if case .exchange = context.form { return context }
        var context = context
        if let name = sockets.update(context.connection, { $0.keyName }) ?? nil {
            context.keyName = name
        }
        return context
    }

    /// Audits a command that has, or may have, removed another user's reaction or deleted a
    /// message. For a deletion it first asks whose message that was, and `deletedFound` gets the
    /// answer.
    mutating func audit(_ removal: Post, _ result: OperationResult, for context: RequestContext) {
        var outcome: String?
        if case .sent(let receipt) = result, !receipt.isDuplicate { outcome = "done" }
        if case .refused(let report) = result { outcome = AuditedAct.unknownResult(after: report) }
        // After a timeout, no chat has checked the target.
        guard let outcome, let target = removal.extras?.amendment?.target, target > .zero else {
            return
        }
        if let reactor = removal.reactor {
            let action = "remove a reaction of \(reactor) to \(removal.chat):\(target.digits)"
            return audit(AuditedAct(action, as: removal.sender, result: outcome), for: context)
        }
        // A server key is no member, so its query for a page of messages would be refused. For a
        // key, ask for the entry itself.
        let span = ChatSpan(
            chat: removal.chat, after: SequenceNumber(target.rawValue - 1), through: target)
        let query: MessageQuery =
            removal.extras?.key == nil
            ? .page(chat: removal.chat, user: removal.sender, anchor: .at(target), limit: 1)
            : .entries([span])
        ask(.query(query, chat: removal.chat), .deleted(removal, context, outcome: outcome))
    }

    /// Takes the look-up of a deleted message, and audits the deletion unless its author made it.
    mutating func deletedFound(
        _ answer: ClusterResponse, by deletion: Post, outcome: String, for context: RequestContext
    ) {
        guard let target = deletion.extras?.amendment?.target else { return }
        var author: UserID?
        if case .page(.page(let entries, _)) = answer { author = entries.first?.from }
        if case .page(.entries(let found)) = answer { author = found.first?.entry.from }
        // Deleting one's own message is not audited. Without an author it may have been somebody
        // else's, so it is.
        guard author != deletion.sender else { return }
        let action = "delete \(deletion.chat):\(target.digits)" + (author.map { " of \($0)" } ?? "")
        audit(AuditedAct(action, as: deletion.sender, result: outcome), for: context)
    }
}
