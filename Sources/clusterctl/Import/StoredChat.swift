import Base
import HTTPWire

/// What the cluster has of a chat, as its entries show.
struct StoredChat {
    let path: String
    /// The member in whose name it is read.
    let reader: String
    var head: Int64 = 0
    /// Of the newest entry.
    var time: Int64 = 0
    /// By `OldEntry.key`. It is negative once this run has met the entry, which saves a table.
    var seqs: [UInt64: Int64] = [:]
    /// Of the messages that have attachments, by `seq`.
    private(set) var filesCounts: [Int64: Int] = [:]
    private(set) var roles: [String: String] = [:]
    /// Users who have joined or left, or got a role, since it was created.
    private(set) var moved: Set<String> = []
    private(set) var promoted: Set<String> = []
    /// The keys of the settings that have been changed.
    private(set) var settings: Set<Bytes> = []

    init(id: String, reader: String) { (path, self.reader) = ("/v1/chats/\(id)", reader) }

    var owner: String { roles.first { $0.value == "owner" }?.key ?? reader }

    /// Returns false if the reader is no member.
    mutating func readMembers(_ upload: HistoryUpload) throws(ControlFailure) -> Bool {
        let answer = try upload.calls.attempt(.get, "\(path)/members", as: reader)
        roles = [:]
        for member in answer.body["members"]?.array ?? [] {
            roles[member["user"]?.string ?? ""] = member["role"]?.string ?? "member"
        }
        return answer.refusal == nil
    }

    /// Reads the entries after `head`.
    mutating func catchUp(_ upload: HistoryUpload) throws(ControlFailure) {
        while true {
            upload.progress.show("found \(Int(head).groupedDigits) stored entries of a chat")
            let target = "\(path)/messages?limit=200&after=\(head)"
            let page = try upload.calls.call(.get, target, as: reader)
            let entries = page["entries"]?.array ?? []
            for entry in entries { follow(entry) }
            guard !entries.isEmpty, head < page["head"]?.integer ?? 0 else { return }
        }
    }

    private mutating func follow(_ entry: JSONValue) {
        (head, time) = (entry["seq"]?.integer ?? head + 1, entry["time"]?.integer ?? time)
        if let id = entry["client_id"]?.bytes.flatMap({ ClientMessageID(text: $0) }) {
            seqs[id.low] = head
            filesCounts[head] = entry["attachments"]?.array?.count
            return
        }
        let users = head == 1 ? [] : entry["users"]?.array?.compactMap(\.string) ?? []
        if entry["kind"] == "role" { promoted.formUnion(users) } else { moved.formUnion(users) }
        settings.formUnion(entry["settings"]?.object?.members.map(\.key) ?? [])
    }
}
