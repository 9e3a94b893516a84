/// Recognizes the texts that WhatsApp itself writes into a person's message, such as "This message
/// was deleted".
public enum WhatsAppMarks {
    /// All three lists are in English, German, Spanish, French, Portuguese, Italian and Dutch, in
    /// lower case and without a dot. Add a phrase only from a real export, because a guessed one
    /// could drop somebody's words.
    private static let edits: Set<String> = [
        "this message was edited", "diese nachricht wurde bearbeitet", "se editó este mensaje",
        "ce message a été modifié", "mensagem editada", "esta mensagem foi editada",
        "questo messaggio è stato modificato", "dit bericht is bewerkt",
    ]
    private static let deletions: Set<String> = [
        "this message was deleted", "diese nachricht wurde gelöscht", "se eliminó este mensaje",
        "este mensaje fue eliminado", "ce message a été supprimé", "mensagem apagada",
        "esta mensagem foi apagada", "essa mensagem foi apagada",
        "questo messaggio è stato eliminato", "dit bericht is verwijderd",
    ]
    private static let ownDeletions: Set<String> = [
        "you deleted this message", "du hast diese nachricht gelöscht", "eliminaste este mensaje",
        "vous avez supprimé ce message", "você apagou esta mensagem", "você apagou essa mensagem",
        "apagou esta mensagem", "hai eliminato questo messaggio", "je hebt dit bericht verwijderd",
        "u hebt dit bericht verwijderd",
    ]
    /// A text of another length is none of the phrases above, and is not compared.
    private static let phraseBytes = 16...48

    /// Whether the text stands in for a file that was left out of the export, or out of the
    /// export's conversion to Rookery's import format (JSON lines).
    public static func standsForFile(_ text: String) -> Bool {
        if WhatsAppFile(in: text) != nil { return true }
        // The conversion writes a file as `[name.jpg]`. So `fileEnding` has an extension of 2 to 5
        // characters, and the bracket.
        return text.hasSuffix("]") && text.has("[") && (3...6).contains(text.fileEnding.count)
    }

    /// Removes `<This message was edited>` from the end.
    public static func withoutEditMark(_ text: String) -> String {
        guard text.utf8.suffix(8).contains(UInt8(ascii: ">")),
            let start = text.lastIndex(of: "<"),
            edits.contains(
                phrase(String(String(text[start...]).withoutMarks.dropFirst().dropLast())))
        else { return text }
        var rest = text[..<start].unicodeScalars
        while let last = rest.last, last.properties.isWhitespace || WhatsAppStamp.isMark(last) {
            rest = rest.dropLast()
        }
        return String(rest)
    }

    static func isDeletion(_ text: String) -> Bool {
        let phrase = phrase(text)
        return deletions.contains(phrase) || ownDeletions.contains(phrase)
    }

    static func isOwnDeletion(_ text: String) -> Bool { ownDeletions.contains(phrase(text)) }

    /// Whether the text begins with the invisible left-to-right mark, which WhatsApp on an iPhone
    /// puts before its own notices. Locations and polls have the mark too, but are messages. So a
    /// text with a link or with several lines does not count.
    static func isMarked(_ text: String) -> Bool {
        text.unicodeScalars.first == "\u{200E}" && !text.has("://") && !text.trimmed.has("\n")
    }

    /// The text in the form that the lists have.
    private static func phrase(_ text: String) -> String {
        guard phraseBytes.contains(text.utf8.count) else { return "" }
        let plain = text.withPlainSpaces.lowercased()
        return plain.hasSuffix(".") ? String(plain.dropLast()) : plain
    }
}

extension String {
    /// Without the invisible marks for the direction of writing.
    var withoutMarks: String {
        guard utf8.contains(where: { $0 >= 0x80 }) else { return trimmed }
        return String(unicodeScalars.filter { !WhatsAppStamp.isMark($0) }).trimmed
    }

    /// Like `withoutMarks`, and with plain spaces and hyphens for the no-break ones, which WhatsApp
    /// uses in only some places.
    var withPlainSpaces: String {
        guard utf8.contains(where: { $0 >= 0x80 }) else { return trimmed }
        let scalars = withoutMarks.unicodeScalars.map { scalar -> Unicode.Scalar in
            scalar.properties.isWhitespace ? " " : scalar == "\u{2011}" ? "-" : scalar
        }
        return String(UnicodeScalarView(scalars))
    }
}
