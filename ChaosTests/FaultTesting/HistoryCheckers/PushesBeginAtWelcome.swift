import Base

/// A session misses no message that was sent after its `welcome`, unless a `gap` says so. This
/// checks the first push of each chat; `PushesAreWhole` checks the later ones.
enum PushesBeginAtWelcome {
    /// - Returns: the number of first pushes in chats with a message sent after the `welcome`.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        // Both are only for lookups: their order is random.
        let sends = Dictionary(grouping: history.sends, by: \.chat)
        let latestCalls = sends.mapValues { sends in
            RunningMaximum(sends.compactMap { send in send.acceptedAt.map { ($0, send.invoked) } })
        }
        for first in history.firstPushes {
            if latestCalls[first.chat]?[before: SequenceNumber(.max)] ?? .start > first.welcomedAt {
                count += 1
            }
            guard let latest = latestCalls[first.chat]?[before: first.seq],
                latest > first.welcomedAt
            else { continue }
            for send in sends[first.chat] ?? [] where send.invoked > first.welcomedAt {
                guard let seq = send.acceptedAt, seq < first.seq else { continue }
                violations.append(
                    Violation(
                        "PushesBeginAtWelcome",
                        "client\(first.client + 1), welcomed at \(first.welcomedAt), got"
                            + " \(first.chat):\(first.seq) without \(seq) or a gap"))
            }
        }
        return count
    }
}
