import Base
import ChatWire

/// A message is stored once, however often it was sent. It is not stored at all if it was refused
/// and no earlier attempt had an unknown outcome.
enum NoDuplicate {
    /// - Returns: the number of entries with a client's id.
    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        // Only for lookups: its order is random.
        lazy var sends = Dictionary(grouping: history.sends, by: \.id)
        // Only for lookups: its order is random.
        var refused: [ClientMessageID: History.Send] = [:]
        for send in history.sends {
            if case .refused = send.outcome { refused[send.id] = send }
        }
        for log in logs.values {
            // Only for lookups: its order is random.
            var seen: [ClientMessageID: SequenceNumber] = [:]
            for (seq, entry) in log.entries {
                if entry.clientID != nil { count += 1 }
                if let send = entry.clientID.flatMap({ refused[$0] }) {
                    let sighting: Evidence? = log.sightings[seq]?.evidence(of: seq, in: history)
                    violations.append(
                        Violation(
                            "NoDuplicate", "\(log.chat) has the refused \(send.id) at \(seq)",
                            showing: [Evidence(send), sighting]))
                }
                guard let id = entry.clientID, let first = seen.updateValue(seq, forKey: id) else {
                    continue
                }
                let both = [first, seq].map { log.sightings[$0]?.evidence(of: $0, in: history) }
                violations.append(
                    Violation(
                        "NoDuplicate", "\(log.chat) has \(id) at \(first) and \(seq)",
                        showing: [sends[id]?.first.map { Evidence($0) }] + both))
            }
        }
        return count
    }
}
