import Base
import ChatTypes
import ChatWire

/// Edits, deletions, reactions and pins.
extension Workload {
    /// Edits, deletes, reacts to or pins any message of the chat, whether or not the client has the
    /// right. Sometimes it reads a page of the chat instead.
    mutating func amend(_ client: Int, _ chat: ChatID, at now: WorldTime) {
        let targets = accepted[chat]?.positions ?? []
        guard let user = clients[client].user, !targets.isEmpty else { return }
        // Half of the amendments go to the chat's first three messages. So one message gets many,
        // before and after it is flushed into a history file.
        let count = clients[client].random.chance(0.5) ? 3 : targets.count
        let target = targets[clients[client].random.below(min(count, targets.count))]
        let isOn = clients[client].random.chance(0.7)
        let action: Amendment.Action
        switch clients[client].random.below(20) {
        case 0..<4:
            let after = SequenceNumber(target.rawValue - 1)
            return clients[client].queuedRequests.append(
                readsWholeChats ? .readWhole(chat) : .read(chat, after: after))
        case 4..<9: action = .edit
        case 9: action = .delete
        case 10..<12: action = .pin(isOn: isOn)
        default: action = .react(emoji: clients[client].random.choice(of: ["+", "-"]), isOn: isOn)
        }
        let draft = MessageDraft(
            clientID: clients[client].makeMessageID(at: now), Amendment(action, of: target),
            text: Bytes("edit \(history.amendments.count)"))
        clients[client].queuedRequests.append(
            .amend(draft, in: chat, amendment: history.amendments.count))
        history.amendments.append(MessagesAreCurrent.Request(user: user, chat: chat, draft: draft))
    }

    mutating func amended(
        _ amendment: Int, _ attempt: RequestAttempt, _ status: Int, _ body: Bytes
    ) throws(FrameFailure) {
        guard (200..<300).contains(status) else {
            if ![400, 403, 404, 409].contains(status) { reportViolation(attempt, status, body) }
            return
        }
        // The `duplicate` flag does not say whether the amendment changed anything, because a node
        // that has retried the request itself may clear it. So `MessagesAreCurrent` finds that out
        // from the log.
        history.amendments[amendment].answeredAt = try SendReceipt(decoding: body).seq
    }

    mutating func recordPage(_ page: EntryPage?, for user: UserID) {
        if let page, amendPercent > 0 { history.pages.append((user, page)) }
    }
}
