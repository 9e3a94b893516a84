import Glibc

/// Prints a line. It replaces control characters with spaces, because other people's texts must not
/// control the terminal.
func show(_ text: String, on file: Int32 = STDOUT_FILENO) {
    let scalars = text.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
    let line = String(String.UnicodeScalarView(scalars)) + "\n"
    if write(file, line, line.utf8.count) < 0 { exit(1) }
}

func fail(_ reason: Any) -> Never {
    show("terminalchat: \(reason)", on: STDERR_FILENO)
    exit(1)
}
