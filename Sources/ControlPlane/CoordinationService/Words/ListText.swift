/// The lines of a long reply to a four-letter word such as `dump`. The reply is cut off at a limit,
/// because anybody may ask for it, and clients can make it arbitrarily long with sessions and
/// watches.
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
