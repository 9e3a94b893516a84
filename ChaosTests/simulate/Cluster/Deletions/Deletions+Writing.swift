import Base
import ChatWire
import FaultTesting
import HTTPWire

/// Creates chats, and gives them content of each kind. A chat is named by its place in `living`.
extension Deletions {
    mutating func open(_ kind: Chat.Kind) throws(Violation) {
        let ids: [JSONValue] = people.map { .text($0.user.digits) }
        let title = newMarker()
        var body: JSONObject = ["kind": "group", "members": .array(ids), "title": title.json]
        var creator = Party.person(0)
        switch kind {
        case .group: break
        case .direct: body = ["kind": "direct", "user": ids[1]]
        case .app(let external):
            body.set("external", to: .text(external))
            creator = .key
        }
        let (response, isUncertain) = try ask(
            Request("POST", "/v1/chats", .object(body)), by: creator)
        var chat = Chat(
            id: try decode(response, ConversationAnswer.init(decoding:)).chat, kind: kind)
        if !deleted.isEmpty { cluster.tally.count("IdsAreGivenOnce") }
        guard !deleted.contains(where: { $0.id == chat.id }) else {
            throw Violation("IdsAreGivenOnce", "a new chat has the id of the deleted \(chat.id)")
        }
        if kind != .group, deleted.contains(where: { $0.kind == kind }) {
            cluster.count(.chatsReopened)
        }
        // An attempt without an answer may create a second chat with this title, which stays.
        if kind != .direct, response.status == 201, !isUncertain { chat.markers = [title] }
        living.append(chat)
    }

    mutating func write(in chat: Int, attaching file: String? = nil) throws(Violation) {
        let author = file == nil ? random.below(living[chat].membersCount) : 0
        var fields: JSONObject = ["text": mark(chat)]
        if let file { fields.set("attachments", to: [.text(file)]) }
        let seq = try add(fields, to: chat, by: author)
        living[chat].messages.append((seq, author))
    }

    /// Replies in a thread. Replies need their own test, because a flush copies short ones into the
    /// chat's index.
    mutating func reply(in chat: Int) throws(Violation) {
        guard let first = living[chat].messages.last?.seq else { return try write(in: chat) }
        try add(["text": mark(chat), "thread": first.json], to: chat, by: 1)
    }

    mutating func edit(in chat: Int) throws(Violation) {
        guard let (seq, author) = living[chat].messages.last else { return try write(in: chat) }
        try add(["op": "edit", "seq": seq.json, "text": mark(chat)], to: chat, by: author)
    }

    /// Reacts to a new message, so that no message reaches its limit of reactions.
    mutating func react(in chat: Int) throws(Violation) {
        try write(in: chat)
        let seq = living[chat].messages[living[chat].messages.count - 1].seq
        try add(["op": "react", "seq": seq.json, "emoji": mark(chat), "on": true], to: chat, by: 1)
    }

    /// Sets the chat's data, title and description, so that the membership group has markers too.
    mutating func describe(_ chat: Int) throws(Violation) {
        var fields: JSONObject = ["data": ["note": mark(chat)]]
        if living[chat].kind != .direct {
            fields.set("title", to: mark(chat))
            fields.set("about", to: mark(chat))
        }
        try perform(Request("PATCH", living[chat].path, .object(fields)), by: .key)
    }

    mutating func invite(to chat: Int) throws(Violation) {
        guard living[chat].kind != .direct, living[chat].invite == nil else { return }
        let request = Request("POST", living[chat].path + "/invites", .object(JSONObject()))
        let answer = try ask(request, by: .key).response
        living[chat].invite = try decode(answer, InviteAnswer.init(decoding:)).code
    }

    /// Uploads a file and sends it to the chat.
    ///
    /// - Parameter keeper: a second chat that gets the file too, and outlasts the first one.
    mutating func sendFile(to chat: Int, alsoTo keeper: Int? = nil) throws(Violation) {
        let content = newMarker()
        let upload: JSONValue = ["name": "file", "size": .integer(Int64(content.bytes.count))]
        let created = try perform(Request("POST", "/v1/attachments", upload), by: .person(0))
        let id = created["attachment"]?.string ?? ""
        try perform(Request(.putChunk(of: id, at: 0), body: content.bytes), by: .person(0))
        try write(in: chat, attaching: id)
        if let keeper { try write(in: keeper, attaching: id) }
        living[keeper ?? chat].files.append(File(id: id, content: content))
    }

    /// Returns a new marker as a text, and records it as content of the chat.
    private mutating func mark(_ chat: Int) -> JSONValue {
        let marker = newMarker()
        living[chat].markers.append(marker)
        return marker.json
    }

    @discardableResult
    private mutating func add(_ fields: JSONObject, to chat: Int, by author: Int) throws(Violation)
        -> SequenceNumber
    {
        var body = fields
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        body.set("client_id", to: .text("\(id)"))
        let request = Request("POST", living[chat].path + "/messages", .object(body))
        let response = try ask(request, by: .person(author)).response
        return try decode(response, SendReceipt.init(decoding:)).seq
    }
}

extension ContentMarker {
    fileprivate var json: JSONValue { .string(bytes) }
}

extension SequenceNumber {
    fileprivate var json: JSONValue { .integer(Int64(rawValue)) }
}
