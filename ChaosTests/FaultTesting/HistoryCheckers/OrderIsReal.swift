import Base
import ChatWire

/// Chats respect real time. A message that is sent after another one was acknowledged comes after
/// it in the log, and a read that begins then includes it.
///
/// `Linearizable` demands more, but only of the entries that clients have seen.
enum OrderIsReal {
    /// An accepted message: its position, and its offset in the history.
    private struct Accepted: Comparable {
        let seq: SequenceNumber
        let send: Int

        static func < (left: Accepted, right: Accepted) -> Bool { left.seq < right.seq }
    }

    /// - Returns: the number of sends and reads that began after an acknowledgement in their chat.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        // Only for lookups: its order is random.
        var answers: [ChatID: [(key: WorldTime, value: Accepted)]] = [:]
        for (offset, send) in history.sends.enumerated() {
            guard let seq = send.acceptedAt, let completed = send.completed else { continue }
            answers[send.chat, default: []].append((completed, Accepted(seq: seq, send: offset)))
        }
        let acknowledged = answers.mapValues(RunningMaximum.init)
        func report(_ what: String, _ late: Evidence, after first: Accepted) {
            violations.append(
                Violation(
                    "OrderIsReal",
                    "\(what) began at \(late.times.lowerBound), after \(first.seq) was"
                        + " acknowledged",
                    showing: [Evidence(history.sends[first.send]), late]))
        }
        for send in history.sends {
            guard let seq = send.acceptedAt,
                let first = acknowledged[send.chat]?[before: send.invoked]
            else { continue }
            count += 1
            guard seq <= first.seq else { continue }
            report("send of \(send.chat):\(seq)", Evidence(send), after: first)
        }
        for reading in history.readings + history.finalReadings where reading.entries != nil {
            guard let first = acknowledged[reading.chat]?[before: reading.invoked] else { continue }
            count += 1
            guard reading.head < first.seq else { continue }
            report("page of \(reading.chat):\(reading.head)", Evidence(reading), after: first)
        }
        return count
    }
}
