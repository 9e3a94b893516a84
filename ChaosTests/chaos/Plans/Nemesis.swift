import Base
import FaultTesting

/// How `chaos` carries out one kind of fault.
struct Nemesis {
    enum Manner {
        /// It begins at once, beside other faults, and lasts about so many milliseconds.
        case lasting(ClosedRange<Int64>)
        /// An operator does it to its end, and does one thing at a time.
        case operators
        /// It loses data, so it comes after the clients have read everything, as the last step.
        case ending
    }

    /// The nodes of a step without `on`.
    enum Victim { case anyNode, leader, several, all, nobody }

    typealias Key = PlanStep.Key

    let kind: NemesisKind
    let manner: Manner
    let victim: Victim
    /// The keys that a step may have. `seconds` is among them for all lasting faults.
    let keys: [Key]
    /// What it does, and what `value` means, in one short line.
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

/// A fault from its beginning to its end. A class, because its part and the run both update it.
@dynamicMemberLookup
final class Fault {
    var record: FaultLog.Fault
    /// The nodes that `on` and `to` name.
    var nodes: [NodeID] = []
    var others: [NodeID] = []
    /// When a lasting fault ends. Its part may move that time.
    var endsAt: WorldTime
    /// For all that the part draws.
    var random: SeededRandom
    /// Whether it is a stretch of an operator's step, such as the restart of one node.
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
