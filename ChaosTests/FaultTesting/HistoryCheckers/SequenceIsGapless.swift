import Base
import ChatWire

/// `seq` counts 1, 2, 3, ...; `ord` counts the messages; timestamps never decrease.
enum SequenceIsGapless {
    /// - Returns: the number of entries and gaps that it judged.
    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        for log in logs.values {
            if let gap = log.firstGap {
                // If all members have left, some entries may never have been fetched.
                let readings = history.finalReadings.filter { $0.chat == log.chat }
                if !readings.isEmpty, readings.allSatisfy({ $0.entries == nil }) { continue }
                count += 1
                violations.append(
                    Violation("SequenceIsGapless", "\(log.chat) has no entry \(gap)"))
                continue
            }
            var (ord, time) = (UInt64(0), WallTime(milliseconds: 0))
            for (seq, entry) in log.entries {
                count += 1
                if entry.kind == .message { ord += 1 }
                if entry.ord != ord {
                    violations.append(
                        Violation(
                            "SequenceIsGapless",
                            "\(log.chat):\(seq) has ord \(entry.ord), expected \(ord)"
                        ))
                    break
                }
                if entry.time < time {
                    violations.append(
                        Violation(
                            "SequenceIsGapless",
                            "\(log.chat):\(seq) is earlier than its predecessor"))
                }
                time = entry.time
            }
        }
        return count
    }
}
