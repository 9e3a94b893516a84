import Base

/// Takes the place of Swift's `print` in this program, so that no text from a file or a server can
/// control the terminal.
func print(_ text: String, terminator: String = "\n") {
    Swift.print(text.escapingControls, terminator: terminator)
}
