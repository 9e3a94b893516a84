import Base
import ChatExports
import HTTPWire

/// What the cluster has of a chat, as its entries show.
struct StoredChat {
    /// A message, a reaction or a pin of an earlier import.
    struct Entry {
        let key: UInt64
        let seq: Int64
        let time: Int64
        let from: String
        /// Nil if it was edited or deleted here.
        let textHash: UInt64?
        let kind: OldEntry.Kind
        let filesCount: UInt8
        /// It has a file, or words that stand for one.
        let isFile: Bool
        /// It has the time of the entry before it, which may be later than its own was.
        let hasPreviousTime: Bool
    }

    /// What has been changed since the chat was created.
    struct Changes {
        /// Users who have joined or left.
        var members: Set<String> = []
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
    var head: Int64 = 0
    /// Of the newest entry.
    var time: Int64 = 0
    /// By `OldEntry.key`. It is negative once this run has met the entry, which saves a table.
    var seqs: [UInt64: Int64] = [:]
    var roles: [String: String] = [:]
    /// As `GET /v1/chats/{id}` gives them.
    var settings = JSONValue.null
    /// By ascending `seq`.
    private(set) var imported: [Entry] = []
    /// Messages that take no reactions, and those that cannot begin a thread.
    private(set) var deleted: Set<Int64> = []
    private(set) var threadless: Set<Int64> = []
    /// The first message of the imported thread that a message is in, or begins.
    private(set) var threads: [Int64: Int64] = [:]
    private(set) var allChanges = Changes()
    /// Without those of an import, as far as their times show it.
    private(set) var ownChanges = Changes()
    private var ownChangeTime: Int64?

    init(id: String) { self.id = id }

    var path: String { "/v1/chats/\(id)" }
    var title: String { settings["title"]?.string ?? "" }
    var isDirect: Bool { settings["kind"] == "direct" }
    var owner: String? { roles.first { $0.value == "owner" }?.key }

    /// Earlier releases have stored WhatsApp's mark of an edit as part of the text.
    static func hash(of text: String) -> UInt64 {
        XXH64.hash(Bytes(WhatsAppMarks.withoutEditMark(text)))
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

    /// Returns false if the cluster refuses to list them.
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
        guard head > 1 else { return }
        allChanges.add(entry)
        // An import's changes take the time of the entry before them. So does the second entry
        // that one call of a person adds.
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
        // The cluster makes an imported entry's id from its time. A client makes its id earlier.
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
