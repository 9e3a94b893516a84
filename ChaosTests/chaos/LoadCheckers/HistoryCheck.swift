import Base
import ChatWire

/// Checks the logs that were read back against the protocol's guarantees. Pure functions of what
/// senders and readers received: no processes, sockets or clocks.
public enum HistoryCheck {
    /// Runs all checks.
    public static func check(_ messages: [SentMessage], _ readings: [ChatReading])
        -> [LoadViolation]
    {
        var violations: [LoadViolation] = []
        for reading in readings {
            violations += nothingIsDoubled(in: reading)
            violations += sequenceIsGapless(in: reading)
            violations += digestsDiffer(in: reading)
        }
        violations += acknowledgedIsStored(messages, in: readings)
        violations += replicasAgree(readings)
        violations += orderIsReal(messages)
        return violations
    }

    /// Every acknowledged message is in every reading of its chat, at the acknowledged position and
    /// unchanged; and every message there was sent by the run.
    public static func acknowledgedIsStored(
        _ messages: [SentMessage], in readings: [ChatReading]
    ) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        var indices: [ClientMessageID: Int] = [:]
        for (index, message) in messages.enumerated() { indices[message.id] = index }
        for reading in readings {
            // Only for lookups: its order is random.
            var found: [Int: EntryFrame] = [:]
            for entry in reading.entries {
                guard let id = entry.clientID else { continue }
                guard let index = indices[id] else {
                    let text = "\(reading.chat):\(entry.seq) on \(reading.node) was never sent"
                    violations.append(LoadViolation(.invented, text))
                    continue
                }
                found[index] = found[index] ?? entry
            }
            for (index, message) in messages.enumerated() where message.chat == reading.chat {
                if let violation = judge(message, found[index], reading) {
                    violations.append(violation)
                }
            }
        }
        return violations
    }

    private static func judge(
        _ message: SentMessage, _ entry: EntryFrame?, _ reading: ChatReading
    ) -> LoadViolation? {
        let name = "\(reading.chat) on \(reading.node): \(message.id)"
        guard let entry else {
            guard let receipt = message.receipt else { return nil }
            return LoadViolation(.lost, "\(name), acknowledged at \(receipt.seq), is missing")
        }
        guard entry.from == message.from, entry.text == message.text, entry.kind == .message else {
            return LoadViolation(.lost, "\(name) at \(entry.seq) differs from what was sent")
        }
        guard let receipt = message.receipt else { return nil }
        guard entry.seq == receipt.seq, entry.ord == receipt.ord, entry.time == receipt.time else {
            return LoadViolation(
                .lost, "\(name), acknowledged at \(receipt.seq), is at \(entry.seq)")
        }
        return nil
    }

    /// Each message is in the log once, however often it was sent.
    public static func nothingIsDoubled(in reading: ChatReading) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        // Only for lookups: its order is random.
        var seen: [ClientMessageID: SequenceNumber] = [:]
        for entry in reading.entries {
            guard let id = entry.clientID else { continue }
            if let first = seen[id] {
                let text = "\(reading.chat) on \(reading.node): \(id) at \(first) and \(entry.seq)"
                violations.append(LoadViolation(.doubled, text))
            }
            seen[id] = entry.seq
        }
        return violations
    }

    /// `seq` counts 1, 2, 3, ... up to the head; `ord` counts messages; `time` never decreases.
    public static func sequenceIsGapless(in reading: ChatReading) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        func report(_ text: String) {
            violations.append(LoadViolation(.gap, "\(reading.chat) on \(reading.node): \(text)"))
        }
        var (seq, ord, time) = (SequenceNumber.zero, UInt64(0), WallTime(milliseconds: 0))
        for entry in reading.entries {
            if entry.kind == .message { ord += 1 }
            if entry.seq != seq.next { report("\(entry.seq) comes after \(seq)") }
            if entry.ord != ord { report("\(entry.seq) has ord \(entry.ord), not \(ord)") }
            if entry.time < time {
                report("\(entry.seq) has an earlier time than the entry before it")
            }
            (seq, ord, time) = (entry.seq, entry.ord, entry.time)
        }
        if seq != reading.head { report("ends at \(seq), its head is \(reading.head)") }
        return violations
    }

    /// No two entries of a chat have the same digest. Bots derive the ids of their answers from it.
    public static func digestsDiffer(in reading: ChatReading) -> [LoadViolation] {
        // Only for lookups: its order is random.
        var seen: [UInt64: SequenceNumber] = [:]
        for entry in reading.entries {
            guard let first = seen.updateValue(entry.seq, forKey: entry.digest) else { continue }
            let text = "\(reading.chat) on \(reading.node): \(first) and \(entry.seq)"
            return [LoadViolation(.difference, "\(text) have the same digest")]
        }
        return []
    }

    /// All nodes return the same entries, and the same number of them.
    public static func replicasAgree(_ readings: [ChatReading]) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        // Only for lookups: its order is random.
        var first: [ChatID: ChatReading] = [:]
        for reading in readings {
            guard let other = first[reading.chat] else {
                first[reading.chat] = reading
                continue
            }
            let pairs = zip(other.entries, reading.entries)
            if let (one, two) = pairs.first(where: { $0 != $1 }) {
                let text = "\(reading.chat):\(one.seq) on \(other.node) and \(two.seq) on"
                violations.append(LoadViolation(.difference, "\(text) \(reading.node) differ"))
            } else if other.entries.count != reading.entries.count {
                let text = "\(reading.chat) ends at \(other.head) on \(other.node), at"
                violations.append(
                    LoadViolation(.difference, "\(text) \(reading.head) on \(reading.node)"))
            }
        }
        return violations
    }

    /// A message that was sent after another one of the chat had been acknowledged comes after it
    /// in the log.
    public static func orderIsReal(_ messages: [SentMessage]) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        var answered: [(at: Instant, chat: ChatID, seq: SequenceNumber)] = []
        for message in messages {
            guard case .acknowledged(let receipt, let at) = message.outcome else { continue }
            answered.append((at, message.chat, receipt.seq))
        }
        answered.sort { ($0.at, $0.seq) < ($1.at, $1.seq) }
        // The highest acknowledged position so far.
        var highest: [ChatID: SequenceNumber] = [:]
        var next = 0
        for message in messages.sorted(by: { $0.sentAt < $1.sentAt }) {
            while next < answered.count, answered[next].at < message.sentAt {
                let (_, chat, seq) = answered[next]
                highest[chat] = max(highest[chat] ?? .zero, seq)
                next += 1
            }
            guard let seq = message.receipt?.seq, let before = highest[message.chat], seq <= before
            else { continue }
            let text = "\(message.chat):\(seq) was sent after \(before) had been acknowledged"
            violations.append(LoadViolation(.disorder, text))
        }
        return violations
    }
}
