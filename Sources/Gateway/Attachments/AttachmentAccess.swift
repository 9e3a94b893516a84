import Base
import ChatWire
import Messages

/// Finds out whether a user may see an attachment: as its owner, as a picture, or in a message.
struct AttachmentAccess: Sendable {
    enum Progress {
        case ask(ClusterRequest)
        case granted(Upload)
        /// Also if it does not exist, or is not complete. Users cannot tell these apart.
        case denied
        case failed
    }

    let id: AttachmentID
    private let user: UserID
    private var upload: Upload?
    /// Those with a claim that were not asked yet.
    private var chats: [ChatID] = []

    init(to id: AttachmentID, for user: UserID) {
        self.id = id
        self.user = user
    }

    var firstQuestion: ClusterRequest { .query(.attachment(.describe(id)), chat: id.route) }

    mutating func next(_ answer: ClusterResponse) -> Progress {
        switch answer {
        case .page(.attachment(.description(let found, let isComplete, let places))):
            guard isComplete else { return .denied }
            if found.owner == user || places.contains(where: \.isPicture) { return .granted(found) }
            (upload, chats) = (found, places.compactMap(\.chat))
        case .page(.attachment(.readable)): return upload.map { .granted($0) } ?? .failed
        // The second is the answer of a program of format 1.
        case .page(.refused(.attachmentMissing)), .page(.refused(.undecodable)): break
        default: return .failed
        }
        guard let chat = chats.popLast() else { return .denied }
        return .ask(.query(.attachment(.isReadable(id, in: chat, by: user)), chat: chat))
    }
}

/// The first steps of an operation that puts attachments somewhere: each is claimed for the place.
/// Other ids are the app's own, and pass.
struct AttachmentClaims: Sendable {
    private let user: UserID
    private let place: AttachmentPlace
    private var left: [AttachmentAccess]

    init(_ ids: [String], for place: AttachmentPlace, by user: UserID) {
        self.user = user
        self.place = place
        left = ids.compactMap(AttachmentID.init(text:)).map { AttachmentAccess(to: $0, for: user) }
    }

    /// A picture, if there is one.
    init(_ id: String?, for place: AttachmentPlace, by user: UserID) {
        self.init(id.map { [$0] } ?? [], for: place, by: user)
    }

    var isDone: Bool { left.isEmpty }

    /// Nil when all are claimed.
    func start() -> Step? { left.first.map { .ask($0.firstQuestion) } }

    /// Nil when all are claimed.
    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .message(.marked):
            left.removeFirst()
            return start()
        case .message(.refused(.attachmentMissing)): return refusal
        default: break
        }
        switch left[0].next(answer) {
        case .ask(let question): return .ask(question)
        case .granted(let upload):
            // A picture is public, which only the owner may decide.
            guard !place.isPicture || upload.owner == user else { return refusal }
            let claim = AttachmentClaim(left[0].id, for: place)
            return .ask(.command(.attachment(.claim(claim)), chat: claim.attachment.route))
        case .denied: return refusal
        case .failed: return .end(.refused(ErrorReport(answer)))
        }
    }

    private var refusal: Step {
        let (field, whose) =
            place.isPicture ? ("avatar", "of this user") : ("attachments", "that this user can see")
        return .end(
            .refused(.invalidField(field, "\(left[0].id.text) is no complete upload \(whose)")))
    }
}

/// A message with attachments.
struct PostWithAttachments: RunningOperation {
    let post: Post
    var claims: AttachmentClaims

    func start() -> Step { claims.start() ?? .postClaimed(post) }
    mutating func next(_ answer: ClusterResponse) -> Step? { claims.next(answer) ?? start() }
}
