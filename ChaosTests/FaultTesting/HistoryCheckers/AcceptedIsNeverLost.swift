import Base
import ChatWire

/// Every accepted message is in its chat's log, unchanged and at the acknowledged position.
enum AcceptedIsNeverLost {
    /// - Returns: the number of acknowledged messages and changes that it looked for.
    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        // Nobody can read a chat to its end after all members have left. Only for lookups: its
        // order is random.
        let readable = Dictionary(
            grouping: history.finalReadings.filter { $0.entries != nil }, by: \.chat)
        func report(_ problem: String, _ chat: ChatID, _ seq: SequenceNumber, _ answer: Evidence) {
            let seen = logs[chat]?.sightings[seq]?.evidence(of: seq, in: history)
            let missed = readable[chat]?.first.map { Evidence($0, at: seq) }
            violations.append(
                Violation(
                    "AcceptedIsNeverLost", "\(chat):\(seq) \(problem)",
                    showing: [answer, seen ?? missed]))
        }
        for send in history.sends {
            guard case .accepted(let seq, let ord, _) = send.outcome, readable[send.chat] != nil
            else { continue }
            count += 1
            guard let entry = logs[send.chat]?.entries[seq] else {
                report("'\(send.text.prefix(24))' is missing", send.chat, seq, Evidence(send))
                continue
            }
            let isSame =
                entry.kind == .message && entry.from == send.user && entry.clientID == send.id
                && (entry.text == Bytes(send.text) || entry.isDeleted || entry.edited != nil)
            if !isSame {
                let problem = "is not '\(send.text.prefix(24))' of \(send.user)"
                report(problem, send.chat, seq, Evidence(send))
            }
            if ord != entry.ord {
                report("was acknowledged as ord \(ord)", send.chat, seq, Evidence(send))
            }
        }
        for change in history.changes {
            guard let seq = change.seq, let chat = change.chat, readable[chat] != nil else {
                continue
            }
            count += 1
            if shows(logs[chat]?.entries[seq], change.kind) { continue }
            report("is not \(change.kind)", chat, seq, Evidence(change))
        }
        return count
    }

    private static func shows(_ entry: EntryFrame?, _ change: History.Change.Kind) -> Bool {
        guard let entry else { return false }
        return switch change {
        case .create: entry.kind == .join && entry.seq == SequenceNumber(1)
        case .add(let user): entry.kind == .join && entry.users.contains(user)
        case .remove(let user): entry.kind == .leave && entry.users.contains(user)
        }
    }
}
