/// The people who write in a WhatsApp chat. A pass over the whole file finds them.
///
/// A message's line has its author's name before a colon. On Android, a notice that WhatsApp wrote
/// itself has no such name, but it may contain a colon. So one line often does not show whether the
/// words before a colon are a name. The decision is made from all lines that begin with those
/// words.
struct WhatsAppWriters {
    /// What the lines with the same words before their colon have in common.
    private struct Candidate {
        let origin: Origin
        var linesCount = 0
        /// Whether the colon is always inside a quotation, as in `Oda renamed it to "Trip: north"`.
        var isAlwaysInQuotation = true
    }

    /// A notice in an unknown language is recognized as a writer's name followed by at least this
    /// many words.
    private static let noticeWordsMinimum = 6
    private static let nameCharactersMaximum = 100
    /// Parts of the notices that have a colon, or that quote a title.
    private static let noticePhrases = """
        created group|created community|changed the subject|changed the group|changed this group|\
        a group in the community|group to the community|group from the community|\
        added to the community|removed from the community|joined from the community|\
        via the community|added the group|removed the group|hat die Gruppe|hast die Gruppe|\
        hat den Betreff|hat den Gruppennamen|Gruppe in der Community|creó el grupo|\
        cambió el asunto|cambió el nombre|un grupo de la comunidad|un grupo en la comunidad|\
        créé le groupe|un groupe de la communauté|un groupe dans la communauté|criou o grupo|\
        mudou o nome|um grupo na comunidade|um grupo da comunidade|creato il gruppo|\
        un gruppo della community|un gruppo nella community|heeft de groep|groep in de community
        """.split(separator: "|").map { " \($0)" }

    /// The writers' names, as the file spells them.
    private(set) var names: Set<String> = []
    /// The writer whom notices call "you", if a deleted message shows that.
    private(set) var exporter: String?
    /// Lines that are taken for notices, but could be somebody's only message.
    private(set) var uncertainNotices: [Origin] = []

    init(learning items: WhatsAppItems, _ form: WhatsAppForm) throws(ExportFailure) {
        var (items, candidates) = (items, [String: Candidate]())
        while let item = try items.next() {
            guard let (name, text) = WhatsAppItems.nameAndText(in: item.rest), !text.isEmpty,
                !form.isMarkedNotice(item, text: text)
            else { continue }
            var candidate = candidates[name] ?? Candidate(origin: item.origin)
            candidate.linesCount += 1
            candidate.isAlwaysInQuotation =
                candidate.isAlwaysInQuotation && Self.isInQuotation(name, text)
            candidates[name] = candidate
            if WhatsAppMarks.isOwnDeletion(text) { exporter = name }
        }
        choose(from: candidates)
        // A line with an impossible time (a stray) is appended to the text of the message before
        // it. With a wrong `--dates` or `--zone`, the newest messages seem to be in the future, and
        // would all end up in one text. Refuse the export instead.
        if let stray = items.lastStrays.first(where: { names.contains($0.name) }) {
            throw stray.origin.failure(
                "the time of this message lies in the future or before 2009; see --dates and --zone"
            )
        }
    }

    private mutating func choose(from candidates: [String: Candidate]) {
        let all = Set(candidates.keys.map(\.withoutMarks))
        for (name, candidate) in candidates.sorted(by: {
            $0.value.origin.line < $1.value.origin.line
        })
        where !name.isEmpty && !Self.noticePhrases.contains(where: name.has) {
            if candidate.isAlwaysInQuotation
                || candidate.linesCount == 1 && Self.isSentence(name.withoutMarks, about: all)
            {
                uncertainNotices.append(candidate.origin)
            } else {
                names.insert(name)
            }
        }
    }

    /// Whether a quotation opens before the colon and closes after it. A quotation mark inside or
    /// after a word, as in Hebrew abbreviations or for inches, opens no quotation.
    static func isInQuotation(_ name: String, _ text: String) -> Bool {
        func hasLoneMark(_ text: String) -> Bool {
            text.unicodeScalars.count { "\"“”„«»「」".unicodeScalars.contains($0) } % 2 == 1
        }
        guard hasLoneMark(name), hasLoneMark(text) else { return false }
        return !name.has("\"") || (" " + name.withoutMarks).has(" \"")
    }

    /// Whether the words before a colon are a notice and not a name: they are too long, or are one
    /// of `names` followed by several more words.
    private static func isSentence(_ text: String, about names: Set<String>) -> Bool {
        guard text.count <= nameCharactersMaximum else { return true }
        let words = text.split(separator: " ")
        return words.indices.dropLast(noticeWordsMinimum).contains {
            names.contains(words[...$0].joined(separator: " "))
        }
    }
}
