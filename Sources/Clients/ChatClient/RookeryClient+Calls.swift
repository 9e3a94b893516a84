import ClientCore

// Finds users, and creates and reads chats.
//
// `keepHistory(of:)` tells the client's local storage, if it has one, to keep the chat's newest
// messages.
extension RookeryClient {
    /// Nil if no account has this name.
    public func findUser(_ name: String) async throws(ChatClientFailure) -> UserProfile? {
        try await perform(.findUser(name: Bytes(name))).value(UsersAnswer.self).users.first
    }

    /// Throws `not_found` for a stranger, and so for a former member: see `profiles(in:around:)`.
    public func profile(of user: UserID) async throws(ChatClientFailure) -> UserProfile {
        try await perform(.user(user)).value(UserProfile.self)
    }

    /// The profiles of up to 100 users.
    public func profiles(of users: [UserID]) async throws(ChatClientFailure) -> [UserProfile] {
        try require(users.count, "users", atMost: 100)
        guard !users.isEmpty else { return [] }
        let ids = users.map(\.digits).joined(separator: ",")
        return try await perform("GET", "/v1/users?ids=\(ids)").value(UsersAnswer.self).users
    }

    /// The short profiles of the users in the entries around `seq`, also of former members.
    public func profiles(
        in chat: ChatID, around seq: SequenceNumber
    ) async throws(ChatClientFailure) -> [UserProfile] {
        let path: String = "/v1/chats/\(chat.digits)/messages?at=\(seq.rawValue)&people=true"
        return try await perform("GET", path).value(EntryPage.self).people
    }

    /// All chats of the user, the most recent first.
    public func chats() async throws(ChatClientFailure) -> [ConversationHead] {
        try await changedChats(since: nil).chats
    }

    /// The chats that have changed since the cursor. It fetches all pages, and joins them.
    func changedChats(since cursor: Bytes?) async throws(ChatClientFailure) -> ConversationPage {
        var all = try await perform(.chats(cursor: cursor, limit: Page.limitMaximum))
            .value(ConversationPage.self)
        while !all.isDone {
            let page = try await perform(.chats(cursor: all.cursor, limit: Page.limitMaximum))
                .value(ConversationPage.self)
            all.chats += page.chats
            all.changes += page.changes
            all.isReset = all.isReset || page.isReset
            (all.cursor, all.isDone) = (page.cursor, page.isDone)
        }
        return all
    }

    /// The direct chat with a user. The first call creates it.
    public func openChat(with user: UserID) async throws(ChatClientFailure) -> ChatID {
        try await createChat(.direct(with: user))
    }

    public func createGroup(
        _ title: String?, members: [UserID]
    ) async throws(ChatClientFailure) -> ChatID {
        try await createChat(.group(GroupRequest(title: title, members: members)))
    }

    /// Creates a chat with any of its options. If a setting of a group chat does not take effect,
    /// it throws `invalid_field` although the chat exists. Use `create` to get the id in that case.
    ///
    /// - Parameters:
    ///   - external: for a server key, the app's id of the chat. A retry returns the same chat.
    ///   - onBehalfOf: for a server key, the user who creates it.
    ///   - data: for a server key, an object with the app's own fields.
    public func createChat(
        _ request: ConversationRequest, external: String? = nil, onBehalfOf: UserID? = nil,
        data: JSONValue? = nil
    ) async throws(ChatClientFailure) -> ChatID {
        let answer = try await create(
            request, external: external, onBehalfOf: onBehalfOf, data: data)
        if case .group(let group) = request,
            let field = group.settings.fieldNames.first(where: answer.ignored.contains)
        {
            throw .refused(
                .invalidField(field, "has not taken effect in chat \(answer.chat.digits)"))
        }
        return answer.chat
    }

    /// Like `createChat`, but it does not throw for settings that have not taken effect. The answer
    /// has the chat's id, and lists those settings in `ignored`.
    public func create(
        _ request: ConversationRequest, external: String? = nil, onBehalfOf: UserID? = nil,
        data: JSONValue? = nil
    ) async throws(ChatClientFailure) -> ConversationAnswer {
        if case .group(let group) = request, group.settings.data != nil {
            throw .invalid("settings.data: use the parameter data")
        }
        var body = request.encoded()
        for (name, value) in [("external", external.map(JSONValue.text)), ("data", data)] {
            guard let value else { continue }
            let member: JSONValue = [name: value]
            body = body.addingMembers(of: member.encoded())
        }
        return try await perform(.createChat, body: body) { $0.onBehalfOf = onBehalfOf }
            .value(ConversationAnswer.self)
    }

    /// One chat. Unlike an element of `chats()`, it has the pins and all settings of a group chat.
    public func chat(_ chat: ChatID) async throws(ChatClientFailure) -> ConversationHead {
        try await perform(.chat(chat)).value(ConversationHead.self)
    }

    /// Changes how the user sees a chat: muted, pinned, archived or cleared.
    public func changeSettings(of chat: ChatID, _ change: SettingsRequest)
        async throws(ChatClientFailure)
    {
        try await perform("PUT", "/v1/chats/\(chat.digits)/settings", change.encoded())
    }

    public func add(_ user: UserID, to chat: ChatID) async throws(ChatClientFailure) {
        try await perform(.putMember(chat, user), body: MemberRequest().encoded())
    }

    public func remove(_ user: UserID, from chat: ChatID) async throws(ChatClientFailure) {
        try await perform(.removeMember(chat, user))
    }

    /// The last `limit` messages of a chat, or the last ones before `before`, the oldest first. A
    /// shorter result means that the user may read no older messages.
    public func history(
        of chat: ChatID, before: SequenceNumber? = nil, limit: Int = 50
    ) async throws(ChatClientFailure) -> [ChatMessage] {
        guard limit > 0 else { throw .invalid("limit is \(limit), and must be at least 1") }
        keepHistory(of: chat)
        var newestFirst: [ChatMessage] = []
        var oldest = before
        while newestFirst.count < limit, oldest.map({ $0.rawValue > 1 }) ?? true {
            // If the first page was not enough, many expired messages may follow, so read full
            // pages.
            let count = oldest == before ? min(limit, Page.limitMaximum) : Page.limitMaximum
            let position = oldest.map(PagePosition.before) ?? .newest
            let page = try await perform(.onlyMessages(chat, position, limit: count))
                .value(EntryPage.self)
            guard let first = page.entries.first else { break }
            newestFirst += page.entries.reversed().compactMap(ChatMessage.init)
            oldest = first.seq
        }
        return newestFirst.prefix(limit).reversed()
    }

    /// Moves the user's read positions in the main conversation and in all threads.
    public func markRead(
        _ chat: ChatID, through seq: SequenceNumber
    ) async throws(ChatClientFailure) {
        try await mark(chat, MarksRequest(delivered: seq, read: seq))
    }

    public func markDelivered(_ chat: ChatID, through seq: SequenceNumber)
        async throws(ChatClientFailure)
    {
        try await mark(chat, MarksRequest(delivered: seq))
    }

    /// How far the other members have received a chat, and read its main conversation.
    public func receipts(of chat: ChatID) async throws(ChatClientFailure) -> [Receipt] {
        try await perform("GET", "/v1/chats/\(chat.digits)/receipts").value(ReceiptsAnswer.self)
            .receipts.map {
                Receipt(chat: chat, user: $0.user, delivered: $0.delivered, read: $0.read)
            }
    }

    /// One page of a chat's entries of all kinds, the oldest first.
    public func entries(
        of chat: ChatID, _ position: PagePosition = .newest, limit: Int = 200
    ) async throws(ChatClientFailure) -> EntryPage {
        guard limit > 0 else { throw .invalid("limit is \(limit), and must be at least 1") }
        return try await perform(.messages(chat, position, limit: limit)).value(EntryPage.self)
    }

    /// One page of the replies in a thread, or of the main conversation, the oldest first. A page
    /// of the main conversation has deleted messages too, since their threads may still have
    /// replies.
    public func messagePage(
        of chat: ChatID, _ threads: ThreadFilter, _ position: PagePosition = .newest,
        limit: Int = 50
    ) async throws(ChatClientFailure) -> EntryPage {
        guard limit > 0 else { throw .invalid("limit is \(limit), and must be at least 1") }
        keepHistory(of: chat)
        let filter =
            switch threads {
            case .everything: ""
            case .withoutReplies: "&threads=false"
            case .replies(let first): "&thread=\(first.rawValue)"
            }
        let path = APIRoute.onlyMessages(chat, position, limit: limit).target.text ?? ""
        return try await perform("GET", path + filter).value(EntryPage.self)
    }

    /// One page of the messages with all these words, the newest first. It may be empty: go on with
    /// its `cursor` until that is nil.
    public func search(
        _ words: String, in chat: ChatID? = nil, cursor: String? = nil
    ) async throws(ChatClientFailure) -> SearchAnswer {
        var path = "/v1/search?q=\(words.percentEncoded)"
        if let chat { path += "&chat=\(chat.digits)" }
        if let cursor { path += "&cursor=\(cursor.percentEncoded)" }
        return try await perform("GET", path).value(SearchAnswer.self)
    }

    func mark(_ chat: ChatID, _ marks: MarksRequest) async throws(ChatClientFailure) {
        try await perform("PUT", "/v1/chats/\(chat.digits)/marks", marks.encoded())
    }
}
