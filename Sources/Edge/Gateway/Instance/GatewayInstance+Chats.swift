import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import MessageWire

// The hot path: a message is added to a chat, and the sender gets an acknowledgement.
extension GatewayInstance {
    @inline(__always) mutating func post(_ post: Post, for context: RequestContext) {
        if refusesMessages { return shedMessage(for: context) }
        // `check` returns true if it has taken over the post, to show it to the app's server first.
        if !checks.isOn || !check(post, for: context) { postUnchecked(post, for: context) }
    }

    /// Sends a post without the app's check.
    mutating func postUnchecked(_ post: Post, for context: RequestContext) {
        guard let preparation = post.preparation() else { return submit(post, for: context) }
        // The post needs look-ups first. Later requests of its socket wait, to keep their order.
        switch context.form {
        case .frame(let id, _), .call(let id, _): sockets[context.connection]?.requests.barrier = id
        case .exchange: break
        }
        // A preparation always begins with a query, so there is no result yet.
        _ = start(preparation, for: context)
    }

    /// Sends a refusal without starting the connection's waiting requests. The caller does that.
    mutating func refuseAtOnce(_ report: ErrorReport, for context: RequestContext) {
        guard case .exchange(let exchange) = context.form else {
            return answerFrame(context, .refused(report))
        }
        answer(exchange, .refused(report), on: context.connection)
    }

    /// Sends a post to its chat. Each hold is a temporary reference that keeps one of the post's
    /// attachments from being deleted meanwhile.
    mutating func submit(_ post: Post, holding holds: [AttachmentHold], for context: RequestContext)
    {
        guard !holds.isEmpty else { return submit(post, for: context) }
        ask(.command(.post(post), chat: post.chat), .heldPost(holds, context, now.monotonic))
    }

    /// Sends a post to its chat. A post that deletes a message or removes another user's reaction
    /// may go into the audit log, which needs the name of the caller's server key.
    mutating func submit(_ post: Post, for context: RequestContext) {
        ask(
            .command(.post(post), chat: post.chat),
            post.isRemoval
                ? .deletion(post, namingKey(in: context), since: now.monotonic)
                : .post(context, since: now.monotonic))
    }

    /// Turns the chat's answer to a post, which was sent at `since`, into the client's result.
    mutating func posted(_ answer: ClusterResponse, since: Instant) -> OperationResult {
        guard case .message(.posted(let posted)) = answer else {
            traffic.messagesRefused += 1
            if case .message(.refused(let refusal)) = answer {
                return .refused(ErrorReport(refusal, under: limits))
            }
            return .refused(ErrorReport(answer, afterWaitOf: now.monotonic - since))
        }
        var receipt = SendReceipt(seq: posted.seq, ord: posted.ord, time: posted.time)
        (receipt.isDuplicate, receipt.isChanged) = (posted.isDuplicate, posted.isChanged)
        receipt.offline = posted.isDuplicate ? nil : offline(in: posted)
        counters.sent += 1
        if !posted.isDuplicate {
            let nanoseconds = now.monotonic.nanoseconds - since.nanoseconds
            traffic.sends.record(microseconds: UInt64(clamping: nanoseconds / 1_000))
            uploads.messageAccepted(since: since, at: now.monotonic)
        }
        return .sent(receipt)
    }

    /// The recipients who have no socket on any node. Nil if the chat has named no recipients, as
    /// in a chat with over 100 members. It is `mutating` only so that Swift does not copy the
    /// gateway.
    private mutating func offline(in posted: Posted) -> [UserID]? {
        let recipients = posted.recipients
        // A hidden recipient gives the same answer as a connected one.
        guard !recipients.isEmpty else { return posted.isFiltered ? [] : nil }
        for user in recipients where connected.isConnected(user) {
            return recipients.count == 1 ? [] : recipients.filter { !connected.isConnected($0) }
        }
        return recipients
    }
}
