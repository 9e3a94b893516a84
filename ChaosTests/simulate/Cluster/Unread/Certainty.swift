/// What the model knows of a fact. `min` of two is their "and", and `max` their "or".
enum Certainty: Comparable {
    case no, maybe, yes

    init(_ holds: Bool) { self = holds ? .yes : .no }

    var opposite: Certainty {
        switch self {
        case .no: .yes
        case .maybe: .maybe
        case .yes: .no
        }
    }

    /// The certainty of a fact for which either this certainty or `other` may be right.
    func blurred(with other: Certainty) -> Certainty { self == other ? self : .maybe }

    func allows(_ holds: Bool) -> Bool { self != Certainty(!holds) }
}

/// The bounds of a count: `lowest` has what certainly counts, and `highest` also what may count.
struct CountBounds: CustomStringConvertible {
    var lowest: UInt64 = 0
    var highest: UInt64 = 0

    var isExact: Bool { lowest == highest }
    var description: String { isExact ? "\(lowest)" : "\(lowest) to \(highest)" }

    func contains(_ count: UInt64) -> Bool { lowest <= count && count <= highest }

    mutating func add(_ counts: Certainty) {
        lowest += counts == .yes ? 1 : 0
        highest += counts == .no ? 0 : 1
    }

    static func + (left: CountBounds, right: CountBounds) -> CountBounds {
        CountBounds(lowest: left.lowest + right.lowest, highest: left.highest + right.highest)
    }
}
