public import Base
internal import ChatTypes
public import MessageWire

// Answers queries. A query that reads entries becomes a *reading* (`EntryReading`): a prepared
// read, which a worker thread can run. The user's rights are checked when the reading is created.
// The queries whose names begin with `shown` leave out what the user has hidden: cleared messages,
// and those of blocked senders.
extension MessageMachine {
    enum Response {
        case now(MessageAnswer)
        case reading(any EntryReading)
    }

    /// A badge is the unread total on the app's icon. `badges` records which chats were counted for
    /// it, until the node takes them for its notifications. This limit bounds the list on a node
    /// without hooks or push services, where nothing takes them.
    private static let badgesMaximum = 16_384

    /// Like `respond`, but it also updates what is not replicated: the cache of chat lists,
    /// `badges`, and the count of unflushed bytes that searches have scanned.
    public mutating func serve(_ query: Bytes) -> MachineResponse {
        var decoded = Self.decode(query)
        if case .success(.keptList(let user, let digest, let since, let end, let limit, let seen)) =
            decoded, let shown: ShownChats = chats.lists.shown(to: user, digest: digest)
        {
            decoded = .success(
                .shownList(shown, since: since, before: end, limit: limit, seen: seen))
        }
        if case .success(.threads(let wanted)) = decoded, wanted.chat == nil {
            refreshList(of: wanted.shown)
        }
        if case .success(.search) = decoded { return serve(search: decoded) }
        if case .success(.byKey(.search)) = decoded { return serve(search: decoded) }
        if case .success(.shownTotals(let users)) = decoded { return serve(totalsOf: users) }
        guard
            case .success(.shownList(let shown, let since, let before, let limit, let seen)) =
                decoded
        else {
            return respond(to: decoded)
        }
        refreshList(of: shown)
        keepTotals(of: shown)
        let reading = list(of: shown, since: since, before: before, limit: limit, seen: seen)
            .withWholeRows
        guard let answer = reading.answerFromMemory else { return .reading(reading) }
        keepRows(in: answer, of: reading)
        return .now(answer.encoded())
    }

    private mutating func serve(search: Result<MessageQuery, DecodeFailure>) -> MachineResponse {
        switch response(to: search) {
        case .now(let answer): return .now(answer.encoded())
        case .reading(let reading):
            openScans.add(bytes: reading.openBytes)
            return .reading(reading)
        }
    }

    /// Answers with users' unread totals. Only push notifications ask for them, to set the badge.
    /// So the counted chats are recorded in `badges`: when one of them changes, the badge may need
    /// a correction.
    private mutating func serve(totalsOf users: [ShownChats]) -> MachineResponse {
        var pending: [PendingTotals] = []
        for shown in users {
            // One user at a time, because the next user's list may evict this one.
            refreshList(of: shown)
            pending += totals(of: [shown]).users
        }
        let reading = TotalsReading(users: pending)
        for (shown, totals) in zip(users, reading.users) where badges.count < Self.badgesMaximum {
            let hasExceptions = !shown.blocked.isEmpty || !shown.counted.except.isEmpty
            guard hasExceptions || !totals.counted.isEmpty else { continue }
            badges.append(BadgeShare(of: shown, chats: totals.counted))
        }
        return reading.answerFromMemory.map { .now($0.encoded()) } ?? .reading(reading)
    }

    public mutating func takeBadges() -> [BadgeShare] { exchange(&badges, with: []) }

    /// Answers at once if that is quick and needs no history file. Otherwise it returns the reading
    /// for a worker.
    public func respond(to query: Bytes) -> MachineResponse { respond(to: Self.decode(query)) }

    private func respond(to query: Result<MessageQuery, DecodeFailure>) -> MachineResponse {
        switch response(to: query) {
        case .now(let answer): return .now(answer.encoded())
        case .reading(let reading):
            guard reading.isQuick, let answer = reading.answerFromMemory else {
                return .reading(reading)
            }
            return .now(answer.encoded())
        }
    }

    /// Answers from memory. A query that needs a history file is refused.
    public func answer(_ query: Bytes) -> Bytes { answer(to: Self.decode(query)).encoded() }

    /// Answers from memory without encoding, for callers on this node.
    public func answer(_ query: MessageQuery) -> MessageAnswer { answer(to: .success(query)) }

    private func answer(to query: Result<MessageQuery, DecodeFailure>) -> MessageAnswer {
        switch response(to: query) {
        case .now(let answer): answer
        case .reading(let reading): reading.answerFromMemory ?? .refused(.unreadable)
        }
    }

    private static func decode(_ query: Bytes) -> Result<MessageQuery, DecodeFailure> {
        Result { () throws(DecodeFailure) in try MessageQuery(decoding: query) }
    }

    private func response(to query: Result<MessageQuery, DecodeFailure>) -> Response {
        guard case .success(let decoded) = query else { return .now(.refused(.undecodable)) }
        guard isHere(decoded) else { return .now(.refused(.notHere)) }
        return response(to: decoded) ?? .now(.refused(.notFound))
    }

    /// Nil if the chat does not exist, or the user is not a member. Users cannot tell these apart.
    private func response(to query: MessageQuery) -> Response? {
        switch query {
        case .page, .filtered, .start, .search, .members, .positions, .threadPositions, .removals,
            .attachment:
            return response(to: query, isByKey: false)
        case .byKey(.shownRow(let chat, let bot, let cleared, let blocked)):
            let hidden = HiddenMessages(through: cleared, from: blocked)
            return row(of: chat, forKeyOf: bot, without: hidden).map { .reading($0.withWholeRows) }
        case .byKey(let query): return response(to: query, isByKey: true)
        case .welcomes(let chat, let device):
            return welcomes(in: chat, of: device.user, for: device)
        case .groupInfos(let chat, let user): return welcomes(in: chat, of: user, for: nil)
        case .entries(let spans): return .reading(entries(in: spans))
        case .unread(let spans, let reader): return .reading(unreadMessages(in: spans, for: reader))
        case .notices(let wanted): return .reading(notices(wanted))
        case .row(let chat, let user):
            return row(of: chat, for: user, without: HiddenMessages()).map { .reading($0) }
        case .shownRow(let chat, let user, let cleared, let blocked):
            let hidden = HiddenMessages(through: cleared, from: blocked)
            return row(of: chat, for: user, without: hidden).map { .reading($0.withWholeRows) }
        case .threads(let query): return threads(query).map { .reading($0) }
        case .heads(let user, let chats, let since):
            return .reading(heads(of: user, chats, since: since))
        case .list(let user, let since, let before, let limit, let uncounted):
            let chats = ShownChats(CountedChats(user: user, except: uncounted))
            return .reading(list(of: chats, since: since, before: before, limit: limit))
        // Only `serve` looks into the cache.
        case .keptList: return .now(.refused(.notFound))
        case .shownList(let chats, let since, let before, let limit, let seen):
            return .reading(
                list(of: chats, since: since, before: before, limit: limit, seen: seen)
                    .withWholeRows)
        case .totals(let users): return .reading(totals(of: users.map { ShownChats($0) }))
        case .shownTotals(let users): return .reading(totals(of: users))
        case .updates(let user, let since, let after):
            return .now(updates(for: user, since: since, after: after))
        case .backlog(let reader, let last, let except):
            return .now(backlog(of: reader, after: last, except: except))
        case .recipients(let chat, let user, let users, let time):
            let now = max(applied.time, time)
            return withChat(chat, of: user) { .now($0.recipients(of: $1, among: users, at: now)) }
        case .describe(let chat):
            return chats.withChat(chat) { state, _ in
                state.isDeleted ? nil : .now(.description(state.description))
            }
        case .reported(let wanted): return reading(for: wanted).map { .reading($0) }
        case .authored(let query): return .reading(reading(of: query))
        case .dryRun(let post): return dryRun(of: post).map { .reading($0) }
        case .counts: return .now(countsAnswer)
        case .survey(let survey): return .now(.surveyed(answer(survey: survey)))
        }
    }

    /// Answers the queries that members and server keys share. Nil for all other queries.
    ///
    /// - Parameter isByKey: whether the user is the bot of a server key, which need not be a
    ///   member.
    private func response(to query: MessageQuery, isByKey: Bool) -> Response? {
        switch query {
        case .page(let chat, let user, let anchor, let limit):
            return page(chat, of: user, anchor, limit: limit, PageFilter(), isByKey: isByKey)
        case .filtered(let chat, let user, let anchor, let limit, let filter):
            return page(chat, of: user, anchor, limit: limit, filter, isByKey: isByKey)
        case .start(let chat, let user):
            return chats.readable(chat, by: user, isByKey: isByKey).map {
                .reading(StartReading(history: $0.history, first: $0.first))
            }
        case .search(let search):
            if let chat = search.chat,
                chats.readable(chat, by: search.user, isByKey: isByKey) == nil
            {
                return nil
            }
            let ids = search.chat.map { [$0] } ?? userChats[search.user]
            return .reading(SearchReading(search, in: ids, of: chats, isByKey: isByKey))
        case .members(let chat, let user):
            return chats.withChat(chat, for: user, isByKey: isByKey) { .now($0.membersAnswer) }
        case .positions(let chat, let user):
            return chats.withChat(chat, for: user, isByKey: isByKey) {
                .now(.positions($0.positions(except: user)))
            }
        case .threadPositions(let chat, let user, let first):
            return chats.withChat(chat, for: user, isByKey: isByKey) {
                .now(.positions($0.positions(except: user, in: first)))
            }
        case .removals(let wanted): return removals(wanted, isByKey: isByKey)
        case .attachment(let query): return response(to: query, isByKey: isByKey)
        default: return nil
        }
    }

    /// Whether the query's chats belong to this group's partitions.
    private func isHere(_ query: MessageQuery) -> Bool {
        if case .heads(_, let chats, _) = query { return chats.allSatisfy(isHere) }
        return query.chat.map(isHere) ?? true
    }

    private func page(
        _ chat: ChatID, of user: UserID, _ anchor: PageAnchor, limit: UInt16,
        _ filter: PageFilter, isByKey: Bool
    ) -> Response? {
        guard let source = chats.readable(chat, by: user, isByKey: isByKey) else { return nil }
        var reading = PageReading(
            history: source.history, first: source.first, user: user, anchor: anchor, limit: limit)
        (reading.isOnlyMessages, reading.threads) = (filter.isOnlyMessages, filter.threads)
        // The tree that indexes a chat's edits and reactions also indexes its threads. So a chat
        // without that tree has no threads.
        if source.history.end.amendments.hasTree,
            let concerns = chats.concerns(of: user, in: chat, without: filter.uncounted)
        {
            reading.follower = ThreadFollower(
                concerns: concerns, followsAll: source.kind == .direct)
        }
        return .reading(reading)
    }

    /// Reads the MLS welcomes for one device or, without a recipient, the chat's MLS GroupInfos.
    private func welcomes(
        in chat: ChatID, of user: UserID, for recipient: CommitWelcome.Recipient?
    ) -> Response? {
        withChat(chat, of: user) { state, _ in
            let commits = state.rare.commits
            return .reading(
                WelcomesReading(
                    history: chats.history(of: state), recipient: recipient,
                    commits: recipient.map(commits.welcoming) ?? commits.withGroupInfo))
        }
    }

    /// Calls `body` with the chat and the member's index. Nil if the chat does not exist, or `user`
    /// is not a member.
    @discardableResult
    func withChat<Result>(
        _ chat: ChatID, of user: UserID, _ body: (borrowing ChatState, _ member: Int) -> Result?
    ) -> Result? {
        chats.withChat(chat) { state, _ in
            guard let member = state.memberIndex(of: user) else { return nil }
            return body(state, member)
        }
    }
}
