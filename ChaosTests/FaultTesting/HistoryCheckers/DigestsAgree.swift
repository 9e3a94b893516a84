import Base
import ChatWire

/// All devices, pages and pushes show the same entry at the same position.
enum DigestsAgree {
    /// - Returns: the number of entries that it compared with an earlier sighting.
    static func check(
        _ history: History, logs: inout SortedMap<ChatID, ChatLog>,
        into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        func add(_ entry: EntryFrame, _ sighting: Sighting, by client: Int) {
            if logs[entry.chat]?.sightings[entry.seq] != nil { count += 1 }
            guard
                let difference = logs[entry.chat, default: ChatLog(chat: entry.chat)]
                    .add(entry, from: sighting)
            else { return }
            let sightings = [logs[entry.chat]?.sightings[entry.seq], sighting]
            violations.append(
                Violation(
                    "DigestsAgree",
                    "client\(client + 1) sees other \(difference) at \(entry.chat):\(entry.seq)",
                    showing: sightings.map { $0?.evidence(of: entry.seq, in: history) }))
        }
        for (offset, reading) in history.finalReadings.enumerated() {
            for entry in reading.entries ?? [] {
                add(entry, .finalReading(offset), by: reading.client)
            }
        }
        for (offset, reading) in history.readings.enumerated() {
            for entry in reading.entries ?? [] { add(entry, .reading(offset), by: reading.client) }
        }
        for (offset, showing) in history.showings.enumerated() {
            add(showing.entry, .showing(offset), by: showing.client)
        }
        for index in logs.keys { logs.update(index) { $0.settle() } }
        return count
    }
}
