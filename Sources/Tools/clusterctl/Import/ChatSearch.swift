import Base
import ChatExports

/// Where a chat of another messenger's export goes in the cluster. An external id is the id that a
/// chat or a person has in the export.
struct ChatDestination {
    /// The id of the stored chat; nil for a new chat.
    var id: String?
    /// The external id that a new chat gets.
    var external: String
    /// For each message whose id has changed since an earlier import: the hash of its stored id, by
    /// the hash of its id in this export.
    var storedKeys: [UInt64: UInt64] = [:]
    /// The accounts of authors whom an earlier export has named differently, by external id.
    var renamed: [String: String] = [:]
    /// How many messages an earlier import has stored in another time zone.
    var shiftedCount = 0
}

/// Finds the stored chat that a chat of the export continues.
///
/// WhatsApp has no ids for chats, so a digest of the first line is used. But that line changes with
/// the group's name, and two chats share it if they begin with a message that was sent to both. So
/// the chats' messages are compared. A wrong guess would show a chat to the wrong people or store
/// it twice, so an uncertain match is an error.
struct ChatSearch {
    /// The option `--chat`.
    enum Choice: Equatable {
        case new
        case chat(String)
    }

    /// Whether a stored chat is the chat of the export.
    private enum Verdict { case same, uncertain, different }

    private struct Candidate {
        let stored: StoredChat
        let match: MessageMatch
        let verdict: Verdict
    }

    private let history: OldHistory
    private let cluster: ImportCluster
    private let choice: Choice?
    /// The stored chats that were read so far, by id.
    private var storedChats: [String: StoredChat] = [:]
    /// The messages of the chat that is looked for.
    private var messages: [MessageMatch.Message] = []
    /// The accounts of that chat's people, by external id.
    private var users: [String: String] = [:]

    init(_ history: OldHistory, _ cluster: ImportCluster, _ choice: Choice?) {
        (self.history, self.cluster, self.choice) = (history, cluster, choice)
    }

    mutating func destination(of chat: OldChat) throws(ControlFailure) -> ChatDestination {
        guard chat.isOf(.whatsapp) else {
            var id = try cluster.chat(chat.external)
            if id == nil { id = try cluster.directChat(like: chat) }
            return ChatDestination(id: id, external: chat.external)
        }
        // Different chats with the same external id are stored with a number appended to it.
        var named: [String] = []
        while let id = try cluster.chat(chat.external(number: named.count + 1)) { named.append(id) }
        var destination = ChatDestination(external: chat.external(number: named.count + 1))
        users = try cluster.users(of: chat)
        guard !users.isEmpty || !named.isEmpty || choice != nil else { return destination }
        messages = try history.messages(of: chat)
        guard let found = try find(chat, named: named) else { return destination }
        (destination.id, destination.storedKeys) = (found.stored.id, found.match.storedKeys)
        destination.shiftedCount = found.match.shiftedCount
        for (external, user) in found.match.renamed where try cluster.hasAccount(user) {
            destination.renamed[external] = user
        }
        return destination
    }

    /// - Parameter named: the stored chats that have the external id of `chat`, with or without a
    ///   number appended.
    private mutating func find(_ chat: OldChat, named: [String]) throws(ControlFailure)
        -> Candidate?
    {
        if case .chat(let id) = choice {
            guard let chosen = try compare(chat, with: [id], named: [id]).first else {
                throw .bad("--chat \(id): none of the export's people is in such a chat")
            }
            guard fits(chat, chosen.stored, chosen.match) else {
                throw .bad("--chat \(id): this is a direct chat, and the export has other people")
            }
            return chosen
        }
        var candidates = try compare(chat, with: named, named: named)
        if let same = candidates.last(where: { $0.verdict == .same }) { return same }
        if let id = try cluster.directChat(like: chat) {
            return try compare(chat, with: [id], named: [id]).first
        }
        guard choice == nil else { return nil }
        // The external id may have changed, so look at all other chats of the export's people.
        var others: Set<String> = []
        for user in users.values {
            let chats = try cluster.chats(of: user)
            others.formUnion(chats.filter { $0.partner == nil || users.count <= 2 }.map(\.id))
        }
        // These chats have the external id, but none of the export's people is a member.
        let closed = named.filter { id in !candidates.contains { $0.stored.id == id } }
        candidates += try compare(chat, with: others.subtracting(named).sorted(), named: named)
        let same = candidates.filter { $0.verdict == .same }
        if same.count == 1 { return same[0] }
        let possible =
            candidates.filter { $0.verdict != .different }.map(Self.description)
            + closed.map { "chat \($0), with the same first line but other people" }
        guard !possible.isEmpty else { return nil }
        throw ControlFailure(
            chat.origin.failure(
                "\(history.name(of: chat)) may continue \(possible.joined(separator: ", or ")). "
                    + (history.chats.count > 1 ? "Import this chat alone, and give" : "Give")
                    + " --chat ID to continue a chat, or --chat new"))
    }

    private static func description(_ candidate: Candidate) -> String {
        "chat \(candidate.stored.id) (\"\(candidate.stored.title)\"), which has"
            + " \(candidate.match.sharedCount.groupedDigits) of its messages"
    }

    /// Reads the stored chats `ids`, and judges for each whether it is `chat`.
    private mutating func compare(
        _ chat: OldChat, with ids: [String], named: [String]
    ) throws(ControlFailure) -> [Candidate] {
        var candidates: [Candidate] = []
        for id in ids {
            var known = storedChats[id]
            if known == nil { known = try cluster.open(id, for: users.values.sorted()) }
            guard var stored = known else { continue }
            // Read beyond the first page only if the chat is in `named`, or may come from WhatsApp:
            // it has an imported message whose time is in whole seconds, as all of WhatsApp's are.
            if stored.head == 0 { _ = try stored.readPage(cluster) }
            let isImported = stored.imported.contains { $0.time % 1_000 == 0 }
            if isImported || named.contains(id) { try stored.catchUp(cluster) }
            storedChats[id] = stored
            guard isImported || named.contains(id) else { continue }
            let match = MessageMatch(messages, stored, users: users)
            let verdict = try judge(chat, stored, match, named: named)
            candidates.append(Candidate(stored: stored, match: match, verdict: verdict))
        }
        return candidates
    }

    /// Decides whether `stored` is the export's `chat`, by the messages that they share.
    ///
    /// The two chats are the two sides. A side agrees if most of its messages in the common period
    /// are on the other side too. A stranger is somebody whom the export does not know, and who
    /// wrote a stored message that the export lacks.
    private func judge(
        _ chat: OldChat, _ stored: StoredChat, _ match: MessageMatch, named: [String]
    ) throws(ControlFailure) -> Verdict {
        let hasTwoAuthors = match.sharedAuthors.count >= 2
        let sharesEnough = match.sharedCount >= MessageMatch.sharedMinimum
        let sidesCount = match.agreeingSidesCount
        guard fits(chat, stored, match) else {
            // The people differ. It is still the same direct chat if the partner's account was
            // deleted here, and importing it as a new chat would bring all erased texts back.
            let hasPartner = hasTwoAuthors || match.hasErased && !match.hasStranger
            return chat.isDirect && hasPartner && sidesCount == 2 ? .same : .different
        }
        if hasTwoAuthors, sharesEnough, sidesCount == 2 { return .same }
        let hasSameName = try hasSameName(chat, stored)
        // The export can continue the stored chat unless each side has messages that the other
        // lacks. Even then it can, if more messages are shared than missing from the export, and
        // there is no stranger.
        let goesOn = !match.diverges || match.sharedCount > match.missingCount && !match.hasStranger
        if named.contains(stored.id), goesOn, hasSameName || hasTwoAuthors { return .same }
        // With another name, shared messages are not enough, because one author may have sent the
        // same messages to several chats.
        guard hasSameName else {
            let isPersonal = chat.isDirect || stored.isDirect
            let isAlike = hasTwoAuthors || goesOn && (!isPersonal || !match.renamed.isEmpty)
            return isAlike && sidesCount > 0 ? .uncertain : .different
        }
        let hasNewMembers = chat.members.contains { stored.roles[users[$0] ?? ""] == nil }
        if goesOn, sidesCount == 2, !hasNewMembers { return .same }
        return stored.title.isEmpty && !stored.isDirect && sidesCount == 0 ? .different : .uncertain
    }

    /// Whether the export's people fit into the stored chat. A direct chat takes no third person.
    private func fits(_ chat: OldChat, _ stored: StoredChat, _ match: MessageMatch) -> Bool {
        !stored.isDirect
            || (chat.members + chat.former).allSatisfy {
                stored.roles[match.renamed[$0] ?? users[$0] ?? ""] != nil
            }
    }

    /// Whether both chats have the same title or people. A chat of two people in which the other
    /// person has not answered yet is imported as a group chat, with that person's name as title.
    private func hasSameName(_ chat: OldChat, _ stored: StoredChat) throws(ControlFailure) -> Bool {
        switch (chat.isDirect, stored.isDirect) {
        case (false, false): (chat.title ?? "").asShownName == stored.title
        case (true, true): chat.members.allSatisfy { stored.roles[users[$0] ?? ""] != nil }
        case (true, false): chat.members.contains { history.name(ofPerson: $0) == stored.title }
        case (false, true):
            stored.roles[try cluster.user(Person.whatsAppID(of: chat.title ?? "")) ?? ""] != nil
        }
    }
}
