import Base

/// Passes output on, and keeps the last error, with which `--json` ends standard error.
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

    /// Writes nothing if the result alone tells of a problem, as that of `problems` does. The line
    /// is not on standard output, because scripts take any JSON there for a result.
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
