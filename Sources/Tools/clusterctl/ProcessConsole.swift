import Base
import Glibc
import SystemIO

/// Standard output and standard error of this process.
struct ProcessConsole: Console {
    /// Whether output could not be written completely, for example because a disk is full.
    private(set) var hasFailed = false
    let isTerminal = isatty(STDOUT_FILENO) == 1

    mutating func write(_ text: String) { writeUnchanged(text.escapingControls) }

    mutating func clearScreen() { writeUnchanged(isTerminal ? "\u{1B}[H\u{1B}[J" : "\n") }

    private mutating func writeUnchanged(_ text: String) {
        var text = text
        let isWritten = text.withUTF8 { bytes in
            var left = UnsafeRawBufferPointer(bytes)
            while let base = left.baseAddress, !left.isEmpty {
                let count = Glibc.write(STDOUT_FILENO, base, left.count)
                if count < 0, errno == EINTR { continue }
                guard count > 0 else { return false }
                left = UnsafeRawBufferPointer(rebasing: left[count...])
            }
            return true
        }
        if !isWritten { hasFailed = true }
    }

    mutating func writeError(_ line: String) { writeBareError("clusterctl: \(line)") }

    mutating func writeBareError(_ line: String) { StandardError.write(line + "\n") }
}
