import Base

/// Where a command writes its output. `ProcessConsole` escapes control characters, so a command can
/// pass on any text.
public protocol Console {
    /// Writes `text` to standard output.
    mutating func write(_ text: String)
    /// Writes a line to standard error.
    mutating func writeError(_ line: String)
    /// Writes a line to standard error without the program's name before it.
    mutating func writeBareError(_ line: String)
    /// Empties a terminal. Any other output gets an empty line.
    mutating func clearScreen()
    /// Whether standard output is a terminal.
    var isTerminal: Bool { get }
    /// Whether output was lost.
    var hasFailed: Bool { get }
}

extension Console {
    public mutating func writeBareError(_ line: String) { writeError(line) }
    public mutating func clearScreen() { write("\n") }
    public var isTerminal: Bool { false }
    public var hasFailed: Bool { false }
}

extension Bytes {
    /// JSON that this program wrote, as a line of text.
    var line: String { (text ?? "") + "\n" }
}
