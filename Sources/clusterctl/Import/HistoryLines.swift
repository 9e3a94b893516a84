import Base

/// Reads the lines of a history file, and checks what can be checked without a cluster.
struct HistoryLines {
    struct Chat: Hashable {
        let external: Bytes
        let title: Bytes?
        let isDirect: Bool
        let time: Int64
        /// The owner first.
        let members: [Bytes]
    }

    struct Entry: Hashable {
        /// The members that go to the cluster as they are.
        var object: JSONObject
        let from: Bytes
        /// Among the entries of its chat, from 0.
        let place: Int64
        /// The place of its `reply_to` or `target`.
        let reference: Int64?

        var isMessage: Bool { object["kind"]?.string == "message" }
    }

    enum Line: Hashable {
        case user(external: Bytes, JSONObject)
        case chat(Chat)
        case entry(Entry)
    }

    struct Problem: Error, Hashable {
        let text: String

        init(_ field: StaticString, _ reason: String) { text = "\(field): \(reason)" }
    }

    private static let idBytes = 1...128

    // These only serve look-ups.
    private var users: Set<Bytes> = []
    private var members: Set<Bytes> = []
    /// Of the present chat's entries, by source. Nil for those that are no messages.
    private var places: [Bytes: Int64?] = [:]
    private var time: Int64?

    /// Nil for an empty line.
    mutating func read(_ bytes: Bytes) throws(Problem) -> Line? {
        guard bytes.withUnsafeBytes({ $0.contains { $0 > 0x20 } }) else { return nil }
        let value: JSONValue
        do throws(JSONFailure) {
            value = try JSONValue.parse(bytes)
        } catch {
            throw Problem("JSON", "\(error)")
        }
        guard let object = value.object else { throw Problem("JSON", "must be an object") }
        switch object["kind"]?.string {
        case "user":
            let external = try Self.id(object["external"], "external")
            users.insert(external)
            return .user(external: external, object)
        case "chat": return .chat(try chat(object))
        case "message", "react", "pin": return .entry(try entry(object))
        default: throw Problem("kind", "must be one of user, chat, message, react, pin")
        }
    }

    private mutating func chat(_ object: JSONObject) throws(Problem) -> Chat {
        var listed: [Bytes] = []
        for member in object["members"]?.array ?? [] {
            listed.append(try Self.id(member, "members"))
        }
        guard !listed.isEmpty, listed.allSatisfy(users.contains) else {
            throw Problem("members", "must list users of earlier lines")
        }
        (members, places, time) = (Set(listed), [:], 0)
        let isDirect = object["direct"]?.bool == true
        guard !isDirect || members.count == 2 && listed.count == 2 else {
            throw Problem("members", "must be two in a direct chat")
        }
        return Chat(
            external: try Self.id(object["external"], "external"), title: object["title"]?.bytes,
            isDirect: isDirect, time: try advance(to: object["time"]), members: listed)
    }

    private mutating func entry(_ object: JSONObject) throws(Problem) -> Entry {
        guard time != nil else {
            throw Problem("kind", "an entry must follow the line of its chat")
        }
        _ = try advance(to: object["time"])
        let (source, from) = (
            try Self.id(object["source"], "source"), try Self.id(object["from"], "from")
        )
        guard members.contains(from) else { throw Problem("from", "must be a member of the chat") }
        guard places[source] == nil else { throw Problem("source", "is used twice in this chat") }
        let isMessage = object["kind"]?.string == "message"
        guard !isMessage || object["text"]?.bytes != nil else {
            throw Problem("text", "must be a string")
        }
        guard object["mentions"] == nil else { throw Problem("mentions", "cannot be imported") }
        let field: StaticString = isMessage ? "reply_to" : "target"
        var reference: Int64?
        if !isMessage || object[field]?.isNull == false {
            reference = places[try Self.id(object[field], field)] ?? nil
            guard reference != nil else {
                throw Problem(field, "must be the source of an earlier message of this chat")
            }
        }
        let place = Int64(places.count)
        places.updateValue(isMessage ? place : nil, forKey: source)
        return Entry(object: object, from: from, place: place, reference: reference)
    }

    private mutating func advance(to value: JSONValue?) throws(Problem) -> Int64 {
        // Smaller numbers lie before 1973, and are seconds more likely.
        guard let new = value?.integer, (100_000_000_000..<1 << 48).contains(new) else {
            throw Problem("time", "must be a whole number of milliseconds since 1970, not seconds")
        }
        guard new >= time ?? 0 else { throw Problem("time", "is before that of the line above") }
        time = new
        return new
    }

    /// A copy, so that a table of ids does not keep the file in memory.
    private static func id(_ value: JSONValue?, _ field: StaticString) throws(Problem) -> Bytes {
        guard let id = value?.bytes, idBytes.contains(id.count) else {
            throw Problem(field, "must be a string of 1 to \(idBytes.upperBound) bytes")
        }
        return id.detached()
    }
}
