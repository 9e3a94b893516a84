import Base

/// Reads Rookery's own import format: a line of JSON for each user, chat and entry. Programs write
/// these lines, so a mistake is refused. The readers of other messengers' exports would repair it.
///
/// Users and chats are named by their `external` ids, and entries by their `source` ids. Both are
/// the ids of the system that they come from.
struct HistoryLines {
    private let history: OldHistory
    private var text: TextStream
    /// The present chat, to which the following entries belong, as an index into `history.chats`.
    private var chat: Int?
    /// The people who may be authors in the present chat.
    private var authors: Set<String> = []
    /// Whether each entry of the present chat is a message, by `OldEntry.key` of the entry's id.
    private var sources: [UInt64: Bool] = [:]
    /// The time of the present chat's last line, in milliseconds since 1970.
    private var time: Int64 = 0

    static func read(_ path: String, into history: OldHistory) throws(ExportFailure) {
        var reader = HistoryLines(history: history, text: try history.files.text(of: path))
        while let line = try reader.text.nextObject() {
            switch line.words("kind") {
            case "message": try reader.addEntry(line, .message)
            case "react": try reader.addEntry(line, .react)
            case "pin": try reader.addEntry(line, .pin)
            case "user": try reader.addPerson(line)
            case "chat": try reader.addChat(line)
            default: throw reader.problem("kind", "must be one of user, chat, message, react, pin")
            }
        }
    }

    private func addPerson(_ line: JSONValue) throws(ExportFailure) {
        var person = Person(external: try id(line["external"], "external"), origin: text.origin)
        person.name = try words("name", in: line, upTo: 64)
        person.displayName = try words("display_name", in: line, upTo: 256)
        person.email = try words("email", in: line, upTo: 254)
        person.password = try words("password", in: line, upTo: 1_024)
        person.isBot = try flag("bot", in: line) ?? false
        person.isDeactivated = try flag("deactivated", in: line) ?? false
        if let hash = try words("hash", in: line, upTo: 512) {
            do throws(ExportFailure) {
                person.hash = try OldHash.accepted(hash)
            } catch { throw problem("hash", error.description) }
            guard person.password == nil else { throw problem("hash", "excludes a password") }
        }
        guard person.name.map(Person.isName) ?? ((person.hash ?? person.password) == nil) else {
            throw problem("name", "must have 1 to 64 of a to z, digits, _, . and -")
        }
        history.add(person)
    }

    private mutating func addChat(_ line: JSONValue) throws(ExportFailure) {
        var new = OldChat(external: try id(line["external"], "external"), origin: text.origin)
        new.members = try users("members", in: line)
        new.admins = try users("admins", in: line)
        new.former = try users("former", in: line)
        new.title = try words("title", in: line, upTo: 1_024)
        new.about = try words("about", in: line, upTo: 1_024)
        new.isDirect = try flag("direct", in: line) ?? false
        new.isArchived = try flag("archived", in: line) ?? false
        let members = Set(new.members)
        guard !members.isEmpty else { throw problem("members", "must list users of earlier lines") }
        guard !new.isDirect || members.count == 2 && new.former.isEmpty else {
            throw problem("members", "must be two in a direct chat, which has no former ones")
        }
        guard members.isSuperset(of: new.admins) else { throw problem("admins", "must be members") }
        guard members.isDisjoint(with: new.former) else {
            throw problem("former", "must not be members")
        }
        (authors, sources, time) = (members.union(new.former), [:], 0)
        new.parent = try parent(in: line)
        new.time = try advance(to: line["time"])
        // Two chats converted from WhatsApp can have the same id. The second then gets another.
        history.separateBroadcast(&new)
        chat = history.add(new)
    }

    /// If the chat is a thread of another chat, that chat and the thread's first message.
    private func parent(in line: JSONValue) throws(ExportFailure) -> OldChat.Parent? {
        guard line["parent"]?.isNull == false else { return nil }
        let external = try id(line["parent"], "parent")
        guard let chat = history.placeOfChat(external).map({ history.chats[$0] }),
            chat.parent == nil, !chat.isDirect
        else { throw problem("parent", "must be a group chat of an earlier line, and no thread") }
        return OldChat.Parent(external: external, thread: try id(line["thread"], "thread"))
    }

    private mutating func addEntry(_ line: JSONValue, _ kind: OldEntry.Kind) throws(ExportFailure) {
        guard let chat else { throw problem("kind", "an entry must follow the line of its chat") }
        var entry = OldEntry(
            kind: kind, source: try id(line["source"], "source"),
            time: try advance(to: line["time"]), from: try id(line["from"], "from"), text: "",
            origin: text.origin)
        guard authors.contains(entry.from) else {
            throw problem("from", "must be a member of the chat, or a former one")
        }
        if kind == .message, line["thread"]?.isNull == false {
            entry.thread = try earlierMessage("thread", in: line)
            entry.reference = entry.thread
        }
        if kind != .message || line["reply_to"]?.isNull == false {
            entry.reference = try earlierMessage(entry.referenceKey, in: line)
        }
        guard sources.updateValue(kind == .message, forKey: OldEntry.key(of: entry.source)) == nil
        else { throw problem("source", "is used twice in this chat") }
        try readContent(line, into: &entry)
        try history.add(entry, to: &history.chats[chat])
    }

    private func earlierMessage(
        _ field: StaticString, in line: JSONValue
    ) throws(ExportFailure) -> String {
        let source = try id(line[field], field)
        guard sources[OldEntry.key(of: source)] == true else {
            throw problem(field, "must be the source of an earlier message of this chat")
        }
        return source
    }

    private func readContent(_ line: JSONValue, into entry: inout OldEntry) throws(ExportFailure) {
        guard line["mentions"] == nil else { throw problem("mentions", "cannot be imported") }
        guard entry.kind == .message else {
            entry.isOn = try flag("on", in: line) ?? true
            entry.text = try words("emoji", in: line, upTo: 64) ?? ""
            if entry.kind == .react, entry.text.isEmpty { throw problem("emoji", "is missing") }
            return
        }
        guard let text = line["text"]?.string else { throw problem("text", "must be a string") }
        entry.text = text
        entry.type = try words("type", in: line, upTo: 64)
        entry.data = line["data"].flatMap { $0.isNull ? nil : $0.encoded() }
        entry.attachments = try ids("attachments", in: line)
    }

    /// Reads a line's time, which must not be before that of the previous line.
    private mutating func advance(to value: JSONValue?) throws(ExportFailure) -> Int64 {
        guard let new = value?.integer, OldHistory.times.contains(new) else {
            throw problem("time", "must be a whole number of milliseconds since 1970, not seconds")
        }
        guard new >= time else { throw problem("time", "is before that of the line above") }
        time = new
        return new
    }

    private func users(_ field: StaticString, in line: JSONValue) throws(ExportFailure) -> [String]
    {
        let users = OrderedIDs(try ids(field, in: line)).ids
        guard users.allSatisfy({ history.person($0) != nil }) else {
            throw problem(field, "must list users of earlier lines")
        }
        return users
    }

    private func ids(_ field: StaticString, in line: JSONValue) throws(ExportFailure) -> [String] {
        guard let value = line[field], !value.isNull else { return [] }
        guard let list = value.array else { throw problem(field, "must be a list") }
        return try list.map { value throws(ExportFailure) in try id(value, field) }
    }

    private func id(_ value: JSONValue?, _ field: StaticString) throws(ExportFailure) -> String {
        guard let id = value?.string, (1...String.idBytesMaximum).contains(id.utf8.count) else {
            throw problem(field, "must be a string of 1 to \(String.idBytesMaximum) bytes")
        }
        return id
    }

    /// An optional string of up to `count` bytes; nil if it is missing, null or empty.
    private func words(
        _ field: StaticString, in line: JSONValue, upTo count: Int
    ) throws(ExportFailure) -> String? {
        guard let value = line[field], !value.isNull else { return nil }
        guard let text = value.string, text.utf8.count <= count else {
            throw problem(field, "must be a string of up to \(count) bytes")
        }
        return text.nonEmpty
    }

    private func flag(_ field: StaticString, in line: JSONValue) throws(ExportFailure) -> Bool? {
        guard let value = line[field], !value.isNull else { return nil }
        guard let flag = value.bool else { throw problem(field, "must be true or false") }
        return flag
    }

    private func problem(_ field: StaticString, _ reason: String) -> ExportFailure {
        text.origin.failure("\(field): \(reason)")
    }
}
