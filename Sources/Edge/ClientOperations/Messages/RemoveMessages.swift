import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Removes one user's messages and reactions from a chat. One call covers a limited range of
/// entries, and its answer says where the next call continues.
///
/// Each removal is an ordinary `post` command, as if a client had sent it. So clients, webhooks and
/// purges need no special case. The posts are sent one after the other, so a call loads the message
/// group no more than one busy sender.
struct RemoveMessages: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/chats/{id}/messages", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "removeMessages", query: ["from": .reference, "before?": .number],
        answers: [200: .object("RemovalAnswer", ["removed": .number, "before?": .number])])
    /// A call stops after this time. Otherwise a slow message group would make clients time out,
    /// and retry the call while it still runs.
    private static let durationMaximum = Duration.seconds(3)

    private let wanted: WantedRemovals
    private let now: WallTime
    private let keyName: String?
    private let isFromKey: Bool
    private let reader: ChatReader
    /// The random bits of the client ids that this call gives its posts. Each post increments them.
    private var random: (high: UInt64, low: UInt64) = (0, 0)
    /// The deletions and removals of reactions that remain to be posted.
    private var left: ArraySlice<Amendment> = []
    /// The first entry that this call has added.
    private var first: Posted?
    private var answer = RemovalAnswer(removed: 0, before: nil)

    init(_ request: OperationRequest) throws(ErrorReport) {
        guard let author = try request.query.value(of: "from")?.decimalNumber else {
            throw .invalidField("from", "must be the id of a user")
        }
        wanted = WantedRemovals(
            chat: try request.id(), moderator: request.user, author: UserID(author),
            before: try request.query.sequence("before"))
        (now, keyName, isFromKey) = (request.time, request.serverKey?.name, request.isFromKey)
        reader = ChatReader(user: request.user, isKey: request.moderatesAsKey)
    }

    func start() -> Step { .makeSecret }

    /// Takes the random bits that `.makeSecret` has asked for, and asks the chat what to remove.
    /// Their type is named after invites, which use them too.
    mutating func next(_ secret: InviteSecret) -> Step? {
        random = (secret.high, secret.low)
        return reader.ask(.removals(wanted), about: wanted.chat)
    }

    mutating func next(_ response: ClusterResponse) -> Step? {
        switch response {
        case .page(.removals(let found)):
            (left, answer.before) = (found.amendments[...], found.reached)
        case .page: return nil
        case .message(.posted(let posted)): if !posted.isDuplicate { count(posted) }
        // The message with this reaction has expired, or was deleted in the meantime.
        case .message(.refused(.targetMissing)): break
        default: return end(.refused(ErrorReport(response)))
        }
        guard let amendment = left.popFirst() else {
            return end(.body(status: 200, answer.encoded()))
        }
        return .ask(.command(.post(post(amendment)), chat: wanted.chat))
    }

    private mutating func count(_ posted: Posted) {
        answer.removed += 1
        let start = first ?? posted
        first = start
        guard !left.isEmpty, posted.time > start.time.advanced(by: Self.durationMaximum)
        else { return }
        // Stop early. The next call reads the same range again, and skips what is removed by then.
        (left, answer.before) = ([], min(wanted.before ?? start.seq, start.seq))
    }

    private mutating func post(_ amendment: Amendment) -> Post {
        random.low &+= 1
        var post = Post(
            chat: wanted.chat, sender: wanted.moderator,
            clientID: ClientMessageID(time: now, random: random), body: MessageBody(text: Bytes()))
        var extras = MessageExtras(amendment: amendment)
        if amendment.action != .delete { extras.reactor = wanted.author }
        if reader.isKey { extras.key = keyName }
        post.extras = extras
        return post
    }

    /// Ends the call. The audit log records the removals even if a later one has failed.
    private func end(_ result: OperationResult) -> Step {
        var outcome = "removed \(answer.removed)"
        if case .refused(let report) = result, report.isOutcomeUnknown {
            outcome = "unknown: " + outcome + " or more"
        } else if answer.removed == 0 {
            return .end(result)
        }
        guard isFromKey || wanted.author != wanted.moderator else { return .end(result) }
        let action = "delete messages of \(wanted.author) in \(wanted.chat)"
        return .audit(AuditedAct(action, as: wanted.moderator, result: outcome), end: result)
    }
}
