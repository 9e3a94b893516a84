import Base

/// Each read, write and compare-and-set of a znode takes effect at one moment between its call and
/// its answer, on whichever node. Reads need no `sync` for that.
public enum ZnodesAreLinearizable {
    private typealias Step = Operation<ZnodeModel.Input, ZnodeModel.Output>

    private static let name = "ZnodesAreLinearizable"

    /// - Parameter stepsMaximum: bounds the search for an order of one znode's operations.
    public static func finding(in calls: [Call], stepsMaximum: Int = 5_000_000) -> Finding {
        let all = calls.compactMap { call in step(of: call).map { (call: call, step: $0) } }
        let paths = Set(all.map(\.call.key)).sorted()
        let unknownCount = all.count { $0.step.returned == nil }
        var finding = Finding(
            name, count: all.count,
            lookedAt: "\(all.count) operations on \(paths.count) znodes, \(unknownCount) unknown")
        if unknownCount == all.count { finding.doubts = ["no operation on a znode was answered"] }
        for path in paths {
            let own = all.filter { $0.call.key == path }
            let steps = own.map(\.step)
            let checker = LinearizabilityChecker(
                model: ZnodeModel(for: steps), stepsMaximum: stepsMaximum)
            switch checker.check(steps) {
            case .linearizable: break
            case .undecided(let count):
                finding.doubts.append("the search for an order of \(path) gave up at step \(count)")
            case .violation(let explained, let stuck):
                let detail = "no order of the operations on \(path) explains the last of these"
                let shown = (explained.suffix(4) + [stuck]).map { own[$0].call }
                finding.violations.append(Violation(name, detail, shownBy: shown))
            }
        }
        return finding
    }

    /// The call as an operation of the model. Nil if the call is no read or write of a znode, or if
    /// it neither changed nor showed anything.
    private static func step(of call: Call) -> Step? {
        guard let input = input(of: call) else { return nil }
        guard call.outcome != .info, let completed = call.completed else {
            if case .read = input { return nil }
            return Step(input, calledAt: call.invoked.nanoseconds)
        }
        return output(of: call, input).map {
            Step(
                input, calledAt: call.invoked.nanoseconds, output: $0,
                returnedAt: completed.nanoseconds)
        }
    }

    private static func input(of call: Call) -> ZnodeModel.Input? {
        switch CoordinationCall(rawValue: call.op) {
        case .read: .read
        case .write: call.input.integer.map { .write($0, ifVersion: nil) }
        case .compareAndSet: call.input.integerPair.map { .write($0.1, ifVersion: $0.0) }
        case .connect, .join, .acquire, .readCounter, .increment, .release, nil: nil
        }
    }

    private static func output(of call: Call, _ input: ZnodeModel.Input) -> ZnodeModel.Output? {
        guard call.outcome == .ok else {
            if call.output == "noNode" { return .impossible }
            return call.output == "badVersion" ? .badVersion : nil
        }
        let pair: (Int64, Int64)? =
            switch input {
            case .read: call.output.integerPair
            case .write(let value, _): call.output.integer.map { (value, $0) }
            }
        return pair.map { .state(ZnodeModel.State(value: $0.0, version: $0.1)) } ?? .impossible
    }
}

extension JSONValue {
    /// Nil unless this is an array of two integers.
    var integerPair: (Int64, Int64)? {
        guard let array, array.count == 2, let first = array[0].integer,
            let second = array[1].integer
        else { return nil }
        return (first, second)
    }
}
