public import Base
public import ChatWire

/// The entries that devices received while the run went on. Each device must receive 1, 2, 3, ...
/// of each chat, and all must receive the same entry at the same position.
public struct DeliveryRecord: Sendable {
    private struct Key: Hashable {
        let device: Int
        let chat: ChatID
    }

    /// For each chat, the hash of entry n has index n - 1, as the first device received it.
    private var hashes: [ChatID: [UInt64]] = [:]
    private var heads: [Key: SequenceNumber] = [:]
    public private(set) var entriesCount = 0
    public private(set) var violations: [LoadViolation] = []

    private static let violationsMaximum = 1_000

    public init() {}

    /// Records that a device received an entry.
    public mutating func deliver(_ entry: EntryFrame, to device: Int) {
        entriesCount += 1
        let key = Key(device: device, chat: entry.chat)
        let before = heads[key] ?? .zero
        let name = "device \(device) received \(entry.chat):\(entry.seq)"
        if entry.seq <= before {
            return report(.doubled, "\(name) after \(before)")
        }
        if entry.seq != before.next { report(.gap, "\(name) after \(before)") }
        heads[key] = entry.seq
        let index = Int(entry.seq.rawValue) - 1
        let known = hashes[entry.chat]?.count ?? 0
        if index == known {
            hashes[entry.chat, default: []].append(Self.hash(of: entry))
        } else if index < known, hashes[entry.chat]?[index] != Self.hash(of: entry) {
            report(.difference, "\(name) with another digest or text than other devices")
        }
    }

    /// Compares the entries that devices received with a log that was read back.
    public func check(against reading: ChatReading) -> [LoadViolation] {
        let seen = hashes[reading.chat] ?? []
        for (entry, hash) in zip(reading.entries, seen) where Self.hash(of: entry) != hash {
            let text =
                "\(reading.chat):\(entry.seq) on \(reading.node) differs from what devices received"
            return [LoadViolation(.difference, text)]
        }
        guard seen.count <= reading.entries.count else {
            let text = "\(reading.chat):\(seen.count) was delivered to a device and is missing"
            return [LoadViolation(.lost, text)]
        }
        return []
    }

    /// The last entry that the device received.
    public func head(of chat: ChatID, on device: Int) -> SequenceNumber {
        heads[Key(device: device, chat: chat)] ?? .zero
    }

    /// A digest covers no text, so this adds the part of the text that even a preview has.
    private static func hash(of entry: EntryFrame) -> UInt64 {
        let text = entry.text ?? Bytes()
        let start = text.slice(0..<min(text.count, EntryFrame.previewScalarsCount))
        return XXH64.hash(start, seed: entry.digest)
    }

    private mutating func report(_ kind: LoadViolation.Kind, _ text: String) {
        guard violations.count < Self.violationsMaximum else { return }
        violations.append(LoadViolation(kind, text))
    }
}
