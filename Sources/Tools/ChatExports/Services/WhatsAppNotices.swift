/// Finds out from the notices that WhatsApp writes into a chat, such as "Anna left", which of the
/// chat's writers has created it, and who has left.
struct WhatsAppNotices {
    /// The text of a notice before and after the names in it.
    private typealias Pattern = (before: String, after: String)

    /// In English, German, Spanish, French, Portuguese, Italian and Dutch. `*` stands for any text,
    /// and `NAMES` for one name or a list.
    private static let departures = patterns(
        """
        NAMES left|* removed NAMES|NAMES was removed|NAMES were removed|\
        NAMES hat die Gruppe verlassen|NAMES haben die Gruppe verlassen|* hat NAMES entfernt|\
        * hast NAMES entfernt|NAMES wurde entfernt|NAMES salió*|NAMES salieron*|* eliminó a NAMES|\
        Eliminaste a NAMES|NAMES est parti*|NAMES a quitté*|* retiré NAMES|NAMES saiu*|\
        * removeu NAMES|NAMES ha abbandonato*|* rimosso NAMES|NAMES heeft de groep verlaten|\
        * heeft NAMES verwijderd|* hebt NAMES verwijderd
        """)
    private static let arrivals = patterns(
        """
        * added NAMES|* added NAMES to *|NAMES joined*|NAMES was added|NAMES were added|\
        * hat NAMES hinzugefügt|* hast NAMES hinzugefügt|NAMES wurde hinzugefügt|* añadió a NAMES|\
        Añadiste a NAMES|NAMES se unió*|* ajouté NAMES|NAMES a rejoint*|* adicionou NAMES|\
        NAMES entrou*|* aggiunto NAMES|* heeft NAMES toegevoegd|* hebt NAMES toegevoegd
        """)
    private static let creations = patterns(
        """
        NAMES created group*|NAMES created this group|NAMES created the group*|\
        NAMES created community*|NAMES hat die Gruppe * erstellt|NAMES hat diese Gruppe erstellt|\
        NAMES creó el grupo*|NAMES creó este grupo|NAMES a créé le groupe*|NAMES a créé ce groupe|\
        NAMES criou o grupo*|NAMES criou este grupo|NAMES ha creato il gruppo*|\
        NAMES ha creato questo gruppo|NAMES heeft de groep *gemaakt|NAMES heeft deze groep *gemaakt
        """)
    private static let conjunctions: Set<Substring> = ["and", "und", "y", "et", "e", "en"]
    /// The most words that one name in a notice may have.
    private static let nameWordsMaximum = 24

    /// Whether each writer is in the chat, by the `key` of the name.
    private var isPresent: [String: Bool] = [:]
    private var creator: String?
    /// The writer who has made the export, and whom notices call "you".
    private let exporter: String?

    init(_ writers: WhatsAppWriters) {
        exporter = writers.exporter.map(Self.key)
        for name in writers.names { isPresent[Self.key(name)] = true }
    }

    static func isAboutMembers(_ text: String) -> Bool {
        let notice = text.withPlainSpaces
        return (departures + arrivals).contains { list(in: notice, $0) != nil }
    }

    func hasLeft(_ name: String) -> Bool { isPresent[Self.key(name)] == false }

    func isCreator(_ name: String) -> Bool { creator == Self.key(name) }

    mutating func recordMessage(of name: String) { isPresent[Self.key(name)] = true }

    /// Updates the members from a notice.
    ///
    /// - Parameter name: what an iPhone's export has in the place of a notice's author: the person
    ///   whom the notice is about, or the group's title.
    mutating func follow(_ text: String, under name: String?) {
        let notice = text.withPlainSpaces
        let subject = notice.hasPrefix("You created ") ? name.map(Self.key) : nil
        func named(by patterns: [Pattern]) -> [String] {
            patterns.compactMap { Self.list(in: notice, $0) }.flatMap {
                writers(in: $0, you: exporter ?? subject)
            }
        }
        let (gone, come) = (named(by: Self.departures), named(by: Self.arrivals))
        if creator == nil { creator = named(by: Self.creations).first }
        for name in come { isPresent[name] = true }
        for name in gone { isPresent[name] = false }
    }

    private static func patterns(_ list: String) -> [Pattern] {
        list.split(separator: "|").compactMap { String($0).cut(at: "NAMES") }
    }

    /// The form in which names are compared. WhatsApp puts a tilde before a name that is not in the
    /// phone's contacts, but not always.
    private static func key(_ name: String) -> String {
        let plain = name.withPlainSpaces
        return plain.hasPrefix("~") ? String(plain.dropFirst()).trimmed : plain
    }

    /// The part of the notice that stands in the place of `NAMES`.
    private static func list(in notice: String, _ pattern: Pattern) -> String? {
        // Ignore words inside a quotation. Anybody can put the words of a notice into a title,
        // which other notices quote.
        func cut(_ text: String, at words: String) -> (before: String, after: String)? {
            text.cut(at: words).flatMap {
                WhatsAppWriters.isInQuotation($0.before, $0.after) ? nil : $0
            }
        }
        let rest =
            pattern.before.hasPrefix("*")
            ? cut(notice, at: String(pattern.before.dropFirst()))?.after
            : notice.hasPrefix(pattern.before)
                ? String(notice.dropFirst(pattern.before.count)) : nil
        guard let rest else { return nil }
        let (middle, end) = pattern.after.cut(at: "*") ?? ("", pattern.after)
        guard let end = [end, end + "."].first(where: { rest.hasSuffix($0) }) else { return nil }
        return middle.isEmpty ? String(rest.dropLast(end.count)) : cut(rest, at: middle)?.before
    }

    /// Finds the writers in a list of names. A name must match a whole element of the list, so "Jo
    /// Ann" is not Ann. A name may itself contain a comma or an "and", so the longest match wins.
    private func writers(in list: String, you: String?) -> [String] {
        let words = list.split(separator: " ")
        func endsElement(_ last: Int) -> Bool {
            last + 1 == words.count || words[last].hasSuffix(",")
                || Self.conjunctions.contains(words[last + 1])
        }
        func writer(_ span: ClosedRange<Int>) -> String? {
            let text = Self.key(words[span].joined(separator: " "))
            let bare = text.hasSuffix(",") || text.hasSuffix(".") ? String(text.dropLast()) : text
            let choices = [text, bare, bare.lowercased() == "you" ? you : nil]
            return choices.compactMap { $0 }.first { isPresent[$0] != nil }
        }
        var (found, start) = ([String](), 0)
        while start < words.count {
            let ends = words.indices[start...].prefix(Self.nameWordsMaximum).filter(endsElement)
            guard let end = ends.last(where: { writer(start...$0) != nil }) ?? ends.first else {
                break
            }
            if let name = writer(start...end) { found.append(name) }
            start = end + 1
            if start < words.count, Self.conjunctions.contains(words[start]) { start += 1 }
        }
        return found
    }
}
