import Base
import FaultTesting

/// How `chaos` carries out one kind of fault.
struct Nemesis {
    enum Manner {
        /// The fault begins at once, and may overlap others. Unless its step has `seconds`, its
        /// length in milliseconds is drawn from this range.
        case lasting(ClosedRange<Int64>)
        /// The fault is an operator's step. It runs to its end before the next such step begins.
        case operators
        /// The fault loses data, so it is the last step, after the clients have read everything.
        case ending
    }

    /// Which nodes a step affects if it has no `on`.
    enum Victim { case anyNode, leader, several, all, nobody }

    typealias Key = PlanStep.Key

    let kind: NemesisKind
    let manner: Manner
    let victim: Victim
    /// The keys that a step may have. `seconds` is among them for all lasting faults.
    let keys: [Key]
    /// What the nemesis does, what `value` means, and what the plan needs for it. `chaos --list`
    /// and the manual show this text, and add the range of `value` from `NemesisKind.values`.
    let summary: String

    init(
        _ kind: NemesisKind, _ manner: Manner, on victim: Victim = .anyNode, keys: [Key] = [.on],
        _ summary: String
    ) {
        self.kind = kind
        self.manner = manner
        self.victim = victim
        if case .lasting = manner { self.keys = keys + [.seconds] } else { self.keys = keys }
        self.summary = summary
    }
}

/// A fault from its beginning to its end. A class, because its `RunPart` and the run both update
/// it.
@dynamicMemberLookup
final class Fault {
    var record: FaultLog.Fault
    /// The nodes that `on` and `to` name.
    var nodes: [NodeID] = []
    var others: [NodeID] = []
    /// When a lasting fault ends. Its `RunPart` may move that time.
    var endsAt: WorldTime
    /// The source of all random choices for this fault.
    var random: SeededRandom
    /// Whether this fault records a phase of an operator's step, such as the restart of one node.
    var isInner = false
    /// Whether no other fault may begin until this one has ended.
    var isExclusive = false

    init(_ record: FaultLog.Fault, random: SeededRandom) {
        self.record = record
        self.random = random
        endsAt = record.began.advanced(
            by: (record.step.milliseconds ?? 0) * Nanoseconds.millisecond)
    }

    var kind: NemesisKind { record.step.kind }

    subscript<Value>(dynamicMember path: WritableKeyPath<FaultLog.Fault, Value>) -> Value {
        get { record[keyPath: path] }
        set { record[keyPath: path] = newValue }
    }

    /// Says why the fault is not possible now. Returns false, as `RunPart.begin` then does.
    func refuse(_ why: String) -> Bool {
        record.detail = why
        return false
    }
}
