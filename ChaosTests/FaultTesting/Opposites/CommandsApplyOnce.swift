import Base

/// Checks that a node's internal retry does not apply a command twice.
///
/// For example, a user pins a message through n1, whose reply from the leader is lost. The user
/// sees the pin and removes it through n2. If n1 now retries its command, the pin must not come
/// back. So each toggle must be a linearizable register, in which a command of unknown outcome
/// takes effect late or never, but not twice.
///
/// No read shows a command that changes nothing, so its second effect would look like a late first
/// one. Such a command therefore names a witness: another toggle, which the next request to the
/// same node turns on. A node keeps its requests to one replica group in order, so the command has
/// been applied once a read shows the witness.
public enum CommandsApplyOnce {
    private struct Register: SequentialModel {
        enum Input: Sendable {
            case set(Bool)
            case read
        }

        let initial: Bool = false

        func state(after input: Input, answered output: Bool?, in state: Bool) -> Bool? {
            switch input {
            case .set(let isOn): isOn
            case .read: output == state ? state : nil
            }
        }
    }

    private typealias Step = Operation<Register.Input, Bool>

    private static let name: String = "CommandsApplyOnce"
    private static let caller: String = "opposites"
    private static let commandOp: String = "toggle-set"
    private static let readOp: String = "toggle-read"

    /// An open call, which the caller completes.
    public static func command(
        _ key: String, isOn: Bool, witness: String? = nil, at now: WorldTime
    ) -> Call {
        let input: JSONValue = ["on": .bool(isOn), "witness": witness.map(JSONValue.text) ?? .null]
        return Call(commandOp, key: key, input, by: caller, at: now)
    }

    public static func read(_ key: String, isOn: Bool, during times: ClosedRange<WorldTime>) -> Call
    {
        var call: Call = Call(readOp, key: key, by: caller, at: times.lowerBound)
        call.complete(.ok, .bool(isOn), at: times.upperBound)
        return call
    }

    /// Nil in a run without such calls.
    public static func finding(in history: History) -> Finding? {
        let calls: [Call] = history.calls.filter { $0.op == commandOp || $0.op == readOp }
        guard !calls.isEmpty else { return nil }
        var toggles: SortedMap<String, [Call]> = SortedMap()
        for call in calls { toggles[call.key, default: []].append(call) }
        var finding: Finding = Finding(
            name, count: calls.count,
            lookedAt: "\(calls.count) commands and reads of \(toggles.count) toggles")
        for (key, own) in toggles {
            let steps: [Step] = own.map { step(of: $0, among: toggles) }
            let checker = LinearizabilityChecker(model: Register(), stepsMaximum: 100_000)
            switch checker.check(steps) {
            case .linearizable: break
            case .undecided(let count):
                finding.doubts.append("the search for an order of \(key) gave up at step \(count)")
            case .violation(_, let stuck):
                let detail: String =
                    "\(key) is \(own[stuck].output == true ? "on" : "off"), which no order explains"
                    + " in which each command takes effect at most once"
                let shown: [Call] = own.sorted { $0.invoked < $1.invoked }
                finding.violations.append(Violation(name, detail, shownBy: shown))
            }
        }
        return finding
    }

    private static func step(of call: Call, among toggles: SortedMap<String, [Call]>) -> Step {
        let input: Register.Input = call.op == readOp ? .read : .set(call.input["on"] == true)
        let witnesses: [Call] = call.input["witness"]?.string.flatMap { toggles[$0] } ?? []
        var ends: [WorldTime] = witnesses.filter { $0.output == true }.compactMap(\.completed)
        if call.outcome == .ok, let completed = call.completed { ends.append(completed) }
        guard let end = ends.min() else { return Step(input, calledAt: call.invoked.nanoseconds) }
        return Step(
            input, calledAt: call.invoked.nanoseconds, output: call.output == true,
            returnedAt: end.nanoseconds)
    }
}
