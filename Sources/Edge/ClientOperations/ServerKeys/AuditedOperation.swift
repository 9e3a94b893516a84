import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// Wraps an operation, and adds its outcome to the audit log. Nothing is recorded if the call was
/// refused, or if the user or chat that it should create existed already.
///
/// An `AuditedAct` has no actor: the gateway adds that, so no operation can name the wrong one.
///
/// The log keeps 10,000 entries of moderators, so ordinary use must not fill it (`isOwnAffair`). A
/// call that finds nothing to change is still recorded, because an earlier attempt may have made
/// the change without leaving an entry.
struct AuditedOperation: RunningOperation {
    private var operation: any RunningOperation
    private let action: String
    private let user: UserID
    private let isFromKey: Bool
    /// Whether the membership groups' replies say if a command has changed something.
    private let knowsChanges: Bool

    /// Nil if the endpoint is not audited for this caller.
    init?(
        _ operation: any RunningOperation, of type: any Operation.Type, _ request: OperationRequest
    ) {
        let endpoint = type.endpoint
        switch endpoint.audit {
        case .never: return nil
        case .forKeys: guard request.isFromKey else { return nil }
        case .always: break
        }
        // A path of one segment, such as `POST /v1/chats`, creates something.
        let isCreation = endpoint.segments.count == 1
        let details = isCreation ? [] : Self.details(of: type, request)
        action = ([Self.path(of: endpoint, request)] + details).joined(separator: " ")
        knowsChanges = request.format.has(.reportedChanges)
        (self.operation, user, isFromKey) = (operation, request.user, request.isFromKey)
    }

    mutating func start() -> Step { recording(operation.start()) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        // A statement of its own, or `recording` would read the operation from before this answer.
        let step: Step = operation.next(answer) ?? .end(.refused(ErrorReport(answer)))
        return recording(step)
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        operation.next(result).map(recording)
    }
    mutating func next(_ secret: InviteSecret) -> Step? { operation.next(secret).map(recording) }
    mutating func next(_ token: RefreshToken) -> Step? { operation.next(token).map(recording) }

    /// Turns the operation's last step into one that also writes the audit log. A user's call that
    /// only affects the user (`isOwnAffair`), such as leaving a chat, is not recorded.
    private func recording(_ step: Step) -> Step {
        guard case .end(let result) = step, isFromKey || !operation.isOwnAffair,
            let outcome = outcome(of: result)
        else { return step }
        return .audit(AuditedAct(action, as: user, result: outcome), end: result)
    }

    /// The result for the audit log; nil if the call needs no record.
    private func outcome(of result: OperationResult) -> String? {
        if case .refused(let report) = result { return AuditedAct.unknownResult(after: report) }
        if knowsChanges, operation.hasChangedNothing { return "unchanged" }
        guard [CreateUser.endpoint.route, CreateChat.endpoint.route].contains(action) else {
            return "done"
        }
        let (status, body) = result.document
        guard status == 201 else { return nil }
        let created = RequestBody.document(body).smallValue
        if let chat = created?["chat"]?.string { return "created chat \(chat)" }
        return "created user \(created?["user"]?.string ?? "")"
    }
}

extension AuditedOperation {
    /// The fields of a body that the audit log records. They say what a moderator did, and contain
    /// no text that a user wrote.
    private static let recordedMembers: [StaticString] = [
        "role", "silenced_until", "disabled", "post", "slow_s", "frozen", "dry_run",
    ]

    /// The route, with the request's number in place of each `{id}`. Other parameters, such as
    /// `{key}`, are not filled in, because their values may be secrets.
    private static func path(of endpoint: Endpoint, _ request: OperationRequest) -> String {
        var ids = request.ids[...]
        return endpoint.route.split(separator: "/").map { part in
            guard part.hasPrefix("{"), let id = ids.popFirst(), part == "{id}",
                let number = id.decimalNumber
            else { return String(part) }
            return String(number)
        }.joined(separator: "/")
    }

    /// The recorded fields as `name=value`. It leaves out what the call ignores, such as `role` in
    /// the body of a `PATCH`.
    private static func details(of type: any Operation.Type, _ request: OperationRequest)
        -> [String]
    {
        let body = request.body.smallValue
        let ignored = body.map { type.contract.unreadFields(in: $0).names } ?? []
        let members: [String] = recordedMembers.filter { !ignored.contains("\($0)") }.compactMap {
            name in
            switch body?[name] {
            case .bool(let flag)?: return "\(name)=\(flag)"
            case .integer(let number)?: return "\(name)=\(number)"
            case .string(let word)?: return isWord(word) ? "\(name)=\(word.text ?? "")" : nil
            default: return nil
            }
        }
        guard type is RemoveMember.Type else { return members }
        do throws(ErrorReport) {
            let bans = try request.query.flag("ban")
            return (bans ? ["ban=true"] : []) + members
        } catch {
            // With an invalid `ban` the call bans nobody.
            return members
        }
    }

    /// Whether the text is up to 16 lower-case letters, and so is safe to log.
    private static func isWord(_ bytes: Bytes) -> Bool {
        bytes.count <= 16 && bytes.array.allSatisfy { (0x61...0x7A).contains($0) }
    }
}

extension RequestBody {
    /// The parsed body. Nil if it is not JSON, or too large to be parsed a second time.
    fileprivate var smallValue: JSONValue? {
        switch self {
        case .value(let value): return value
        case .document(let bytes):
            guard !bytes.isEmpty, bytes.count <= 16 << 10 else { return nil }
            do throws(JSONFailure) {
                return try JSONValue.parse(bytes)
            } catch {
                return nil
            }
        }
    }
}
