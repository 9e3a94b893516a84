import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// The HTTP calls that read chats and their messages. A *row* describes one chat in a user's chat
/// list, with its title, its last entry and its unread counts.
extension OperationTable {
    static let readOperations: [any Operation.Type] = [
        ListChats.self, ShowChat.self, ReadPage.self, SearchMessages.self, ListWelcomes.self,
        ListGroupInfos.self, ListThreads.self, PutFollowing.self,
    ]
}

struct ShowChat: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract("showChat", answers: [200: .conversationHead])
    private let reader: ChatReader
    private var user: UserID { reader.user }
    private let chat: ChatID
    /// Whether the answer includes the app's own id of the chat, which only server keys may see.
    private let showsExternal: Bool
    private let time: WallTime
    private var query: MessageQuery
    private var row: ChatHead?
    /// The settings while the user's blocks are looked up. They must not be used without those,
    /// because a blocked user's message would bring the chat back from the archive.
    private var pendingSettings = ChatSettings()
    private var settings: ChatSettings?

    init(_ request: OperationRequest) throws(ErrorReport) {
        reader = request.chatReader
        chat = try request.id()
        time = request.time
        showsExternal = request.seesExternalIDs
        query = .shownRow(chat: chat, user: reader.user, cleared: .zero)
    }

    func start() -> Step { reader.ask(query, about: chat) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .page(.list(_, let heads, _, _)), .page(.listIn(_, _, let heads, _, _)):
            guard let found = heads.first else {
                return .end(.refused(ErrorReport(MessageRefusal.notFound)))
            }
            row = found
            guard settings == nil else { break }
            return .ask(.lookUp(.settings(of: user, chat)))
        case .found(.settings(let own)):
            pendingSettings = own
            return .ask(.lookUp(.blocked(by: user)))
        case .found(.blocked(let blocked)):
            let own: ChatSettings = pendingSettings
            settings = own
            // The user may have hidden messages, by clearing the chat's history or by blocking
            // their authors. Then read the row again without those messages.
            guard own.hiddenThrough > .zero || !blocked.isEmpty else { break }
            query = .shownRow(chat: chat, user: user, cleared: own.hiddenThrough, blocked: blocked)
            return start()
        // The chat was found, so answer without the user's settings if the membership group fails.
        case .failed where row != nil && settings == nil, .found where row != nil: break
        default: return nil
        }
        return row.map(result)
    }

    private func result(_ row: ChatHead) -> Step {
        var head = ConversationHead(row, last: row.last)
        guard var settings else { return .show(head, withExternalIDs: showsExternal) }
        // If a new message has brought the chat back from the archive, store that in the account.
        let returned = settings.recordReturn(in: row, of: user, at: time)
        head.apply(settings, to: row)
        let answered: AnsweredChat = AnsweredChat(
            chat: row.chat, user: user, membersVersion: row.membersVersion)
        let accepted: [AnsweredChat] = row.hasLostAcceptance(settings) ? [answered] : []
        // An owner's answer also says whether the group chat can be deleted, in a further step.
        let step: Step =
            row.details?.role == .owner
            ? .continueWith(ShowOwnGroup(head: head, showsExternal: showsExternal))
            : .show(head, withExternalIDs: showsExternal)
        return (returned.map { .tell($0, then: step) } ?? step).accepting(accepted)
    }
}

struct ListChats: Operation {
    static let endpoint = Endpoint("GET /v1/chats", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listChats", query: ["cursor?": .cursor, "limit?": .limit],
        answers: [200: .conversationPage])
    private let viewer: Viewer
    private var user: UserID { viewer.user }
    private var list: ChatList
    /// Whether the client's cursor was too old, so that the list starts over and tells the client
    /// to load everything anew.
    private var isReset = false
    /// The page so far, while the profiles of its users are looked up.
    private var page: ChatList.Page?

    init(_ request: OperationRequest) throws(ErrorReport) {
        self.init(
            of: request.viewerOfIDs,
            ChatList(
                cursor: try request.query.value(of: "cursor"),
                limit: try Page.clamped(try request.query.number("limit"))))
    }

    init(of viewer: Viewer, _ list: ChatList) {
        self.viewer = viewer
        self.list = list
    }

    func start() -> Step { .ask(.list(list.request(of: user))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if let page { return .end(.page(page.encoded(people: answer.people))) }
        guard case .list(let found) = answer else { return nil }
        guard !found.isOutdated || list.isContinued else {
            list = ChatList(cursor: SyncCursor(), limit: list.limit)
            isReset = true
            return start()
        }
        var page: ChatList.Page = list.page(of: found)
        page.rest.isReset = isReset
        let (actors, others): ([UserID], [UserID]) = (found.written.actors, found.written.others)
        let accepted: [AnsweredChat] = found.written.accepted
        guard !actors.isEmpty || !others.isEmpty else {
            return Step.end(.page(page.encoded(people: []))).accepting(accepted)
        }
        self.page = page
        let query: MembershipQuery = .people(
            actors: actors, others: others, in: found.heads.map(\.chat), for: viewer)
        return Step.ask(.lookUp(query)).accepting(accepted)
    }
}

struct ReadPage: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/messages", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "readPage",
        query: [
            "after?": .number, "before?": .number, "at?": .number, "limit?": .limit,
            "only?": .word("messages"), "thread?": .thread, "threads?": .threads,
            "people?": .flag,
        ], answers: [200: .entryPage])
    private let chat: ChatID
    private var reader: ChatReader
    private var user: UserID { reader.user }
    private var query: MessageQuery
    /// Whether the user's account has been asked which messages the user has hidden, by blocking
    /// their authors or by clearing the chat's history.
    private var hasAskedForHidden = false
    /// A page with unread replies, kept while the account is asked for the hidden messages. Those
    /// must not count as unread, so the page is read again if there are any.
    private var uncorrected: MessageAnswer?
    /// Whether the page comes with the profiles of its users, which is the only way to a former
    /// member's name. It costs a look-up, so only a confined caller gets them without asking.
    private let namesUsers: Bool
    private let viewer: Viewer
    /// The finished page, while the profiles of its users are looked up.
    private var unnamed: (page: EntryPage, entries: [EncodedEntry])?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let query = request.query
        let position = try Page.position(
            after: try query.sequence("after"), before: try query.sequence("before"),
            around: try query.sequence("at"))
        let threads = try Page.filter(
            thread: try query.sequence("thread"),
            threads: query.has("threads") ? try query.flag("threads") : nil)
        let filter = PageFilter(
            isOnlyMessages: try Page.isOnlyMessages(try query.value(of: "only")), threads: threads)
        self.init(
            try request.id(), position, limit: try Page.clamped(try query.number("limit")), filter,
            for: request.viewerOfIDs, wantsPeople: try query.flag("people"))
        reader = request.chatReader
    }

    init(
        _ chat: ChatID, _ position: PagePosition, limit: Int, _ filter: PageFilter,
        for viewer: Viewer, wantsPeople: Bool
    ) {
        let user: UserID = viewer.user
        self.chat = chat
        namesUsers = wantsPeople || viewer.needsSharedChat
        self.viewer = viewer
        reader = ChatReader(user: user)
        let (anchor, limit) = (PageAnchor(position), UInt16(clamping: limit))
        query =
            filter != PageFilter()
            ? .filtered(chat: chat, user: user, anchor: anchor, limit: limit, filter)
            : .page(chat: chat, user: user, anchor: anchor, limit: limit)
    }

    func start() -> Step { reader.ask(query, about: chat) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var named = unnamed {
            named.page.people = answer.people
            return end(with: named.page, named.entries)
        }
        var answer = answer
        if let found = uncorrected.take() {
            if case .found(.chatList(let account)) = answer,
                leaveUncounted(ShownChats(account, of: user)[chat])
            {
                return start()
            }
            answer = .page(found)
        }
        guard case .page(.page(let entries, let head)) = answer else { return nil }
        if !hasAskedForHidden, !entries.arePlain, entries.contains(where: \.hasUnreadReplies) {
            (hasAskedForHidden, uncorrected) = (true, .page(entries: entries, head: head))
            return .ask(.lookUp(.chatList(of: user)))
        }
        return show(entries, head: head)
    }

    /// Changes the query so that the unread counts of threads leave out the `hidden` messages.
    /// Returns whether the query has changed.
    private mutating func leaveUncounted(_ hidden: HiddenMessages) -> Bool {
        guard !hidden.isEmpty else { return false }
        if case .page(_, _, let anchor, let limit) = query {
            query = .filtered(chat: chat, user: user, anchor: anchor, limit: limit, PageFilter())
        }
        guard case .filtered(_, _, let anchor, let limit, var filter) = query else { return false }
        filter.uncounted = hidden
        query = .filtered(chat: chat, user: user, anchor: anchor, limit: limit, filter)
        return true
    }

    private mutating func show(_ entries: [EncodedEntry], head: SequenceNumber) -> Step {
        let page = EntryPage(entries: [], head: head)
        guard namesUsers, !entries.isEmpty else { return end(with: page, entries) }
        unnamed = (page, entries)
        return .ask(.lookUp(people(in: entries)))
    }

    /// The query for the profiles of the entries' users. Mentions do not count: a message can
    /// mention any id.
    private func people(in entries: [EncodedEntry]) -> MembershipQuery {
        var (actors, others): (Set<UserID>, Set<UserID>) = ([], [])
        for entry in entries { entry.addUsers(toActors: &actors, others: &others) }
        // The authors come first, because a look-up returns a limited number of profiles.
        let authors: Set<UserID> = Set(entries.lazy.filter { $0.kind == .message }.map(\.from))
        // A channel's ordinary members can react, and a confined reader must not see them.
        if viewer.needsSharedChat { (actors, others) = (authors, others.union(actors)) }
        return .people(
            actors: authors.sorted() + actors.subtracting(authors).sorted(),
            others: others.subtracting(actors).sorted(), in: [chat], for: viewer)
    }

    private func end(with page: EntryPage, _ entries: [EncodedEntry]) -> Step {
        let bytes = 256 + 160 * entries.count + entries.bytesCount
        let document = page.encoded(reserving: bytes) { json in
            if reader.isKey {
                for entry in entries { entry.writeForKey(in: chat, into: &json) }
            } else {
                for entry in entries { entry.write(in: chat, into: &json) }
            }
        }
        return .end(.page(document))
    }
}

/// Lists the MLS Welcome messages for the caller's device in a sealed (end-to-end encrypted) chat.
struct ListWelcomes: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/welcomes", .user, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "listWelcomes",
        answers: [200: .object("WelcomesAnswer", ["welcomes": .list(.receivedWelcome)])])
    private let chat: ChatID
    private let recipient: CommitWelcome.Recipient

    init(_ request: OperationRequest) throws(ErrorReport) {
        chat = try request.id()
        recipient = CommitWelcome.Recipient(user: request.user, device: request.identity.device)
    }

    func start() -> Step { .ask(.query(.welcomes(chat: chat, for: recipient), chat: chat)) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .page(.welcomes(let found)) = answer else { return nil }
        return .end(.body(status: 200, WelcomesAnswer(welcomes: found).encoded()))
    }
}

/// Lists the MLS GroupInfos of a sealed (end-to-end encrypted) chat. With one of them, a member's
/// device can join the MLS group without the help of another device.
struct ListGroupInfos: Operation {
    static let endpoint = Endpoint(
        "GET /v1/chats/{id}/group-infos", .user, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "listGroupInfos",
        answers: [200: .object("GroupInfosAnswer", ["group_infos": .list(.receivedWelcome)])])
    private let chat: ChatID
    private let user: UserID

    init(_ request: OperationRequest) throws(ErrorReport) {
        (chat, user) = (try request.id(), request.user)
    }

    func start() -> Step { .ask(.query(.groupInfos(chat: chat, user: user), chat: chat)) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .page(.welcomes(let found)) = answer else { return nil }
        return .end(.body(status: 200, GroupInfosAnswer(groupInfos: found).encoded()))
    }
}

extension Step {
    /// This step, preceded by a command that records that the user has accepted these chat
    /// requests. A user accepts a request by acting in its chat, but a leader's crash can keep the
    /// membership group from learning of that. `hasLostAcceptance` finds such chats.
    fileprivate func accepting(_ chats: [AnsweredChat]) -> Step {
        guard !chats.isEmpty else { return self }
        return .tell(.record(.answered(chats)), then: self)
    }
}

extension EncodedEntry {
    /// Adds the entry's users as `ProfileQuery.named` takes them. The author of an entry other than
    /// a message is no actor, because a user who declines a chat request is the author of a
    /// `leave`.
    fileprivate func addUsers(toActors actors: inout Set<UserID>, others: inout Set<UserID>) {
        if kind == .message { actors.insert(from) } else { others.insert(from) }
        guard plainText == nil, plainReply == nil else { return }
        let entry: ChatEntry = decoded
        others.formUnion(entry.users)
        for case .reactions(let reactions) in entry.details {
            actors.formUnion(reactions.flatMap(\.users))
        }
        for case .replies(let replies) in entry.details { actors.formUnion(replies.users) }
        for case .by(let moderator) in entry.details { actors.insert(moderator) }
    }

    fileprivate var hasUnreadReplies: Bool {
        guard plainText == nil, plainReply == nil, kind == .message else { return false }
        for case .replies(let replies) in decoded.details { return replies.state?.unread ?? 0 > 0 }
        return false
    }
}
