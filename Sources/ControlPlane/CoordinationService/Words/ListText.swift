/// The lines of a long reply to a four-letter word. Anybody may ask for it, and clients decide how
/// long it would be, so it ends at a limit.
struct ListText {
    private static let bytesMaximum = 16 << 20

    private(set) var text: String
    private var isCut = false

    init(_ text: String = "") { self.text = text }

    mutating func add(_ line: String) {
        guard !isCut else { return }
        guard text.utf8.count + line.utf8.count <= Self.bytesMaximum else {
            isCut = true
            text += "(more is not shown)\n"
            return
        }
        text += line
    }
}
