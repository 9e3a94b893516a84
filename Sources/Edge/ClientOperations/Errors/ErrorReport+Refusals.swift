public import Base
import ChatTypes
public import ChatWire
public import ClusterRequests
import MembershipWire
public import MessageWire

// Errors of the client protocol for refusals of the state machines and for failures.
extension ErrorReport {
    /// The error for a message group's refusal. Its epochs and commits are those of MLS, in sealed
    /// chats.
    ///
    /// - Parameter limits: the cluster's present limits. Only the refusal of a long text needs
    ///   them.
    public init(_ refusal: MessageRefusal, under limits: MachineLimits = MachineLimits()) {
        switch refusal {
        case .notFound: self.init(.notFound, "chat not found")
        case .silenced(let end): self.init(.notAllowed, "the user is silenced until \(end)")
        case .adminsOnly: self.init(.notAllowed, "only admins may post in this group")
        case .frozen: self.init(.notAllowed, "the chat is frozen")
        case .tooSoon(let wait):
            let limit = ReachedLimit(of: .chat, 1, "message of a member in slow_s seconds")
            self.init(
                .rateLimited, "\(limit); the next one may follow in \(wait) ms",
                afterMilliseconds: Int(wait))
        case .notAllowed: self.init(.notAllowed, "permission denied")
        case .clientIDEarly(let time):
            self.init(.clientIDEarly, "client_id: its time is more than 60 seconds ahead")
            self.time = time
        case .clientIDExpired(let time):
            self.init(.clientIDExpired, "client_id: its time is more than 7 days ago")
            self.time = time
        case .clientIDConflict:
            self.init(
                .clientIDConflict, "the client_id or Idempotency-Key was used for another message")
        case .tooLong:
            let limit = ReachedLimit(
                of: .cluster, limits.textScalarsMaximum, "Unicode scalars in a text",
                setting: "chats.textScalarsMaximum")
            self.init(.tooLong, "text: \(limit)")
            field = "text"
        case .invalidField(let name): self = .invalidField(name, Self.messageRule(of: name))
        // The chat has moved to another message group, and this node does not know which yet.
        case .notHere: self.init(GatewayFailure.notReady)
        case .unreadable:
            self.init(GatewayFailure.notReady)
            message = "a stored message or file cannot be read at the moment"
        case .previousMissing:
            self.init(.outOfOrder, "the message that this one follows is not in the chat yet")
        case .targetMissing: self = .invalidField("seq", "must be a message that is not deleted")
        case .tooManyReactions:
            let limit = ReachedLimit(of: .caller, Amendment.reactionsMaximum, "emojis on a message")
            self.init(.limitReached, "emoji: \(limit)")
        case .tooManyPins:
            self.init(.limitReached, "\(ReachedLimit(of: .chat, Amendment.pinsMaximum, "pins"))")
        case .tooManyReplies:
            let limit = ReachedLimit(of: .chat, Replies.countMaximum, "replies in one thread")
            self.init(.limitReached, "thread: \(limit)")
            field = "thread"
        case .wrongEpoch(let count):
            self.init(.versionConflict, "epoch: the chat has \(count) commits; read them first")
            (field, version) = ("epoch", count)
        case .notInEpoch(let count):
            self.init(
                .versionConflict,
                "in_epoch: the chat has \(count) commits; read them, and encrypt again")
            (field, version) = ("in_epoch", count)
        case .attachmentUnseen(let id):
            self = .invalidField(
                "attachments", "\(id.text) is not a complete upload that this user may attach here")
        case .attachmentMissing: self.init(.notFound, "attachment not found")
        // `ExplainedOperation` replaces this with an error that names the quota.
        case .quotaExceeded: self.init(.limitReached, "size: the caller's quota is used up")
        case .tooManyClaims:
            // The upload itself uses one of the attachment's references (claims).
            let limit = ReachedLimit(
                of: .attachment, AttachmentClaim.countMaximum - 1, "chats and pictures that use it")
            self.init(.limitReached, "\(limit); upload it again")
        case .chunkTooLong: self = .invalidField("body", "ends after the size of the attachment")
        case .chunkTooShort: self = .invalidField("body", "must have 64 KiB, or end the attachment")
        case .outOfOrder, .undecodable:
            self = .unexpectedAnswer
        }
    }

    /// The rule that an invalid field has broken, as words to put after the field's name.
    private static func messageRule(of field: String) -> String {
        switch field {
        case "client_id": "must be a UUID of version 7"
        case "reply_to": "must be the seq of an entry that the sender can read"
        case "q":
            "must have 1 to \(Search.wordsMaximum) words and \(Search.bytesMaximum) bytes at most"
        case "time": "must lie between that of the chat's newest entry and now"
        case "from": "must be a member of the chat"
        case "kind": "must not be an edit or a deletion"
        case "thread":
            "must be the seq of a message that the caller can read, and neither a reply in a thread"
                + " nor a commit or a proposal; a deleted or expired message begins no thread"
        case "text": "cannot go into a sealed chat, which takes only the field sealed"
        case "sealed": "needs a group that was created with sealed: true"
        case "epoch":
            "makes an MLS commit, which cannot be an edit or have thread, reply_to or mentions,"
                + " and can have attachments only with welcomes or group_info"
        case "proposal": "cannot be an edit or have thread, reply_to, mentions or attachments"
        case "welcomes": "must be for members of the chat; add them first"
        case "seq": "must not be a commit or a proposal"
        case "on": "changes nothing"
        default: FieldRules.unknown
        }
    }

    static func quota(bytes: UInt64) -> ErrorReport {
        let limit = ReachedLimit(
            of: .caller, Int(clamping: bytes), "bytes of all attachments",
            setting: "gateway.attachmentQuotaBytes")
        return ErrorReport(.limitReached, "size: \(limit)")
    }

    /// - Parameter command: nil for the refusal of a query.
    init(_ refusal: MembershipRefusal, of command: RefusedCommand? = nil) {
        switch refusal {
        case .nameTaken: self.init(.nameTaken, "name: already in use")
        case .invalidField(let name):
            self = .invalidField(name, command?.rule(of: name) ?? FieldRules.rule(of: name))
        case .notFound: self.init(.notFound, "user or chat not found")
        case .notAllowed:
            let rule = command?.permission.map { ": \($0)" } ?? ""
            self.init(.notAllowed, "permission denied" + rule)
        case .alreadyMember: self.init(.alreadyMember, "the user is already a member")
        case .notMember: self.init(.notMember, "the user is not a member")
        case .banned: self.init(.notAllowed, "the user is banned from this group")
        case .silenced: self.init(.notAllowed, "the user is silenced in this group")
        case .frozen: self.init(.notAllowed, "the chat is frozen")
        case .limitReached:
            let limits = command?.reachedLimits(knowing: nil) ?? [RefusedCommand.sizeLimit]
            self.init(.limitReached, limits.message)
        case .tooManyRequests(let user, let bound):
            self.init(.limitReached, "\(ReachedLimit(of: .user(user), bound.maximum, bound.unit))")
        case .disabled: self.init(.notAllowed, "the account is disabled")
        case .wrongPassword:
            self.init(.wrongCredentials, "the password was changed in the meantime")
        case .tokenRevoked:
            self.init(.unauthenticated, "the refresh token is not valid: log in")
        case .alreadyFriends: self.init(.alreadyFriends, "you are friends already")
        case .keyConflict:
            self.init(.clientIDConflict, "this Idempotency-Key was used for another request")
        case .versionConflict(let version):
            self.init(.versionConflict, "another version is stored")
            self.version = version
        case .access(let refusal): self.init(refusal)
        case .tooLarge: self.init(.tooLarge, RefusedCommand.valueLimit.description)
        case .undecodable:
            self = .unexpectedAnswer
        }
    }

    /// The error for an answer that an operation does not expect.
    public init(_ answer: ClusterResponse) {
        switch answer {
        case .failed(let failure): self.init(failure)
        case .membership(.refused(let refusal)), .found(.refused(let refusal)): self.init(refusal)
        case .message(.refused(let refusal)), .page(.refused(let refusal)): self.init(refusal)
        case .membership, .found, .message, .page, .list, .treeIndex: self = .unexpectedAnswer
        }
    }

    /// The error for a message that has failed after `wait`. If the leader was overloaded, the
    /// client is told to pause for as long again, up to 5 s. An earlier retry would meet the same
    /// queue, and refusing it would cost the leader more time.
    public init(_ answer: ClusterResponse, afterWaitOf wait: Duration) {
        self.init(answer)
        guard case .failed(.overloaded) = answer, let usual = afterMilliseconds else { return }
        let pause: Duration = min(wait, .seconds(5))
        afterMilliseconds = max(usual, Int(pause.nanoseconds / 1_000_000))
    }

    public init(_ failure: GatewayFailure) {
        switch failure {
        case .noQuorum:
            self.init(
                .noQuorum, "no majority of the replicas is available", afterMilliseconds: 500)
        case .timeout:
            self.init(
                .timeout, "no answer in time, the outcome is unknown", afterMilliseconds: 500)
        case .undecodable:
            self.init(
                .internal, "the answer of another node cannot be decoded, the outcome is unknown",
                afterMilliseconds: 1_000)
        case .overloaded:
            self.init(.overloaded, "the server is overloaded", afterMilliseconds: 1_000)
        case .diskFull:
            // Report it as `overloaded`: a client can only wait and retry in both cases.
            self.init(.overloaded, "the server's disk is full", afterMilliseconds: 5_000)
        case .notReady:
            self.init(.notReady, "the server is starting", afterMilliseconds: 500)
        case .groupEnded:
            self.init(.notReady, "a replica group was just split", afterMilliseconds: 50)
        }
    }

    /// A group's answer does not fit the request. That is a bug in the server, but it fails only
    /// this request and does not stop the node.
    public static var unexpectedAnswer: ErrorReport {
        ErrorReport(.internal, "internal error", afterMilliseconds: 1_000)
    }

    /// Whether the request may have taken effect in spite of this error.
    public var isOutcomeUnknown: Bool { code == .timeout || code == .internal }

    public static func unknownOperation(_ name: String) -> ErrorReport {
        ErrorReport(.unknownOperation, "unknown operation: \(name)")
    }
}
