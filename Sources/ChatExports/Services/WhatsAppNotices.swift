/// Tells WhatsApp's notices from messages, and finds out from them who has left the group.
struct WhatsAppNotices {
    /// In English, German, Spanish, French, Portuguese, Italian and Dutch. `*` stands for any text.
    private static let departures = [
        "NAME left", "* removed NAME", "NAME was removed", "NAME hat die Gruppe verlassen",
        "* NAME entfernt", "NAME salió*", "* eliminó a NAME", "Eliminaste a NAME",
        "NAME est parti*", "NAME a quitté*", "* retiré NAME", "NAME saiu*", "* removeu NAME",
        "NAME ha abbandonato*", "* rimosso NAME", "NAME heeft de groep verlaten",
        "* NAME verwijderd",
    ].compactMap { $0.cut(at: "NAME") }
    private static let arrivals = [
        "* added NAME", "NAME joined*", "NAME was added", "* NAME hinzugefügt", "* añadió a NAME",
        "Añadiste a NAME", "NAME se unió*", "* ajouté NAME", "* adicionou NAME", "NAME entrou*",
        "* aggiunto NAME", "* NAME toegevoegd",
    ].compactMap { $0.cut(at: "NAME") }

    /// Of those who have written, by name.
    private var isPresent: [String: Bool] = [:]

    /// On Android a notice has no name, but the title that it quotes may have a colon.
    static func isName(_ text: String) -> Bool {
        let quotes = text.unicodeScalars.count { "\"“”„«»「」".unicodeScalars.contains($0) }
        return (1...119).contains(text.utf8.count) && quotes % 2 == 0
    }

    /// An iPhone marks the texts that it wrote itself. Places and polls among them are messages.
    static func isMarked(_ text: String) -> Bool {
        text.unicodeScalars.first == "\u{200E}" && !text.has("://") && !text.trimmed.has("\n")
    }

    func hasLeft(_ name: String) -> Bool { isPresent[name] == false }

    mutating func noteMessage(of name: String) { isPresent[name] = true }

    mutating func follow(_ notice: String) {
        // "Jo Ann left" is not about Ann, so the longest name that fits is taken.
        for name in isPresent.keys.filter(notice.has).sorted(by: { $0.count > $1.count }) {
            let hasLeft = Self.departures.contains { Self.matches(notice, $0, name) }
            guard hasLeft || Self.arrivals.contains(where: { Self.matches(notice, $0, name) })
            else { continue }
            isPresent[name] = !hasLeft
            return
        }
    }

    private static func matches(
        _ notice: String, _ pattern: (before: String, after: String), _ name: String
    ) -> Bool {
        let whole = pattern.before + name + pattern.after
        if pattern.after.hasSuffix("*") { return notice.hasPrefix(whole.dropLast()) }
        return [whole, whole + "."].contains {
            pattern.before.hasPrefix("*") ? notice.hasSuffix($0.dropFirst()) : notice == $0
        }
    }
}
