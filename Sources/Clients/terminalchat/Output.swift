import Glibc

/// Control characters in other people's texts must not reach the terminal.
func show(_ text: String, on file: Int32 = STDOUT_FILENO) {
    let scalars = text.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
    let line = String(String.UnicodeScalarView(scalars)) + "\n"
    if write(file, line, line.utf8.count) < 0 { exit(1) }
}

func fail(_ reason: Any) -> Never {
    show("terminalchat: \(reason)", on: STDERR_FILENO)
    exit(1)
}
