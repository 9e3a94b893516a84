import ChatTypes

/// Predicts which reactions and pins of one chat the cluster refuses, so that a dry run counts as
/// the import does.
public struct AmendmentPlan {
    private static let unchanged = "they change nothing"

    /// Both hold texts as their `OldEntry.key`. The emoji are by message and person.
    private var pins: Set<UInt64> = []
    private var emoji: [UInt64: Set<UInt64>] = [:]

    public init() {}

    /// Takes the chat's entries in their order. Returns the reason if this one must be left out.
    public mutating func refusal(of entry: OldEntry) -> String? {
        guard entry.kind != .message, let target = entry.reference.map(OldEntry.key) else {
            return nil
        }
        if entry.kind == .pin {
            let maximum = Amendment.pinsMaximum
            return Self.apply(
                entry, as: target, to: &pins, upTo: maximum, "a chat can have \(maximum) pins")
        }
        // The cluster takes an emoji with and without a variation selector for the same.
        let plain = entry.text.unicodeScalars.filter { !(0xFE0E...0xFE0F).contains($0.value) }
        let maximum = Amendment.reactionsMaximum
        return Self.apply(
            entry, as: OldEntry.key(of: String(plain)),
            to: &emoji[OldEntry.key(of: "\(target)/\(entry.from)"), default: []], upTo: maximum,
            "a person can have \(maximum) reactions on one message")
    }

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
