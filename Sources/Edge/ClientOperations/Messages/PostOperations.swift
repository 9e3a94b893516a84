public import Base
import ChatSchema
import ChatTypes
public import ChatWire
import ClusterRequests
import MembershipWire
public import MessageWire

/// The HTTP calls that send something to a chat, and the look-ups that some messages need first.
extension OperationTable {
    static let postOperations: [any Operation.Type] = [
        PostMessage.self, RemoveMessages.self, PostSignal.self,
    ]
}

/// Sends a message, an edit, a deletion, a reaction or a pin. A user's HTTP request skips this
/// operation for speed, and goes straight to the gateway: see `HTTPSession.Call`.
struct PostMessage: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/messages", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "postMessage",
        headers: [
            "Idempotency-Key?": .idempotencyKey.noting(
                "In place of `client_id`. Without either, a retry adds a second message.")
        ],
        body: .messageDraft, answers: [200: .sendReceipt, 201: .sendReceipt],
        errors: [
            .clientIDConflict, .clientIDEarly, .clientIDExpired, .outOfOrder, .tooLong,
            .versionConflict,
        ])
    private var post: Post
    private let isKey: Bool
    /// Set if the request has no `client_id`. It makes one, from random bits or from the
    /// `Idempotency-Key`.
    private var withoutID: PostWithoutID?

    init(_ request: OperationRequest) throws(ErrorReport) {
        isKey = request.isFromKey
        let body = try request.body(KeyDraft.self)
        post = Post(body.draft, to: try request.id(), by: request.user)
        // A server key with the necessary rights need not be a member. Its name in `extras` tells
        // the chat so.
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

/// Prepares a message or an edit with mentions. It looks up who has blocked the sender, because a
/// mention must not count for those users.
struct PostWithMentions: RunningOperation {
    private var post: Post
    /// The steps after the look-up.
    private var rest: PostWithAttachments?

    init(_ post: Post) { self.post = post }

    /// Asks only about the mentioned users, unless the post mentions all members.
    func start() -> Step {
        guard !post.body.mentionsAll else {
            return .ask(.lookUp(.privacy(.blockers(of: post.sender, in: post.chat))))
        }
        let pairs = Set(post.body.mentions).sorted().map { UserBlock(by: $0, user: post.sender) }
        return .ask(.lookUp(.blocks(among: pairs)))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard rest == nil else { return rest?.next(answer) }
        // A message must not fail because a membership group does. Without an answer, all mentions
        // count.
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
    /// The operation that must run before this post is proposed; nil if it needs none. Its first
    /// step is always a query, and its last one is a refusal or `postHeld`, which sends the post.
    @inlinable @inline(__always)
    public func preparation() -> (any RunningOperation)? {
        body.hasMentions || !body.attachments.isEmpty || extras != nil ? lookUps() : nil
    }

    @usableFromInline func lookUps() -> (any RunningOperation)? {
        // Without mentions and attachments, only a reaction that is blank or has several words
        // needs a look-up. It could serve as a message, so it is refused where only admins may
        // post.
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
