import Base

/// A console that passes output on, and remembers the last error. With `--json`, that error is
/// written again as JSON at the end of standard error.
struct ErrorRecorder<Output: Console>: Console {
    private(set) var output: Output
    private var last: (code: String?, message: String)?

    init(_ output: Output) { self.output = output }

    var isTerminal: Bool { output.isTerminal }
    var hasFailed: Bool { output.hasFailed }

    mutating func write(_ text: String) { output.write(text) }

    mutating func clearScreen() { output.clearScreen() }

    mutating func writeError(_ line: String) {
        output.writeError(line)
        if !line.hasPrefix("warning") { last = (nil, line) }
    }

    mutating func write(_ failure: ControlFailure) {
        output.writeError(failure.message)
        last = (failure.code, failure.message)
    }

    /// Writes the last error as JSON. It writes nothing if the command printed no error, as when
    /// `clusterctl problems` exits with 1 because it has found problems. The line goes to standard
    /// error, because scripts take any JSON on standard output for a result.
    mutating func writeJSONError(endingWith status: ControlStatus) {
        guard let general = status.errorCode, let last else { return }
        let json: JSONValue = [
            "error": ["code": .text(last.code ?? general), "message": .text(last.message)]
        ]
        output.writeBareError(json.encoded().text ?? "")
    }
}

extension ControlStatus {
    /// The code of an error for which no node has given one.
    fileprivate var errorCode: String? {
        switch self {
        case .good: nil
        case .bad: "failed"
        case .usage: "usage"
        case .unreachable: "unreachable"
        }
    }
}
