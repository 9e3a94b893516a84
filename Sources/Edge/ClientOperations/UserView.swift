public import Base
import ChatTypes
import ChatWire
public import ClusterRequests
import MessageWire

/// Runs one reading call of the client API for an operator, as a user would get it.
///
/// It needs no token and no device, so it changes nothing and works for a disabled user. It allows
/// the calls that a server key with the right `read` may make on behalf of the user.
public struct UserView: Sendable {
    public enum Progress: Sendable {
        /// Send this request, and pass its response to `next`.
        case ask(ClusterRequest)
        /// A JSON document, or bytes of a file. The bytes are empty at or beyond the file's end.
        case found(Bytes)
        /// It does not exist, or the user may not see it.
        case missing
        case refused(status: Int, code: String, message: String)
    }

    private let user: UserID
    private let target: Bytes
    private let offsetBytes: Int
    private var operation: (any RunningOperation)?

    /// - Parameter target: the path and the query of a `GET`.
    /// - Parameter offsetBytes: where in a file the answer begins. An answer has at most one
    ///   attachment part.
    public init(of user: UserID, target: Bytes, offsetBytes: Int) {
        (self.user, self.target, self.offsetBytes) = (user, target, offsetBytes)
    }

    public mutating func start(
        at time: WallTime, in format: ClusterFormat, among calls: OperationTable = .standard
    ) -> Progress {
        guard let found = calls.find(method: "GET", target: target),
            case .needs(.read) = found.type.endpoint.onBehalf
        else { return Self.refusal(.invalidField("target", "must be a call that only reads")) }
        var request = OperationRequest(ids: found.ids, query: found.query, body: .document(Bytes()))
        (request.time, request.format) = (time, format)
        request.identity = Identity(user: user, device: Identity.nobody.device)
        do throws(ErrorReport) {
            try found.type.endpoint.requireAvailable(in: format)
            var started: any RunningOperation = try found.type.init(request)
            let step = started.start()
            operation = started
            return progress(after: step)
        } catch {
            return progress(after: .end(.refused(error)))
        }
    }

    public mutating func next(_ response: ClusterResponse) -> Progress {
        if case .page(.attachment(.bytes(let bytes))) = response { return .found(bytes) }
        if case .page(.attachment(.cold(let range))) = response { return .ask(.coldBytes(range)) }
        var answer: ClusterResponse = response
        if case .list(var list) = response {
            // For a client, the gateway writes the rows.
            var writer: RowWriter = RowWriter()
            do throws(DecodeFailure) {
                list.written = try writer.write(list)
                answer = .list(list)
            } catch {
                answer = .failed(.undecodable)
            }
        }
        let step: Step? = operation?.next(answer)
        return progress(after: step ?? .end(.refused(ErrorReport(answer))))
    }

    private mutating func progress(after step: Step) -> Progress {
        // A read may also send a command, for example to store that a chat has returned from the
        // archive. Skip it, because a view must change nothing.
        if case .tell(_, let next) = step { return progress(after: next) }
        if case .ask(let request) = step { return .ask(request) }
        operation = nil
        // Leave out the friends' presence, which is not stored data of the user.
        if case .showFriends(let list, _) = step { return .found(list.encoded()) }
        if case .download(var download) = step {
            download.rest = download.rest.dropFirst(max(0, offsetBytes))
            return download.rest.isEmpty ? .found(Bytes()) : .ask(download.nextQuestion)
        }
        guard case .end(let result) = step else {
            return Self.refusal(.invalidField("target", "must be a call that reads stored data"))
        }
        guard case .refused(let report) = result else { return .found(result.document.body) }
        return report.code == .notFound ? .missing : Self.refusal(report)
    }

    private static func refusal(_ report: ErrorReport) -> Progress {
        .refused(status: report.code.status, code: report.code.rawValue, message: report.message)
    }
}
