import Base
import ChatWire

/// After the faults, each connected member learns of each accepted message in time, from a pushed
/// entry or a `gap`. This includes the last message of a chat, whose loss no later push would
/// reveal.
enum MessagesArriveInTime {
    private struct Listener: Hashable {
        let client: Int
        let chat: ChatID
    }

    /// - Returns: the number of deliveries that were due.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        // Both are only for lookups: their order is random.
        let members = Set(
            history.finalReadings.lazy.filter { $0.entries != nil }
                .map { Listener(client: $0.client, chat: $0.chat) })
        let heard = Dictionary(grouping: history.arrivals) {
            Listener(client: $0.client, chat: $0.chat)
        }.mapValues { RunningMaximum($0.map { ($0.at, $0.through) }) }
        for send in history.sends {
            guard let begin = history.faultsOver, send.invoked >= begin,
                let seq = send.acceptedAt, let completed = send.completed
            else { continue }
            let latest = completed.advanced(by: history.pushDelayMaximum)
            for (client, connectedAt) in history.connectedSince where connectedAt < send.invoked {
                let listener = Listener(client: client, chat: send.chat)
                guard members.contains(listener) else { continue }
                count += 1
                let isTold = heard[listener]?[before: latest.advanced(by: 1)].map { $0 >= seq }
                guard isTold != true else { continue }
                violations.append(
                    Violation(
                        "MessagesArriveInTime",
                        "client\(client + 1) heard nothing of \(send.chat):\(seq) by \(latest)"))
            }
        }
        return count
    }
}
