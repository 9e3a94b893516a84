/// Numbers the processes of a history as Jepsen does. A process has one operation open at most, and
/// none after an operation with an unknown outcome.
struct ProcessNumbers: Sendable {
    /// The processes of each caller that have no open operation. Only for lookups: its order is
    /// random.
    private var idle: [String: [Int]] = [:]
    private var count = 0

    mutating func begin(for caller: String) -> Int {
        if let process = idle[caller]?.popLast() { return process }
        count += 1
        return count - 1
    }

    mutating func end(_ process: Int, of caller: String, _ outcome: Call.Outcome) {
        if outcome != .info { idle[caller, default: []].append(process) }
    }
}
