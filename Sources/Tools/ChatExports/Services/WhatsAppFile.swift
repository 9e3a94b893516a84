/// How a message of WhatsApp names its file. The words differ by language, but the punctuation does
/// not: `<attached: a.jpg>`, `a.jpg (file attached)`, `a.jpg <attached>` and `<Media omitted>`.
struct WhatsAppFile {
    /// The file's name; empty if the chat was exported without files.
    private(set) var name = ""
    private(set) var caption: String

    /// Nil unless the message's first line names a file or says that one was omitted.
    init?(in text: String) {
        let lines = text.cut(at: "\n") ?? (before: text, after: "")
        caption = lines.after.trimmed
        // An iPhone writes an invisible mark, and then for example "image omitted".
        if text.unicodeScalars.first == "\u{200E}", lines.before.hasSuffix(" omitted") { return }
        guard let last = lines.before.last(where: { !$0.isWhitespace }), ">)".contains(last),
            case let line = lines.before.withoutMarks,
            let start = line.lastIndex(of: last == ">" ? "<" : "(")
        else { return nil }
        let before = String(line[..<start]).trimmed
        let inside = String(line[start...].dropFirst().dropLast())
        if last == ">", let named = inside.cut(at: ": ") ?? inside.cut(at: "：") {
            (name, caption) = (named.after.trimmed, String(parts: [before, caption]))
        } else if last == ">", before.isEmpty, inside.has(" ") {
            // Such as `<Media omitted>`, which names no file.
            return
        } else {
            name = before
        }
        guard (2...5).contains(name.fileEnding.count), !name.has("/"),
            name.fileEnding.allSatisfy({ $0.isLetter || $0.isNumber })
        else { return nil }
    }
}
