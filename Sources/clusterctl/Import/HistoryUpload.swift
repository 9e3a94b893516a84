import Base
import ChatWire

/// Turns the lines of a history file into calls of the client API. Each call may be repeated.
struct HistoryUpload {
    private static let batchBytesMaximum = 256 << 10

    var calls: UserCalls
    /// By external id. Only used for look-ups.
    private var users: [Bytes: JSONValue] = [:]
    private var chat = ""
    /// Of the chat's first entry in the file. The others follow it without gaps.
    private var firstSeq: Int64?
    private var batch: [(entry: Bytes, place: Int64, line: Int)] = []
    private var batchBytes = 0

    init(calls: UserCalls) { self.calls = calls }

    mutating func take(_ line: HistoryLines.Line, number: Int) throws(ControlFailure) {
        switch line {
        case .user(let external, let object):
            users[external] = try post("/v1/users", JSONValue.object(object).encoded(), number)[
                "user"]
        case .chat(let new):
            try flush()
            try create(new, line: number)
        case .entry(var entry):
            entry.object.set("from", to: users[entry.from] ?? .null)
            if let reference = entry.reference, let firstSeq {
                let field = entry.isMessage ? "reply_to" : "target"
                entry.object.set(field, to: .integer(firstSeq + reference))
            }
            let bytes = JSONValue.object(entry.object).encoded()
            if batchBytes + bytes.count > Self.batchBytesMaximum { try flush() }
            batch.append((bytes, entry.place, number))
            batchBytes += bytes.count
            if firstSeq == nil || batch.count == ImportRequest.entriesMaximum { try flush() }
        }
    }

    private mutating func create(_ new: HistoryLines.Chat, line: Int) throws(ControlFailure) {
        let members = new.members.compactMap { users[$0] }
        let body: JSONValue = [
            "kind": new.isDirect ? "direct" : "group", "external": .string(new.external),
            "time": .integer(new.time), "title": new.title.map { .string($0) } ?? .null,
            "user": members.last ?? .null, "members": .array(members),
        ]
        let answer = try post("/v1/chats", body.encoded(), line, as: members.first?.string)
        (chat, firstSeq) = (answer["chat"]?.string ?? "", nil)
    }

    mutating func flush() throws(ControlFailure) {
        guard let first = batch.first else { return }
        var json = JSONWriter(reserving: batchBytes + batch.count + 16)
        json.beginObject()
        json.key("entries")
        json.beginArray()
        for waiting in batch { json.raw(waiting.entry) }
        json.endArray()
        json.endObject()
        let answer = try post("/v1/chats/\(chat)/import", json.take(), first.line)
        var results = (answer["entries"]?.array ?? [])[...]
        for waiting in batch {
            let result = results.popFirst()
            guard let seq = result?["seq"]?.integer else {
                let reason = result?["error"]?["message"]?.string ?? "no answer"
                throw .bad("line \(waiting.line): \(Table.printable(reason))")
            }
            firstSeq = firstSeq ?? seq
            guard seq - waiting.place == firstSeq else {
                throw .bad("line \(waiting.line): chat \(chat) has entries that the file lacks")
            }
        }
        (batch, batchBytes) = ([], 0)
    }

    private mutating func post(
        _ target: String, _ body: Bytes, _ line: Int, as user: String? = nil
    ) throws(ControlFailure) -> JSONValue {
        do throws(ControlFailure) {
            return try calls.post(target, body, onBehalfOf: user)
        } catch {
            let message = "line \(line): \(error.message)"
            if case .unreachable = error { throw .unreachable(message) }
            throw .bad(message)
        }
    }
}
