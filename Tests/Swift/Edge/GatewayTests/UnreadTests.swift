import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Testing

@Suite("Unread messages and thread positions at the gateway")
struct UnreadTests {
    private let ada = Rig.user(0)
    private let bob = Rig.user(0, home: 2)
    private let chat = ChatID(4)
    private let first = SequenceNumber(2)
    private let seq = SequenceNumber(9)
    private let state = ThreadState(
        read: SequenceNumber(5), unread: 3, mentions: 1, isFollowing: true)
    private var rig = Rig()

    private var questions: [ClusterRequest] { rig.asked.map(\.question) }

    private mutating func call(_ target: String, _ method: HTTPMethod = .get, body: String = "")
        throws -> ConnectionID
    {
        let client = rig.connect()
        try rig.request(method, target, body: body, token: Rig.token(ada), on: client)
        return client
    }

    private mutating func response(on client: ConnectionID) throws -> HTTPResponse {
        let response = try rig.response(on: client)
        return try #require(response)
    }

    private mutating func refusal(_ target: String, _ method: HTTPMethod = .get, body: String = "")
        throws -> String
    {
        try response(on: try call(target, method, body: body)).body.text ?? ""
    }

    private mutating func session() throws -> ConnectionID {
        let client = try rig.session(ada)
        _ = try rig.frames(on: client)
        return client
    }

    private func account(blocking blocked: [UserID]) -> ClusterResponse {
        var list = UserChatList(
            position: 1, count: 1, partitions: [.of(chat: chat)],
            updates: UserUpdateList(through: .zero))
        list.blocked = blocked
        return .found(.chatList(list))
    }

    // MARK: Marks

    @Test(
        arguments: [
            ("", .everything), (#","threads":false"#, .withoutReplies),
            (#","thread":2"#, .replies(to: SequenceNumber(2))),
        ] as [(String, ThreadFilter)])
    mutating func `a mark names its read scope`(members: String, readScopes: ThreadFilter) throws {
        rig.text(#"{"op":"mark","chat":"4","read":9\#(members)}"#, on: try session())
        _ = try call("/v1/chats/4/marks", .put, body: #"{"read":9\#(members)}"#)
        let mark = Mark(chat: chat, user: ada, read: seq, in: readScopes)
        #expect(questions == [.mark(mark), .command(.mark([mark]), chat: chat)])
    }

    @Test(arguments: [false, true])
    mutating func `seen is limited to a read scope`(isReply: Bool) throws {
        let members =
            #""client_id":"\#(clientID)","text":"hi","seen":9,"threads":false"#
            + (isReply ? #","thread":2"# : "")
        rig.text(#"{"op":"send","id":2,"chat":"4",\#(members)}"#, on: try session())
        _ = try call("/v1/chats/4/messages", .post, body: "{\(members)}")
        var posts: [Post] = []
        for case .command(.post(let post), _) in questions { posts.append(post) }
        #expect(posts.count == 2)
        for post in posts {
            #expect(post.seenReadScopes != .everything)
            #expect(post.seen == seq)
        }
    }

    // MARK: Frames

    private mutating func changes(on client: ConnectionID) throws -> [ConversationChange] {
        try rig.frames(on: client).compactMap {
            if case .change(_, .chat(let change)) = $0 { change } else { nil }
        }
    }

    @Test mutating func `a plain mark says that it has read all threads`() throws {
        let client = try session()
        rig.deliver(.marked(Mark(chat: chat, user: ada, read: seq)))
        let found = try changes(on: client)
        #expect(found.map(\.read) == [seq] && found.map(\.thread) == [nil])
        #expect(found.map(\.threadRead) == [seq])
    }

    @Test mutating func `a mark of a thread gives one frame, with all counts`() throws {
        let client = try session()
        var left = UnreadCounts(messages: 7, mentions: 2)
        (left.replies, left.repliesMentions, left.hasMore) = (3, 1, true)
        rig.deliver(.marked(Mark(chat: chat, user: ada, read: state.read, in: .replies(to: first))))
        let member = ThreadUpdate.Member(user: ada, read: seq, left: left, state: state)
        rig.deliver(
            .threadChanged(
                ThreadUpdate(chat: chat, thread: first, isAfterReading: true, members: [member])))
        var change = ConversationChange(chat: chat, change: .read, read: seq)
        (change.unread, change.mentions, change.hasMoreUnread) = (7, 2, true)
        (change.repliesUnread, change.repliesMentions) = (3, 1)
        (change.thread, change.threadRead, change.threadState) = (first, state.read, state)
        #expect(try changes(on: client) == [change])
    }

    @Test(arguments: [false, true])
    mutating func `receipts keep read scopes apart, and a private reader gives none`(
        isPrivate: Bool
    )
        throws
    {
        rig.link(2)
        let client = try session()
        for readScopes in [ThreadFilter.withoutReplies, .replies(to: first)] {
            let mark = Mark(chat: chat, user: bob, read: seq, in: readScopes)
            rig.deliver(.marked(mark, others: [ada], membersCount: 2))
        }
        rig.pass(.seconds(1))
        try #require(rig.asked.count == 1)
        rig.answer(.found(.withheld([[], []], privateReaders: isPrivate ? [bob] : [])))
        var inThread = Receipt(chat: chat, user: bob)
        (inThread.thread, inThread.threadRead) = (first, seq)
        let receipts = isPrivate ? [] : [Receipt(chat: chat, user: bob, read: seq), inThread]
        #expect(try rig.frames(on: client) == receipts.map(ServerFrame.receipt))
    }

    // MARK: Calls

    @Test mutating func `receipts can be asked for a thread`() throws {
        _ = try call("/v1/chats/4/receipts?thread=2")
        let query: MessageQuery = .threadPositions(chat: chat, user: ada, thread: first)
        #expect(questions == [.query(query, chat: chat)])
    }

    @Test mutating func `following is a command of the chat`() throws {
        let client = try call("/v1/chats/4/threads/2", .put, body: #"{"following":false}"#)
        let following = Following(chat: chat, user: ada, thread: first, isOn: false)
        #expect(questions == [.command(.follow(following), chat: chat)])
        rig.answer(.message(.marked))
        #expect(try response(on: client).status == 204)
        #expect(try refusal("/v1/chats/4/threads/2", .put, body: "{}").contains("following"))
    }

    @Test mutating func `the list of threads knows her blocks, and continues at its cursor`() throws
    {
        let client = try call("/v1/threads?unread=true&limit=1")
        rig.answer(account(blocking: [bob]))
        let shown = ShownChats(CountedChats(user: ada, except: []), blocked: [bob])
        let query = ThreadQuery(shown, isUnreadOnly: true, limit: 1)
        #expect(questions == [.merged(.threads(query), partitions: [[.of(chat: chat)]])])
        let found = [20, 10].map { (time: Int64) in
            FoundThread(
                at: EntryPlace(time: WallTime(milliseconds: time), chat: chat, seq: first),
                first: entry(2, from: ada, "first"),
                replies: Replies(count: 3, last: seq, users: [bob]),
                state: state)
        }
        rig.answer(.page(.threads(FoundThreads(found, reached: nil))))
        rig.answer(.found(.profiles([])))
        let page = try ThreadPage(decoding: try response(on: client).body)
        #expect(page.threads.map(\.state) == [state] && page.threads.first?.first?.text == "first")

        _ = try call("/v1/threads?chat=4&cursor=\(try #require(page.cursor))")
        rig.answer(account(blocking: [bob]))
        let next = ThreadQuery(shown, chat: chat, before: found[0].place, limit: 50)
        #expect(questions == [.query(.threads(next), chat: chat)])
        #expect(try refusal("/v1/threads?cursor=x").contains("is not that of a list of threads"))
    }

    @Test mutating func `the list of threads leaves out a declined chat`() throws {
        _ = try call("/v1/threads")
        var list = UserChatList(
            position: 1, count: 2, partitions: [], updates: UserUpdateList(through: .zero))
        list.settings = [chat, ChatID(9)]
        list.values = [true, false].map { isDeclined in
            var settings = ChatSettings()
            settings.request = .init(from: bob, isDeclined: isDeclined)
            return settings
        }
        rig.answer(.found(.chatList(list)))
        let shown = ShownChats(CountedChats(user: ada, except: [chat]))
        #expect(questions == [.merged(.threads(ThreadQuery(shown, limit: 50)), partitions: [[]])])
    }

    // MARK: Blocks

    private func page(unread: UInt64) -> ClusterResponse {
        var replies = Replies(count: 3, last: seq, users: [bob])
        replies.state = ThreadState(read: first, unread: unread, isFollowing: true)
        var message = entry(2, from: ada, "first")
        message.details = [.replies(replies)]
        return .page(.page(entries: [EncodedEntry(message)], head: seq))
    }

    @Test(arguments: [false, true])
    mutating func `a page with unread replies is read again if she blocks somebody`(blocks: Bool)
        throws
    {
        let client = try call("/v1/chats/4/messages?limit=7")
        rig.answer(page(unread: 3))
        #expect(questions == [.lookUp(.chatList(of: ada))])
        rig.answer(account(blocking: blocks ? [bob] : []))
        if blocks {
            var filter = PageFilter()
            filter.uncounted = HiddenMessages(from: [bob])
            let query = MessageQuery.filtered(
                chat: chat, user: ada, anchor: .newest, limit: 7, filter)
            #expect(questions == [.query(query, chat: chat)])
            rig.answer(page(unread: 1))
        }
        let text = try response(on: client).body.text ?? ""
        #expect(text.contains(#""unread":\#(blocks ? 1 : 3)"#) && rig.asked.isEmpty)
    }

    @Test mutating func `a row is counted again without those whom she blocks`() throws {
        func row(unread: UInt64, showsNewest: Bool) -> ClusterResponse {
            var head = ChatHead(
                chat: ChatID(4), kind: .group, title: "Rooks", head: SequenceNumber(2), ord: 1,
                read: SequenceNumber(1), unread: unread, last: entry(2, from: UserID(9), "hi"),
                membersVersion: 1)
            head.details = RowDetails(mentions: 0, role: .member, membersCount: 2, others: [])
            head.details?.news = RowNews(active: WallTime(milliseconds: 6))
            head.details?.news?.showsNewest = showsNewest
            return .page(
                .listIn(.unnamed, index: .zero, [head], isDone: true, totals: UnreadTotals()))
        }
        let client = try call("/v1/chats/4")
        rig.answer(row(unread: 1, showsNewest: true))
        rig.answerSettings(ChatSettings(), blocking: [UserID(9)])
        let query = MessageQuery.shownRow(
            chat: chat, user: ada, cleared: .zero, blocked: [UserID(9)])
        #expect(questions == [.query(query, chat: chat)])
        rig.answer(row(unread: 0, showsNewest: false))
        let shown = try ConversationHead(decoding: try response(on: client).body)
        #expect(shown.unread == 0 && shown.preview == .nothing && shown.active?.milliseconds == 6)
    }
}
