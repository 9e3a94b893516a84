import Base
import ChatExports
import HTTPWire

/// What the cluster has of a chat that is being imported, as the chat's entries show.
struct StoredChat {
    /// A message, a reaction or a pin of an earlier import.
    struct Entry {
        /// The hash of the entry's id in the export. The import has put it into the entry's client
        /// id.
        let key: UInt64
        let seq: Int64
        let time: Int64
        let from: String
        /// Nil if the message was edited or deleted in Rookery.
        let textHash: UInt64?
        let kind: OldEntry.Kind
        let filesCount: UInt8
        /// Whether it has a file, or a text that stands for a file.
        let isFile: Bool
        /// Whether it has the same time as the entry before it. Its time in the export may then
        /// have been earlier, because an import raises times so that they never decrease in a chat.
        let hasPreviousTime: Bool
    }

    /// What has been changed since the chat was created.
    struct Changes {
        /// Users who have joined or left.
        var members: Set<String> = []
        /// Users whose role has changed.
        var roles: Set<String> = []
        /// Keys of settings, and `title`.
        var settings: Set<Bytes> = []

        mutating func add(_ entry: JSONValue) {
            let users = entry["users"]?.array?.compactMap(\.string) ?? []
            if entry["kind"] == "role" { roles.formUnion(users) } else { members.formUnion(users) }
            if entry["kind"] == "title" { settings.insert("title") }
            settings.formUnion(entry["settings"]?.object?.members.map(\.key) ?? [])
        }
    }

    private static let kinds: [String: OldEntry.Kind] = [
        "message": .message, "react": .react, "pin": .pin,
    ]

    let id: String
    /// The `seq` of the newest entry that was read or added.
    var head: Int64 = 0
    /// The time of the newest entry.
    var time: Int64 = 0
    /// The `seq` of each stored entry, by `OldEntry.key`. The value is negated once this import has
    /// met the entry, which saves a second table.
    var seqs: [UInt64: Int64] = [:]
    /// The role of each member, by user id.
    var roles: [String: String] = [:]
    /// The chat as `GET /v1/chats/{id}` returns it.
    var settings = JSONValue.null
    /// The entries of earlier imports, by ascending `seq`.
    private(set) var imported: [Entry] = []
    /// The `seq` of each deleted message. Such a message takes no reactions.
    private(set) var deleted: Set<Int64> = []
    /// The `seq` of each message that cannot begin a thread: it is itself a reply in a thread, or
    /// was deleted and has no replies.
    private(set) var threadless: Set<Int64> = []
    /// For each message of an imported thread, the `seq` of the thread's first message.
    private(set) var threads: [Int64: Int64] = [:]
    private(set) var allChanges = Changes()
    /// The changes that people have made in Rookery. Those of imports are left out, as far as their
    /// times show which they are.
    private(set) var ownChanges = Changes()
    /// The time of the last change that a person has made; nil if an entry with a client id, such
    /// as a message, has followed it.
    private var ownChangeTime: Int64?

    init(id: String) { self.id = id }

    var path: String { "/v1/chats/\(id)" }
    var title: String { settings["title"]?.string ?? "" }
    var isDirect: Bool { settings["kind"] == "direct" }
    var owner: String? { roles.first { $0.value == "owner" }?.key }

    /// Hashes a text without the notice that WhatsApp adds to an edited message, and without the
    /// addresses that Slack guesses. Earlier releases stored both as part of the text.
    static func hash(of text: String) -> UInt64 {
        XXH64.hash(Bytes(GuessedLink.removingAll(from: WhatsAppMarks.withoutEditMark(text))))
    }

    func importedEntry(at seq: Int64) -> Entry? {
        var rest = imported[...]
        while !rest.isEmpty {
            let middle = rest.startIndex + rest.count / 2
            if rest[middle].seq == seq { return rest[middle] }
            rest = rest[middle].seq < seq ? rest[(middle + 1)...] : rest[..<middle]
        }
        return nil
    }

    /// Reads the members. Returns false if the cluster refuses to list them.
    mutating func readMembers(_ cluster: ImportCluster) throws(ControlFailure) -> Bool {
        let answer = try cluster.attempt(.get, "\(path)/members")
        roles = [:]
        for member in answer.body["members"]?.array ?? [] {
            roles[member["user"]?.string ?? ""] = member["role"]?.string ?? "member"
        }
        return answer.refusal == nil
    }

    mutating func readSettings(_ cluster: ImportCluster) throws(ControlFailure) {
        settings = try cluster.attempt(.get, path).get()
    }

    /// Reads the entries after `head`.
    mutating func catchUp(_ cluster: ImportCluster) throws(ControlFailure) {
        while try readPage(cluster) {}
    }

    /// Returns whether more entries follow.
    mutating func readPage(_ cluster: ImportCluster) throws(ControlFailure) -> Bool {
        cluster.progress.show("found \(Int(head).groupedDigits) stored entries of a chat")
        let target = "\(path)/messages?limit=200&after=\(head)"
        let page = try cluster.attempt(.get, target).get()
        let entries = page["entries"]?.array ?? []
        for entry in entries { follow(entry) }
        return !entries.isEmpty && head < page["head"]?.integer ?? 0
    }

    private mutating func follow(_ entry: JSONValue) {
        let previousTime = time
        (head, time) = (entry["seq"]?.integer ?? head + 1, entry["time"]?.integer ?? time)
        if let id = entry["client_id"]?.bytes.flatMap({ ClientMessageID(text: $0) }) {
            return follow(entry, id: id, after: previousTime)
        }
        // An entry without a client id is a change of the chat, except the first, which creates it.
        guard head > 1 else { return }
        allChanges.add(entry)
        // An import gives each of its changes the time of the entry before it. A person's change
        // has that time only if it is the second entry of one call.
        guard time != previousTime || time == ownChangeTime else { return }
        ownChanges.add(entry)
        ownChangeTime = time
    }

    private mutating func follow(_ entry: JSONValue, id: ClientMessageID, after previous: Int64) {
        (seqs[id.low], ownChangeTime) = (head, nil)
        let isDeleted = entry["deleted"] != nil && entry["expired"] == nil
        if isDeleted { deleted.insert(head) }
        if entry["thread"] != nil || isDeleted && entry["replies"] == nil {
            threadless.insert(head)
        }
        // An imported entry's client id contains exactly the entry's time. A client's id contains
        // an earlier time.
        guard id.time.milliseconds == time, let kind = Self.kinds[entry["kind"]?.string ?? ""]
        else { return }
        if let first = entry["thread"]?.integer {
            threads[head] = first
            threads[first] = first
        }
        let (text, count) = (entry["text"]?.string, entry["attachments"]?.array?.count ?? 0)
        imported.append(
            Entry(
                key: id.low, seq: head, time: time, from: entry["from"]?.string ?? "",
                textHash: entry["edited"] == nil ? text.map(Self.hash(of:)) : nil, kind: kind,
                filesCount: UInt8(clamping: count),
                isFile: count > 0 || WhatsAppMarks.standsForFile(text ?? ""),
                hasPreviousTime: time == previous))
    }
}
