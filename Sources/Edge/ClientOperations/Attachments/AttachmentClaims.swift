import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MessageWire

/// The first steps of an operation that puts attachments somewhere: each is held for the place,
/// and `HoldingOperation` does the rest. Other ids are the app's own, and pass.
struct AttachmentClaims: Sendable {
    private let user: UserID
    private let place: AttachmentPlace
    private var left: [AttachmentAccess]
    /// Whether only the user's own uploads will do, as for every picture.
    fileprivate var needsOwner = false
    /// The attachment for which `next` has refused the call.
    private(set) var unseen: AttachmentID?

    init(_ ids: [String], for place: AttachmentPlace, by reader: ChatReader) {
        user = reader.user
        self.place = place
        left = ids.compactMap(AttachmentID.init(text:)).map {
            AttachmentAccess(to: $0, for: reader)
        }
    }

    /// A picture, if there is one.
    init(_ id: String?, for place: AttachmentPlace, by user: UserID) {
        self.init(id.map { [$0] } ?? [], for: place, by: ChatReader(user: user))
    }

    var isDone: Bool { left.isEmpty }

    /// Nil when all are held.
    func start() -> Step? { left.first.map { .ask($0.firstQuestion) } }

    /// Nil when all are held.
    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .message(.marked):
            left.removeFirst()
            return start()
        case .message(.refused(.attachmentMissing)): return refuse()
        default: break
        }
        switch left[0].next(answer) {
        case .ask(let question): return .ask(question)
        case .granted(let upload):
            // A picture is public, which only the owner may decide.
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
            ? .invalidField("avatar", "\(id.text) is no complete upload of this user")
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
        // Neither a retention nor the deletion of a message ends the files of a commit.
        claims.needsOwner = post.isHandshake
    }

    func start() -> Step { claims.start() ?? .postHeld(post, []) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        let step = claims.next(answer) ?? start()
        guard let unseen = claims.unseen else { return step }
        // A repeat gets its first answer, also after its file has expired or was deleted.
        post.extras = post.extras ?? MessageExtras()
        post.extras?.unseenAttachment = unseen
        return .postHeld(post, [])
    }
}
