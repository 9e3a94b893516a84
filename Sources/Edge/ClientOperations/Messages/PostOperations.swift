public import Base
import ChatSchema
import ChatTypes
public import ChatWire
import ClusterRequests
import MembershipWire
public import MessageWire

extension OperationTable {
    static let postOperations: [any Operation.Type] = [
        PostMessage.self, RemoveMessages.self, PostSignal.self,
    ]
}

/// Repeated HTTP requests do not come here: `HTTPSession.Call` keeps what they need.
struct PostMessage: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/messages", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "postMessage",
        headers: [
            "Idempotency-Key?": .idempotencyKey.noting(
                "In place of `client_id`. Without either, a repeat adds a second message.")
        ],
        body: .messageDraft, answers: [200: .sendReceipt, 201: .sendReceipt],
        errors: [
            .clientIDConflict, .clientIDEarly, .clientIDExpired, .outOfOrder, .tooLong,
            .versionConflict,
        ])
    private var post: Post
    private let isKey: Bool
    private var withoutID: PostWithoutID?

    init(_ request: OperationRequest) throws(ErrorReport) {
        isKey = request.isFromKey
        let body = try request.body(KeyDraft.self)
        post = Post(body.draft, to: try request.id(), by: request.user)
        let moderates = post.isRemoval && request.moderatesAsKey
        if moderates || request.managesChats(with: .write) {
            post.extras = post.extras ?? MessageExtras()
            post.extras?.key = request.serverKey?.name
            post.extras?.keyReadsAllChats = request.managesChats(with: .read)
        }
        if !body.hasID { withoutID = PostWithoutID(post, request) }
    }

    func start() -> Step { withoutID?.start() ?? (isKey ? .postByKey(post) : .post(post)) }
    func next(_ secret: InviteSecret) -> Step? { withoutID?.next(secret) }
}

/// A message or an edit with mentions. They do not count for those who have blocked the sender.
struct PostWithMentions: RunningOperation {
    private var post: Post
    /// The steps after the look-up.
    private var rest: PostWithAttachments?

    init(_ post: Post) { self.post = post }

    /// It needs only the groups of the mentioned users, unless it mentions all members.
    func start() -> Step {
        guard !post.body.mentionsAll else {
            return .ask(.lookUp(.privacy(.blockers(of: post.sender, in: post.chat))))
        }
        let pairs = Set(post.body.mentions).sorted().map { UserBlock(by: $0, user: post.sender) }
        return .ask(.lookUp(.blocks(among: pairs)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard rest == nil else { return rest?.next(answer) }
        // Messages do not depend on membership groups: after a failure all mentions count.
        var blockers: [UserID] = []
        if case .found(.users(let users)) = answer { blockers = users }
        if case .found(.blocks(let blocks)) = answer { blockers = blocks.map(\.by) }
        if !blockers.isEmpty {
            post.extras = post.extras ?? MessageExtras()
            post.extras?.blockers = blockers
        }
        rest = PostWithAttachments(post)
        return rest?.start()
    }
}

extension Post {
    /// The look-ups that must come before the command; nil if there are none. Their first step is
    /// a question, and their last one is `postHeld` or a refusal.
    @inlinable @inline(__always)
    public func preparation() -> (any RunningOperation)? {
        body.hasMentions || !body.attachments.isEmpty || extras != nil ? lookUps() : nil
    }

    @usableFromInline func lookUps() -> (any RunningOperation)? {
        guard body.hasMentions || !body.attachments.isEmpty else { return PostWordedReaction(self) }
        if body.hasMentions { return PostWithMentions(self) }
        let prepared = PostWithAttachments(self)
        return prepared.claims.isDone ? nil : prepared
    }
}

extension Post {
    @inlinable public init(_ draft: MessageDraft, to chat: ChatID, by user: UserID) {
        var body = MessageBody(
            text: draft.text, replyTo: draft.replyTo, mentions: draft.mentions,
            attachments: draft.attachments)
        body.mentionsAll = draft.mentionsAll
        self.init(
            chat: chat, sender: user, clientID: draft.clientID, body: body, seen: draft.seen)
        follows = draft.follows
        extras = draft.extras
    }
}
