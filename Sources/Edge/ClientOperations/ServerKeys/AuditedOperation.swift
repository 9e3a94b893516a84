import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// Runs another operation, and notes its end for the audit log unless it has changed nothing.
struct AuditedOperation: RunningOperation {
    private var operation: any RunningOperation
    /// Without its result.
    private let entry: AuditEntry

    init(_ operation: any RunningOperation, _ entry: AuditEntry) {
        self.operation = operation
        self.entry = entry
    }

    mutating func start() -> Step { noting(operation.start()) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        noting(operation.next(answer) ?? .end(.refused(ErrorReport(answer))))
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        operation.next(result).map(noting)
    }
    mutating func next(_ secret: InviteSecret) -> Step? { operation.next(secret).map(noting) }
    mutating func next(_ token: RefreshToken) -> Step? { operation.next(token).map(noting) }

    private func noting(_ step: Step) -> Step {
        guard case .end(let result) = step, let outcome = outcome(of: result) else { return step }
        var noted = AuditEntry(entry.actor, action: entry.action, result: outcome, at: entry.time)
        (noted.key, noted.user) = (entry.key, entry.user)
        return .audit(noted, end: result)
    }

    /// Nil if nothing was changed.
    private func outcome(of result: OperationResult) -> String? {
        if case .refused(let report) = result {
            guard report.isOutcomeUnknown else { return nil }
            return "unknown: " + (report.code == .timeout ? "no answer in time" : "internal error")
        }
        guard [CreateUser.endpoint.route, CreateChat.endpoint.route].contains(entry.action) else {
            return "done"
        }
        let (status, body) = result.document
        guard status == 201 else { return nil }
        let created = RequestBody.document(body).smallValue
        if let chat = created?["chat"]?.string { return "created chat \(chat)" }
        return "created user \(created?["user"]?.string ?? "")"
    }
}

extension AuditEntry {
    /// Members of a body that say what a moderator did, and are no texts of users.
    private static let notedMembers: [StaticString] = [
        "role", "silenced_until", "disabled", "post", "slow_s", "dry_run",
    ]

    /// The entry for a call, without its result. Nil for reads, messages and users' own affairs.
    init?(_ endpoint: Endpoint, _ request: OperationRequest, at time: WallTime) {
        guard !endpoint.method.equals("GET"), case .needs(let right) = endpoint.onBehalf,
            right != .write,
            request.serverKey != nil || right == .members && Self.moderates(endpoint, request)
        else { return nil }
        let path = Self.path(of: endpoint, request)
        let isCreation = endpoint.segments.count == 1
        let action = [path] + (isCreation ? [] : Self.details(of: request))
        self.init(
            request.serverKey == nil ? .moderator : .key, action: action.joined(separator: " "),
            result: "", at: time)
        key = request.serverKey?.name ?? ""
        user = request.user
    }

    /// Everybody may create a chat, follow an invite and leave.
    private static func moderates(_ endpoint: Endpoint, _ request: OperationRequest) -> Bool {
        let isRemoval = endpoint.method.equals("DELETE")
        guard endpoint.segments[0].equals("chats") else { return isRemoval }
        let isLeave =
            isRemoval && request.ids.count == 2
            && request.ids[1].decimalNumber == request.user.rawValue
        return endpoint.segments.count > 1 && !isLeave
    }

    /// The route with its ids. Other variable parts may be secrets, so they stay `{key}`.
    private static func path(of endpoint: Endpoint, _ request: OperationRequest) -> String {
        var ids = request.ids[...]
        return endpoint.route.split(separator: "/").map { part in
            guard part.hasPrefix("{"), let id = ids.popFirst(), part == "{id}",
                let number = id.decimalNumber
            else { return String(part) }
            return String(number)
        }.joined(separator: "/")
    }

    private static func details(of request: OperationRequest) -> [String] {
        let body = request.body.smallValue
        let members: [String] = notedMembers.compactMap { name in
            switch body?[name] {
            case .bool(let flag)?: return "\(name)=\(flag)"
            case .integer(let number)?: return "\(name)=\(number)"
            case .string(let word)?: return isWord(word) ? "\(name)=\(word.text ?? "")" : nil
            default: return nil
            }
        }
        do throws(ErrorReport) {
            let bans = try request.query.value(of: "ban")?.equals("true") == true
            return (bans ? ["ban=true"] : []) + members
        } catch {
            // What cannot be read bans nobody.
            return members
        }
    }

    private static func isWord(_ bytes: Bytes) -> Bool {
        bytes.count <= 16 && bytes.array.allSatisfy { (0x61...0x7A).contains($0) }
    }
}

extension RequestBody {
    /// Nil if it is not JSON, or too large to be parsed a second time.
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
