import ChatTypes

/// Predicts which reactions and pins of one chat the cluster will refuse, so that a dry run reports
/// the same numbers as the real import.
public struct AmendmentPlan {
    /// The reason in the report for entries that set what is already set, or remove what is not
    /// there.
    private static let unchanged = "they change nothing"

    /// The pinned messages, and the emoji for each pair of a message and a person. All are stored
    /// as hashes made by `OldEntry.key`.
    private var pins: Set<UInt64> = []
    private var emoji: [UInt64: Set<UInt64>] = [:]

    public init() {}

    /// Call this for each of the chat's entries in order. Returns the reason if the entry must be
    /// left out.
    public mutating func refusal(of entry: OldEntry) -> String? {
        guard entry.kind != .message, let target = entry.reference.map(OldEntry.key) else {
            return nil
        }
        if entry.kind == .pin {
            let maximum = Amendment.pinsMaximum
            return Self.apply(
                entry, as: target, to: &pins, upTo: maximum, "a chat can have \(maximum) pins")
        }
        // The cluster treats an emoji with and without a variation selector as the same emoji.
        let plain = entry.text.unicodeScalars.filter { !(0xFE0E...0xFE0F).contains($0.value) }
        let maximum = Amendment.reactionsMaximum
        return Self.apply(
            entry, as: OldEntry.key(of: String(plain)),
            to: &emoji[OldEntry.key(of: "\(target)/\(entry.from)"), default: []], upTo: maximum,
            "a person can have \(maximum) reactions on one message")
    }

    /// Adds `key` to `keys`, or removes it if the entry takes a reaction or pin back. Returns the
    /// reason if the cluster would refuse that.
    private static func apply(
        _ entry: OldEntry, as key: UInt64, to keys: inout Set<UInt64>, upTo maximum: Int,
        _ reasonIfFull: @autoclosure () -> String
    ) -> String? {
        guard keys.contains(key) != entry.isOn else { return unchanged }
        guard keys.remove(key) == nil else { return nil }
        guard keys.count < maximum else { return reasonIfFull() }
        keys.insert(key)
        return nil
    }
}
