import Base
import ChatWire
import HTTPWire

/// What entries, lists, searches and downloads show of messages that expire.
extension Correspondents {
    static var servedLate: String { "ExpiredIsNotServed" }
    static var hiddenEarly: String { "NothingIsHiddenEarly" }

    /// Judges the content of a message or an edit.
    mutating func check(_ entry: EntryFrame, of index: Int, _ answer: Answer) throws(Violation) {
        guard entry.kind == .message || entry.kind == .edit else { return }
        let chat = chats[index]
        guard let message = chat.messages[entry.target ?? entry.seq] else {
            throw Violation("NoDuplicate", "no request is left for \(chat.id):\(entry.seq)")
        }
        let duty = chat.duty(for: message, during: answer.times)
        let hasContent = entry.text != nil || entry.sealed != nil || !entry.attachments.isEmpty
        func require(_ holds: Bool, _ checker: String, _ problem: String) throws(Violation) {
            if holds { return }
            let name = chat.describe(message, during: answer.times)
            throw Violation(checker, "the \(entry.kind) \(entry.seq) of \(name) \(problem)")
        }
        let latest = answer.times.upperBound.adding(milliseconds: KnownChat.earlyMilliseconds)
        try require(message.time <= latest, Self.servedLate, "has a time in the future")
        try require(duty != .show || !entry.isExpired, Self.hiddenEarly, "has expired")
        try require(duty != .hide || !hasContent, Self.servedLate, "has its content")
        guard !message.isDeleted, !entry.isExpired else {
            try require(entry.isDeleted && !hasContent, "MessagesAreCurrent", "is not deleted")
            guard duty == .hide, !message.isDeleted else { return }
            count(entry.kind == .edit ? .expiredEdits : .expiredMessages)
            if chat.latestEnd(of: message) != message.ownEnd { count(.expiredByRetention) }
            return
        }
        let isSame = (entry.sealed ?? entry.text) == message.texts.last?.bytes
        try require(
            isSame && entry.epoch == message.draft.epoch
                && entry.isProposal == message.draft.isProposal, "MessagesAreCurrent",
            "has other content")
        if duty == .show { count(.liveEntries) }
        // Clients delete their copy of the text at `expires`, so that time must be right.
        guard entry.expires != chat.latestEnd(of: message) else { return }
        try require(
            entry.expires == chat.earliestEnd(of: message), "ExpiryIsTold", "has a wrong `expires`")
        chats[index].isRetentionInForce = true
    }

    /// Checks that no field of the answer has an expired text.
    func checkMarkers(in answer: Answer) throws(Violation) {
        // Only for lookups: its order is random.
        let found = Set(ContentMarker.all(in: answer.response.body))
        for chat in chats where !found.isEmpty {
            for message in chat.messages.values
            where chat.duty(for: message, during: answer.times) == .hide
                && message.texts.contains(where: found.contains)
            {
                let name = chat.describe(message, during: answer.times)
                throw Violation(Self.servedLate, "an answer has a text of \(name)")
            }
        }
    }

    mutating func readList() throws(Violation) {
        let answer = try ask(Request(.chats(cursor: nil, limit: 100)), by: random.below(2))
        try checkMarkers(in: answer)
        for row in (try decode(answer) as ConversationPage).chats {
            // An attempt without an answer may have created a further group.
            guard let chat = chats.firstIndex(where: { $0.id == row.chat }) else { continue }
            for case let entry? in [row.last, row.lastMessage] {
                try check(entry, of: chat, answer)
            }
            guard let newest = chats[chat].messages.last?.value else { continue }
            if chats[chat].duty(for: newest, during: answer.times) == .hide {
                count(.expiredInLists)
            }
        }
    }

    mutating func search(in chat: Int) throws(Violation) {
        guard !chats[chat].isSealed, let message = someMessage(of: chat, where: { !$0.isDeleted }),
            let word = message.texts.last
        else { return }
        let scope = random.chance(0.7) ? "&chat=\(chats[chat].id.rawValue)" : ""
        let (person, began) = (someMember(of: chat), wall)
        var (cursor, isFound): (String?, Bool) = (nil, false)
        repeat {
            let target = "/v1/search?q=\(word)\(scope)" + (cursor.map { "&cursor=\($0)" } ?? "")
            let answer = try ask(Request("GET", target), by: person)
            let page: SearchAnswer = try decode(answer)
            for entry in page.entries {
                try check(entry, of: chat, answer)
                try checkReplies(of: entry, in: chats[chat], answer)
            }
            (cursor, isFound) = (page.cursor, isFound || !page.entries.isEmpty)
        } while cursor != nil
        let duty = try judge("a search", isFound ? .show : .hide, message, of: chat, began...wall)
        if duty != .either { count(duty == .show ? .liveInSearches : .expiredInSearches) }
    }

    mutating func download(from chat: Int) throws(Violation) {
        guard let message = someMessage(of: chat, where: { $0.draft.file != nil }) else { return }
        try download(message, from: chat, by: someMember(of: chat))
    }

    mutating func download(
        _ message: KnownChat.Message, from chat: Int, by person: Int
    ) throws(Violation) {
        guard let file = message.draft.file else { return }
        let answer = try ask(Request(.attachment(file.id)), by: person)
        let isFound = answer.response.status != 404
        if isFound { counts.count("FilesAreWhole") }
        guard !isFound || answer.response.body == file.content.bytes else {
            throw Violation("FilesAreWhole", "\(file.id) is \(answer.response.body.text ?? "")")
        }
        let isOwner = person == message.draft.author
        let call = "\(isOwner ? "the owner's" : "a") download of \(file.id)"
        let duty = try judge(call, isFound ? .show : .hide, message, of: chat, answer.times)
        if duty != .either { count(duty == .show ? .liveFiles : .expiredFiles) }
    }

    /// Checks that a call has shown or hidden the message (`done`) as it had to. Returns what it
    /// had to do.
    private func judge(
        _ call: String, _ done: KnownChat.Duty, _ message: KnownChat.Message, of chat: Int,
        _ times: ClosedRange<WallTime>
    ) throws(Violation) -> KnownChat.Duty {
        let duty = chats[chat].duty(for: message, during: times)
        guard duty != .either, duty != done else { return duty }
        throw Violation(
            duty == .hide ? Self.servedLate : Self.hiddenEarly,
            "\(call) \(done)s \(chats[chat].describe(message, during: times))")
    }
}
