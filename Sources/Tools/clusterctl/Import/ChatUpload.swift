import Base
import ChatExports
import HTTPWire

/// Imports one chat of another messenger's export. It creates the chat in the cluster, or opens the
/// one of an earlier import, and adds its entries, members and settings.
struct ChatUpload {
    private typealias Opened = (chat: StoredChat, isNew: Bool)

    let chat: OldChat
    let destination: ChatDestination
    /// The import that this chat belongs to. Its `tally` has the counts for the report.
    let upload: HistoryUpload

    init(_ chat: OldChat, to destination: ChatDestination, _ upload: HistoryUpload) {
        (self.chat, self.destination, self.upload) = (chat, destination, upload)
    }

    /// Returns nil if the chat is left out.
    func run() throws(ControlFailure) -> ChatReport? {
        guard let (found, isNew) = try open() else {
            let reason =
                "the members of \(upload.history.name(of: chat)) are gone or disabled here,"
                + " or one has blocked another"
            upload.tally.leaveOut(.chats, reason)
            for number in 0..<chat.entriesCount {
                upload.tally.leaveOut(try upload.entry(number, of: chat), reason)
            }
            return nil
        }
        if isNew { upload.tally[.chats].stored += 1 } else { upload.tally[.chats].present += 1 }
        let countBefore = upload.tally[.messages].stored
        var entries = EntryUpload(self, to: found)
        try entries.run()
        var group = GroupUpdate(self, after: entries)
        if !found.isDirect { try group.run() }
        return ChatReport(
            name: upload.history.name(of: chat),
            external: isNew ? destination.external : chat.external,
            id: found.id.isEmpty ? nil : found.id, isNew: isNew,
            owner: group.stored.owner.map(name(ofUser:)), membersCount: group.stored.roles.count,
            messagesCount: upload.tally[.messages].stored - countBefore, moved: entries.moved)
    }

    /// The id of the account of the person who has this id in the export.
    func user(_ external: String) -> String? {
        destination.renamed[external] ?? upload.users[external]
    }

    func users(_ externals: [String]) -> [String] { externals.compactMap(user) }

    func name(ofUser id: String) -> String {
        let external = (chat.members + chat.former).first { user($0) == id }
        return external.map(upload.history.name(ofPerson:)) ?? "u\(id)"
    }

    private func open() throws(ControlFailure) -> Opened? {
        if let id = destination.id { return try read(id).map { ($0, false) } }
        if let target = upload.target { return try create(in: target) }
        // A dry run has no `target`, so it only predicts the chat that would be created.
        let members = users(chat.members)
        let blocked = try upload.blockedUsers(of: members)
        // A block by either side prevents a direct chat. A group chat needs a creator whom no
        // member has blocked.
        guard let creator = members.first(where: { !blocked.contains($0) }),
            !chat.isDirect || blocked.isDisjoint(with: members)
        else { return nil }
        var planned = StoredChat(id: "")
        planned.settings = ["kind": kind, "title": .text((chat.title ?? "").asShownName)]
        for member in members {
            planned.roles[member] = member == creator && !chat.isDirect ? "owner" : "member"
        }
        return (planned, true)
    }

    private var kind: JSONValue { chat.isDirect ? "direct" : "group" }

    private func read(_ id: String) throws(ControlFailure) -> StoredChat? {
        let people = users(chat.members + chat.former)
        guard let cluster = upload.cluster, var stored = try cluster.open(id, for: people),
            !stored.isDirect || people.allSatisfy({ stored.roles[$0] != nil })
        else { return nil }
        // An earlier import may have stored this direct chat as a group chat with one member. Do
        // not continue that group chat if a third person has joined it.
        if chat.isDirect, !chat.isOf(.whatsapp), !stored.roles.keys.allSatisfy(people.contains) {
            return nil
        }
        stored.seqs.reserveCapacity(chat.entriesCount)
        try stored.catchUp(cluster)
        return stored
    }

    /// Creates the chat. It tries each member as the creator, since the first may be disabled or
    /// blocked here.
    private func create(in target: ImportCluster) throws(ControlFailure) -> Opened? {
        let members = users(chat.members)
        for member in members {
            var body: JSONObject = [
                "kind": kind, "external": .text(destination.external),
                "time": .integer(chat.time ?? 0), "title": .text(chat.title ?? ""),
                "user": .text(members.first { $0 != member } ?? member),
                "members": .array(members.map(JSONValue.text)),
            ]
            func send() throws(ControlFailure) -> UserCalls.Answer {
                try target.attempt(.post, "/v1/chats", JSONValue.object(body).encoded(), as: member)
            }
            var answer = try send()
            if chat.isDirect, answer.body["field"] == "external" {
                // The cluster has refused the external id. Two people have only one direct chat,
                // even if the export has it under two ids, so ask for that chat without an id.
                body.set("external", to: .null)
                answer = try send()
            }
            if answer.status == 403 { continue }
            return try read(try answer.get()["chat"]?.string ?? "").map {
                ($0, answer.status == 201)
            }
        }
        return nil
    }
}
