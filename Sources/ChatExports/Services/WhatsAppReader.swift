/// Reads the text of one chat of WhatsApp. It has no ids: a name stands for a person, a digest of
/// time and text for a message, and the first such digest for the chat.
struct WhatsAppReader {
    /// A line with a stamp, and the lines after it.
    private struct Item {
        let localSeconds: Int
        let origin: Origin
        /// An iPhone begins the line of a file with an invisible mark.
        let isMarked: Bool
        var rest: String
    }

    private static let itemBytesMaximum = 1 << 20

    private let history: OldHistory
    private let path: String
    private let form: WhatsAppForm
    private var zone: LocalZone
    private var chat: OldChat
    private var notices = WhatsAppNotices()
    /// The latest time so far, and how often each digest has come at it.
    private var latest = (seconds: 0, copies: [String: Int]())
    private var previousSeconds = 0

    static func read(_ path: String, into history: OldHistory) throws(ExportFailure) {
        let form = try WhatsAppForm(learning: try history.files.text(of: path), history.options)
        var text = try history.files.text(of: path)
        guard let zone = history.options.zone else { throw text.origin.failure(LocalZone.question) }
        var reader = WhatsAppReader(
            history: history, path: path, form: form, zone: try LocalZone(zone),
            chat: OldChat(external: "", origin: text.origin, countsAuthorsAsMembers: true))
        try reader.read(&text)
        reader.finish()
    }

    private mutating func read(_ text: inout TextStream) throws(ExportFailure) {
        var item: Item?
        while let line = try text.nextText() {
            let stamp = WhatsAppStamp(line)
            if let stamp, stamp.form == form.stamp {
                if let item { try add(item) }
                item = Item(
                    localSeconds: form.localSeconds(of: stamp), origin: text.origin,
                    isMarked: line.unicodeScalars.prefix(1).contains(where: WhatsAppStamp.isMark),
                    rest: stamp.rest)
                continue
            }
            if stamp != nil {
                history.tally.note("lines with a time in another form stay part of a text")
            }
            item?.rest += "\n" + line
            if let item, item.rest.utf8.count > Self.itemBytesMaximum {
                throw item.origin.failure("this message is longer than 1 MiB")
            }
        }
        guard var last = item else { return }
        while last.rest.last?.isWhitespace == true { last.rest.removeLast() }
        try add(last)
    }

    private mutating func add(_ item: Item) throws(ExportFailure) {
        guard let (name, text) = item.rest.cut(at: ": "), !name.has("\n") else {
            return follow(notice: item.rest)
        }
        let seconds = zone.seconds(of: item.localSeconds, after: latest.seconds)
        let source = source(of: item, at: seconds)
        guard WhatsAppNotices.isName(name) else { return follow(notice: item.rest) }
        let (shown, file) = (name.withoutMarks, WhatsAppFile(in: text))
        if form.stamp.isOfIPhone, !item.isMarked, file == nil, WhatsAppNotices.isMarked(text) {
            // The first notice has the name of the group, or of the other person.
            if chat.places.isEmpty, chat.title == nil { chat.title = shown }
            return follow(notice: text)
        }
        if seconds < previousSeconds {
            history.tally.note("messages are older than the one above them; they may be pasted")
        }
        previousSeconds = seconds
        var message = OldEntry(
            source: source, time: Int64(seconds) * 1_000, from: "whatsapp:" + name,
            text: text.trimmed, origin: item.origin)
        if let file, history.files.bytesCount(of: path.folderPart + file.name) != nil {
            message.text = file.caption
            history.attach(file.name, at: [path.folderPart + file.name], to: &message)
        } else if file != nil || item.isMarked && WhatsAppNotices.isMarked(text) {
            history.skipFile()
        }
        guard try history.add(message: message, to: &chat) else { return }
        history.add(Person(external: message.from, displayName: shown, origin: item.origin))
        notices.noteMessage(of: shown)
    }

    /// Each line with a colon takes part, also a notice, so that ids stay those of earlier imports.
    private mutating func source(of item: Item, at seconds: Int) -> String {
        if seconds > latest.seconds { latest = (seconds, [:]) }
        let digest = "\(latest.seconds * 1_000) \(item.rest)".shortDigest
        latest.copies[digest, default: 0] += 1
        let source = "\(digest)-\(latest.copies[digest] ?? 1)"
        if chat.external.isEmpty { chat.external = "whatsapp:" + source }
        return source
    }

    private mutating func follow(notice: String) {
        notices.follow(notice.withoutMarks)
        history.tally.skipNotice()
    }

    private mutating func finish() {
        let names = chat.authors.ids.map { history.person($0)?.displayName ?? "" }
        chat.former = zip(chat.authors.ids, names).filter { notices.hasLeft($1) }.map(\.0)
        if names.count > 2, names.contains(chat.title ?? "") { chat.title = nil }
        let places = "\(history.files.name)/\(path)".split(separator: "/").suffix(2).reversed()
        chat.title = chat.title ?? places.compactMap { Self.title(inFileName: String($0)) }.first
        chat.isDirect = names.contains(chat.title ?? "")
        // Two chats begin alike if somebody has sent one text to both.
        if let other = history.placeOfChat(chat.external), history.chats[other].title != chat.title
        {
            chat.external += "/" + (chat.title ?? "").shortDigest
        }
        history.tally.note("chats have their dates in the order \(form.order)")
        _ = history.add(chat)
    }

    private static func title(inFileName name: String) -> String? {
        let stem = ["txt", "zip"].contains(name.fileEnding) ? String(name.dropLast(4)) : name
        guard !["_chat", "standard input", "stdin", "."].contains(stem) else { return nil }
        guard stem.has("WhatsApp") else { return stem }
        let cuts = [" - ", " with ", " mit ", " con ", " com ", " avec ", " met ", " med ", " с "]
        let first = cuts.compactMap(stem.cut).min { $0.before.count < $1.before.count }
        return (first?.after ?? stem).withoutMarks
    }
}

extension String {
    /// Without the invisible marks for the direction of writing.
    var withoutMarks: String {
        guard utf8.contains(where: { $0 >= 0x80 }) else { return trimmed }
        return String(unicodeScalars.filter { !WhatsAppStamp.isMark($0) }).trimmed
    }
}
