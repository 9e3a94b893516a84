import Base
import clusterctl

/// Stores what a command writes, as the console of the process would show it.
struct RecordingConsole: Console {
    private(set) var output = ""
    private(set) var errors = ""

    mutating func write(_ text: String) { output += text.escapingControls }
    mutating func writeError(_ line: String) { errors += line.escapingControls + "\n" }
}
