import Base

/// Reads the text file of one WhatsApp chat. The file has no ids. So a person is identified by the
/// name, a message by a digest of its time and text, and the chat by the first such digest.
///
/// An *item* of the file is a message, or a *notice* that WhatsApp wrote itself, such as for a
/// join.
struct WhatsAppReader {
    private typealias Item = WhatsAppItems.Item

    /// Makes the ids of items (`OldEntry.source`) from their unchanged text.
    private struct Sources {
        private(set) var first: String?
        /// The latest time so far, and how often each digest has occurred at that time.
        private var latest = (seconds: 0, copies: [String: Int]())

        mutating func next(_ item: Item, in zone: inout LocalZone) -> (id: String, seconds: Int) {
            let seconds = zone.seconds(of: item.localSeconds, after: latest.seconds)
            if seconds > latest.seconds { latest = (seconds, [:]) }
            let digest = "\(latest.seconds * 1_000) \(item.rest)".shortDigest
            latest.copies[digest, default: 0] += 1
            let id = "\(digest)-\(latest.copies[digest] ?? 1)"
            first = first ?? id
            return (id, seconds)
        }
    }

    private let history: OldHistory
    private let path: String
    private let form: WhatsAppForm
    private let writers: WhatsAppWriters
    private var notices: WhatsAppNotices
    private var zone: LocalZone
    private var chat: OldChat
    /// A message's id depends on the lines that the same `Sources` has seen before, and must never
    /// change between releases. The ids in existing imports count exactly the lines in which a
    /// colon and a plain space follow the name, notices included. So `plain` gets those lines, and
    /// `other` gets the lines with another kind of space after the colon.
    private var sources = (plain: Sources(), other: Sources())
    private var previousSeconds = 0

    static func read(_ path: String, into history: OldHistory) throws(ExportFailure) {
        let form = try WhatsAppForm(learning: try history.files.text(of: path), history.options)
        let text = try history.files.text(of: path)
        guard let name = history.options.zone else { throw text.origin.failure(LocalZone.question) }
        let (zone, now) = (try LocalZone(name), history.options.now)
        let writers = try WhatsAppWriters(learning: WhatsAppItems(text, form, zone, now: now), form)
        for origin in writers.uncertainNotices {
            history.warn("this line is taken for a notice of WhatsApp, and left out", at: origin)
        }
        var reader = WhatsAppReader(
            history: history, path: path, form: form, writers: writers,
            notices: WhatsAppNotices(writers), zone: zone,
            chat: OldChat(external: "", origin: text.origin, countsAuthorsAsMembers: true))
        var items = WhatsAppItems(try history.files.text(of: path), form, zone, now: now)
        while let item = try items.next() { try reader.add(item) }
        for (note, count) in items.notes { history.tally.note(note, count: count) }
        reader.finish()
    }

    private mutating func add(_ item: Item) throws(ExportFailure) {
        guard let (name, text) = WhatsAppItems.nameAndText(in: item.rest) else {
            return follow(notice: item.rest)
        }
        let (source, seconds) =
            item.rest.cut(at: ": ")?.before.has("\n") == false
            ? sources.plain.next(item, in: &zone) : sources.other.next(item, in: &zone)
        if form.isMarkedNotice(item, text: text) {
            // An iPhone writes a notice like a message. The "author" of the first one is the name
            // of the group chat, or of the other person.
            if chat.places.isEmpty, chat.title == nil { chat.title = name.withoutMarks }
            return follow(notice: text, under: name)
        }
        guard writers.names.contains(name) || text.isEmpty else { return follow(notice: item.rest) }
        if seconds < previousSeconds {
            history.tally.note("messages are older than the one above them; they may be pasted")
        }
        previousSeconds = seconds
        let message = OldEntry(
            source: source, time: Int64(seconds) * 1_000, from: Person.whatsAppID(of: name),
            text: WhatsAppMarks.withoutEditMark(text.trimmed), origin: item.origin)
        guard try add(message, of: item) else { return }
        chat.authors.insert(message.from)
        history.add(
            Person(external: message.from, displayName: name.withoutMarks, origin: item.origin))
        notices.recordMessage(of: name)
    }

    /// Returns whether the line shows that its author is in the chat.
    private mutating func add(_ message: OldEntry, of item: Item) throws(ExportFailure) -> Bool {
        if WhatsAppMarks.isDeletion(message.text) {
            history.tally.skip(.messages, "they were deleted in WhatsApp")
            return true
        }
        if message.text == "null", !form.stamp.isOfIPhone {
            history.tally.skip(.messages, "WhatsApp has exported only the word null for them")
            return true
        }
        var message = message
        let file = WhatsAppFile(in: message.text)
        if let file, history.files.bytesCount(of: path.folderPart + file.name) != nil {
            message.text = file.caption
            history.attach(file.name, at: [path.folderPart + file.name], to: &message)
        } else if let file, !file.name.isEmpty {
            history.skipFile()
        } else if file != nil || item.isMarked && WhatsAppMarks.isMarked(message.text) {
            history.tally.skip(.files, "WhatsApp has omitted them; export the chat with its media")
        }
        return try history.add(message: message, to: &chat)
    }

    private mutating func follow(notice: String, under name: String? = nil) {
        notices.follow(notice, under: name)
        history.tally.skipNotice()
    }

    private mutating func finish() {
        chat.external = OldChat.whatsAppPrefix + (sources.plain.first ?? sources.other.first ?? "")
        let names = chat.authors.ids.map { history.person($0)?.displayName ?? "" }
        chat.members = zip(chat.authors.ids, names).filter { notices.isCreator($1) }.map(\.0)
        chat.former = zip(chat.authors.ids, names).filter { notices.hasLeft($1) }.map(\.0)
        // A title that is an author's name would make the chat count as direct. So a chat with more
        // than two authors loses such a title.
        if names.count > 2, names.contains(chat.title ?? "") { chat.title = nil }
        let places = "\(history.files.name)/\(path)".split(separator: "/").suffix(2).reversed()
        chat.title = chat.title ?? places.compactMap { Self.title(inFileName: String($0)) }.first
        chat.isDirect = names.contains(chat.title ?? "")
        history.separateBroadcast(&chat)
        history.tally.note("chats have their dates in the order \(form.order)")
        _ = history.add(chat)
    }

    /// The chat's title in a name such as "WhatsApp Chat with Anna.txt", in several languages.
    private static func title(inFileName name: String) -> String? {
        let stem = ["txt", "zip"].contains(name.fileEnding) ? String(name.dropLast(4)) : name
        guard !["_chat", "standard input", "stdin", "."].contains(stem) else { return nil }
        guard stem.has("WhatsApp") else { return stem }
        let cuts = [" - ", " with ", " mit ", " con ", " com ", " avec ", " met ", " med ", " с "]
        let first = cuts.compactMap(stem.cut).min { $0.before.count < $1.before.count }
        return (first?.after ?? stem).withoutMarks
    }
}
