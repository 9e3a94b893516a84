import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MessageWire

/// The first steps of an operation that puts attachments into a message or a picture.
///
/// For each attachment it checks that the user may use it, and takes a hold, which keeps the file
/// from being deleted while the call runs. If the call succeeds, `HoldingOperation` turns the holds
/// into permanent references, called claims. An id that is not in Rookery's format names a file
/// that the app stores itself, and is not checked.
struct AttachmentClaims: Sendable {
    private let user: UserID
    /// What will use the attachments: a chat's messages, or a picture.
    private let place: AttachmentPlace
    /// The access checks of the attachments that are not held yet.
    private var left: [AttachmentAccess]
    /// Whether the attachments must be the user's own uploads. Pictures must always be.
    fileprivate var needsOwner = false
    /// The attachment that the user may not use, and for which `next` has refused the call.
    private(set) var unseen: AttachmentID?

    init(_ ids: [String], for place: AttachmentPlace, by reader: ChatReader) {
        user = reader.user
        self.place = place
        left = ids.compactMap(AttachmentID.init(text:)).map {
            AttachmentAccess(to: $0, for: reader)
        }
    }

    /// For a user's or a group's picture. A nil `id` needs no steps.
    init(_ id: String?, for place: AttachmentPlace, by user: UserID) {
        self.init(id.map { [$0] } ?? [], for: place, by: ChatReader(user: user))
    }

    var isDone: Bool { left.isEmpty }

    /// The next step; nil when all attachments are held.
    func start() -> Step? { left.first.map { .ask($0.firstQuestion) } }

    /// The next step; nil when all attachments are held.
    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        // The hold is taken.
        case .message(.marked):
            left.removeFirst()
            return start()
        case .message(.refused(.attachmentMissing)): return refuse()
        default: break
        }
        switch left[0].next(answer) {
        case .ask(let question): return .ask(question)
        case .granted(let upload):
            // Everybody can see a picture, so only a file's owner may make it one.
            if place.isPicture || needsOwner, upload.owner != user { return refuse() }
            return .hold(AttachmentClaim(left[0].id, for: place))
        case .denied: return refuse()
        case .failed: return .end(.refused(ErrorReport(answer)))
        }
    }

    private mutating func refuse() -> Step {
        let id = left[0].id
        unseen = id
        let report: ErrorReport =
            place.isPicture
            ? .invalidField("avatar", "\(id.text) is not a complete upload of this user")
            : ErrorReport(MessageRefusal.attachmentUnseen(id))
        return .end(.refused(report))
    }
}

/// A message or an edit with attachments.
struct PostWithAttachments: RunningOperation {
    private var post: Post
    private(set) var claims: AttachmentClaims

    init(_ post: Post) {
        self.post = post
        let sender = ChatReader(user: post.sender, isKey: post.extras?.keyReadsAllChats == true)
        claims = AttachmentClaims(post.body.attachments, for: .messages(of: post.chat), by: sender)
        // An MLS commit is never deleted and never expires. It must not keep another user's file in
        // use for ever, so its files must be the sender's own.
        claims.needsOwner = post.isHandshake
    }

    /// `.postHeld` sends the message. `HoldingOperation` fills in its list of holds.
    func start() -> Step { claims.start() ?? .postHeld(post, []) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        let step = claims.next(answer) ?? start()
        guard let unseen = claims.unseen else { return step }
        // Do not refuse here. This may be the retry of a stored message whose file has since
        // expired or was deleted. The chat answers a retry as before, and refuses a new message.
        post.extras = post.extras ?? MessageExtras()
        post.extras?.unseenAttachment = unseen
        return .postHeld(post, [])
    }
}
