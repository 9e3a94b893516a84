import Base
import ChatTypes
import ChatWire

/// Checks amendments, which are edits, deletions, reactions and pins:
///
/// - A page shows each message and each edit entry with all amendments up to the page's head.
/// - A device shows an edit entry with that edit's text, or with the text of a later edit.
/// - Each amendment in a log was allowed and changed something.
/// - Each acknowledged amendment is in force at the position that its answer named.
enum MessagesAreCurrent {
    struct Request: Sendable {
        let user: UserID
        let chat: ChatID
        let draft: MessageDraft
        var answeredAt: SequenceNumber?
    }

    /// The state of a message after a sequence of amendments.
    private struct Model {
        var edit: (seq: SequenceNumber, id: ClientMessageID?)?
        var isDeleted = false
        var isPinned = false
        var reactions: [(user: UserID, emoji: String?)] = []

        mutating func follow(_ entry: EntryFrame) {
            switch entry.kind {
            case .edit: edit = (entry.seq, entry.clientID)
            case .delete: isDeleted = true
            case .pin: isPinned = entry.isOn == true
            case .react, .message, .join, .leave, .role, .title, .settings:
                reactions.removeAll { $0 == (entry.from, entry.emoji) }
                if entry.isOn == true { reactions.append((entry.from, entry.emoji)) }
            }
        }

        /// Whether this amendment would change nothing.
        func has(_ action: Amendment.Action, of user: UserID) -> Bool {
            switch action {
            case .edit: false
            case .delete: isDeleted
            case .pin(let isOn): isPinned == isOn
            case .react(let emoji, let isOn):
                reactions.contains { $0 == (user, emoji.text) } == isOn
            }
        }
    }

    /// A chat's log, with each message after each of its amendments.
    private struct Versions {
        let log: ChatLog
        // Both are only for lookups: their order is random.
        private var models: [SequenceNumber: [(from: SequenceNumber, model: Model)]] = [:]
        private(set) var positions: [ClientMessageID: SequenceNumber] = [:]

        init(_ log: ChatLog) {
            self.log = log
            for (seq, entry) in log.entries {
                if let id = entry.clientID, positions[id] == nil { positions[id] = seq }
                guard let target = entry.target else { continue }
                var model = models[target]?.last?.model ?? Model()
                model.follow(entry)
                models[target, default: []].append((seq, model))
            }
        }

        /// The ids of this edit and of the later ones of its message.
        func edits(from entry: EntryFrame) -> [ClientMessageID] {
            (entry.target.flatMap { models[$0] } ?? []).filter { $0.from >= entry.seq }
                .compactMap(\.model.edit?.id)
        }

        func model(of seq: SequenceNumber, through head: SequenceNumber) -> Model {
            let all = models[seq] ?? []
            let count = all.indices.lowerBound { all[$0].from <= head }
            return count == 0 ? Model() : all[count - 1].model
        }
    }

    /// - Returns: the number of amendments and shown entries that it compared with a log.
    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        // Both are only for lookups: their order is random.
        var known: [ChatID: Versions] = [:]
        let requests = Dictionary(grouping: history.amendments, by: \.draft.clientID)
        /// The log may be incomplete, because no client can read a chat that all have left.
        func versions(of chat: ChatID, through head: SequenceNumber) -> Versions? {
            guard let log = logs[chat], log.firstGap == nil, log.entries.count >= head.rawValue
            else { return nil }
            if known[chat] == nil { known[chat] = Versions(log) }
            return known[chat]
        }
        var problems: [String?] = []
        for request in history.amendments {
            let chat = versions(of: request.chat, through: request.answeredAt ?? .zero)
            if chat != nil { count += 1 }
            problems.append(chat.flatMap { problem(with: request, in: $0) })
        }
        for (user, page) in history.pages {
            for entry in page.entries where entry.kind == .message || entry.kind == .edit {
                guard let chat = versions(of: entry.chat, through: page.head) else { continue }
                // The correspondents, who have set the retention, check when messages expire.
                if history.mayHaveRetention, entry.isExpired, entry.text == nil { continue }
                count += 1
                let model = chat.model(of: entry.target ?? entry.seq, through: page.head)
                let edit = model.edit?.id.flatMap { requests[$0]?.first }
                guard !shows(model, as: entry, to: user, edit) else { continue }
                problems.append("\(user) sees an old \(entry.chat):\(entry.seq) at \(page.head)")
            }
        }
        for showing in history.showings where showing.entry.kind == .edit {
            let entry = showing.entry
            guard !entry.isDeleted, let chat = versions(of: entry.chat, through: entry.seq)
            else { continue }
            count += 1
            guard
                !chat.edits(from: entry).contains(where: {
                    requests[$0]?.first.map { $0.draft.text == entry.text } ?? true
                })
            else { continue }
            problems.append("\(showing.user) is shown another text at \(entry.chat):\(entry.seq)")
        }
        violations += problems.compactMap { $0.map { Violation("MessagesAreCurrent", $0) } }
        return count
    }

    private static func problem(with request: Request, in chat: Versions) -> String? {
        guard let amendment = request.draft.extras?.amendment else { return nil }
        let name = "\(amendment.action) of \(request.chat):\(amendment.target) by \(request.user)"
        let position = chat.positions[request.draft.clientID]
        if let seq = request.answeredAt, seq != position {
            let model = chat.model(of: amendment.target, through: seq)
            if !model.has(amendment.action, of: request.user) { return "\(name) is lost" }
            // The answer named another entry, so that attempt changed nothing and stored no id. A
            // delayed attempt may store the id later, but none may have stored it earlier.
            if let position, position < seq {
                return "\(name) is stored at \(position), but its repeat was answered with \(seq)"
            }
        }
        guard let position else { return nil }
        let before = chat.model(
            of: amendment.target, through: SequenceNumber(position.rawValue - 1))
        if before.isDeleted { return "\(name) follows its deletion" }
        if before.has(amendment.action, of: request.user) { return "\(name) changes nothing" }
        let isAuthor = chat.log.entries[amendment.target]?.from == request.user
        return amendment.action == .edit && !isAuthor ? "\(name) is not the author's" : nil
    }

    private static func shows(
        _ model: Model, as entry: EntryFrame, to user: UserID, _ edit: Request?
    ) -> Bool {
        guard entry.isDeleted == model.isDeleted else { return false }
        if model.isDeleted { return entry.text == nil && entry.reactions.isEmpty }
        guard edit.map({ $0.draft.text == entry.text }) ?? true else { return false }
        guard entry.kind == .message else { return true }
        guard entry.edited == model.edit?.seq,
            entry.reactions.reduce(0, { $0 &+ $1.count }) == model.reactions.count
        else { return false }
        return entry.reactions.allSatisfy { reaction in
            let users = model.reactions.filter { $0.emoji == reaction.emoji.text }.map(\.user)
            let ordered = users.filter { $0 == user } + users.filter { $0 != user }
            return reaction.count == users.count && reaction.users == Array(ordered.prefix(10))
        }
    }
}
