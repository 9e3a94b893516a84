import Base

/// What a run has exercised: how often each checker has compared something, and how often each
/// `CheckedCase` has occurred. A run proves nothing unless it reaches the numbers in its plan's
/// `expects`.
public struct Tally: Equatable, Sendable {
    /// All that a run can count: the checkers, and then the cases.
    public static let names: [String] = checkers + CheckedCase.allCases.map(\.rawValue)

    /// Only for lookups: its order is random. It has no zeros.
    private var counts: [String: Int] = [:]

    public init() {}

    public subscript(name: String) -> Int { counts[name] ?? 0 }
    public subscript(met: CheckedCase) -> Int { self[met.rawValue] }

    public mutating func count(_ met: CheckedCase, _ number: Int = 1) {
        count(met.rawValue, number)
    }

    /// - Precondition: `name` is one of `names`.
    public mutating func count(_ name: String, _ number: Int = 1) {
        guard number > 0 else { return }
        if counts[name] == nil { invariant(Self.names.contains(name), "Tally lacks \(name)") }
        counts[name, default: 0] += number
    }

    public mutating func add(_ other: Tally) { counts.merge(other.counts, uniquingKeysWith: +) }
}
