import Base
import ChatWire

/// A hook gets each entry at least once and in order. A member who is away is notified of the last
/// message of each chat, unless the chat is muted or was a chat request.
///
/// If clocks ran so far ahead that log-ins expired, only messages after that time must be notified.
enum HooksGetEverything {
    /// - Returns: the number of events and accepted messages that it compared.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        let hook = history.hook
        guard let since = hook.since else { return 0 }
        func report(_ what: String) { violations.append(Violation("HooksGetEverything", what)) }
        var received = SortedMap<ChatID, ClosedRange<SequenceNumber>>()
        for event in hook.accepted where event.user == nil {
            count += 1
            let known = received[event.chat] ?? event.seq...event.seq
            var next = known.upperBound.next
            while hook.imported[event.chat]?.contains(next) == true { next = next.next }
            if event.seq < known.lowerBound || event.seq > next {
                report("\(event.chat):\(event.seq) follows \(known)")
            }
            received[event.chat] = known.lowerBound...max(known.upperBound, event.seq)
        }
        // Both are only for lookups: their order is random.
        let notified = Set(
            hook.accepted.lazy.filter { $0.user != nil && $0.user == history.away?.user }
                .map { EntryPlace(chat: $0.chat, seq: $0.seq) })
        let rows = Dictionary(
            grouping: history.finalLists.first { $0.user == history.away?.user }?.rows ?? [],
            by: \.chat)
        for send in history.sends where send.invoked > since {
            guard let seq = send.acceptedAt else { continue }
            count += 1
            if received[send.chat]?.contains(seq) != true {
                report("\(send.chat):\(seq) never came")
            }
            guard let away = history.away else { continue }
            let isNotified = notified.contains(EntryPlace(chat: send.chat, seq: seq))
            if let mutedAt = history.mutes[send.chat] {
                if isNotified, send.invoked > mutedAt {
                    report("\(send.chat):\(seq) is muted, but notified")
                }
            } else if !isNotified, send.invoked > away.since, let row = rows[send.chat]?.first,
                row.unread > 0, row.head == seq, row.settings.requestedBy == nil,
                send.invoked > history.accepts[send.chat] ?? .start
            {
                report("\(away.user) was not notified of \(send.chat):\(seq)")
            }
        }
        return count
    }
}
