import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Lists the threads with replies that are relevant to the user, in all chats or in one.
struct ListThreads: Operation {
    static let endpoint = Endpoint("GET /v1/threads", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listThreads",
        query: ["chat?": .reference, "unread?": .flag, "cursor?": .cursor, "limit?": .limit],
        answers: [200: .threadPage])
    /// A page ends with the row that reaches about this size.
    private static let pageBytesMaximum = 256 << 10
    private var query: ThreadQuery
    /// The answer so far, while the profiles of its users are looked up.
    private var page: ThreadPage?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let given = request.query
        // This `ShownChats` is a stand-in until `next` has the user's chat list.
        query = ThreadQuery(
            ShownChats(CountedChats(user: request.user, except: [])),
            chat: try given.number("chat").map(ChatID.init(rawValue:)),
            isUnreadOnly: try given.flag("unread"),
            before: try EntryPlace(cursorIn: given, of: "a list of threads"),
            limit: UInt16(min(try Page.clamped(try given.number("limit")), ThreadPage.limitMaximum))
        )
    }

    private var user: UserID { query.shown.counted.user }

    func start() -> Step { .ask(.lookUp(.chatList(of: user))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if var page {
            page.people = answer.people
            return .end(.body(status: 200, page.encoded()))
        }
        switch answer {
        case .found(.chatList(let account)):
            let declined = zip(account.settings, account.values)
                .filter { $1.request?.isDeclined == true }.map(\.0)
            query.shown = ShownChats(account, of: user, except: declined)
            return .ask(
                query.chat.map { .query(.threads(query), chat: $0) }
                    ?? .merged(.threads(query), partitions: [account.partitions]))
        case .page(.threads(let found)): return show(found)
        default: return nil
        }
    }

    private mutating func show(_ found: FoundThreads) -> Step {
        var bytes = 0
        let shown = found.threads.prefix(Int(query.limit)).prefix { thread in
            defer {
                bytes += min(thread.first?.encodedBytesEstimate ?? 0, EntryFrame.wholeBytesMaximum)
            }
            return bytes < Self.pageBytesMaximum
        }
        // The next page continues after the last row, if rows were cut off here. Otherwise it
        // continues after the last thread that the search has looked at.
        let reached = shown.count < found.threads.count ? shown.last?.place : found.reached
        let page = ThreadPage(threads: shown.map(ThreadRow.init), cursor: reached?.cursor)
        guard !shown.isEmpty else { return .end(.body(status: 200, page.encoded())) }
        self.page = page
        // The page has the profiles of each thread's author, and of a few users who have replied.
        let people = shown.compactMap(\.first?.from) + shown.flatMap { $0.replies.users.prefix(4) }
        return .ask(.lookUp(.people(Set(people).sorted(), for: user)))
    }
}

/// The user begins or ends following a thread.
struct PutFollowing: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/chats/{id}/threads/{id}", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "putFollowing", body: .followingRequest, answers: [204: .nothing])
    private let following: Following

    init(_ request: OperationRequest) throws(ErrorReport) {
        following = Following(
            chat: try request.id(), user: request.user, thread: try request.id(1),
            isOn: try request.body(FollowingRequest.self).isFollowing)
    }

    func start() -> Step { .ask(.command(.follow(following), chat: following.chat)) }

    func next(_ answer: ClusterResponse) -> Step? {
        answer == .message(.marked) ? .end(.noContent) : nil
    }
}

extension ThreadRow {
    fileprivate init(_ found: FoundThread) {
        let place = found.place
        self.init(
            chat: place.chat, thread: place.seq, replies: found.replies, state: found.state,
            active: place.time)
        first = found.first.map { EntryFrame($0, chat: place.chat) }
    }
}
