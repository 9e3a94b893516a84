import AdminWire
import Base
import ChatTypes
import ClusterRequests
import HTTPWire
import ZooKeeperWire

/// The steps of an operator's request, as a small state machine.
///
/// An operation may read the node, and changes nothing but itself. Its last directive responds,
/// asks a group, or leaves the request to another operation or component.
protocol AdminSteps: Sendable {
    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective]
    /// Takes the response to `ask`. Returns nil for a failure, a refusal or an unexpected answer,
    /// which all operations report in the same way.
    mutating func next(_ response: ClusterResponse, on node: borrowing NodeInstance)
        -> [AdminDirective]?
    /// The change that it makes, for the log and the audit log. Nil for a read.
    var change: AuditedChange.Request? { get }
}

/// The steps that serve one of the `AdminRoutes`. `AdminOperations` lists all.
protocol AdminOperation: AdminSteps {
    associatedtype Input: AdminInput
    associatedtype Answer

    static var route: AdminRoute<Input, Answer> { get }
    init(input: Input)
}

/// What an operation wants done, in array order.
enum AdminDirective: Sendable {
    case respond(AdminAnswer)
    /// The operation's `next` gets the response.
    case ask(ClusterRequest)
    /// Nobody waits for the response.
    case tell(ClusterRequest)
    /// The operation's `change` is made.
    case audit
    case auditResult(AuditedChange.Result)
    /// Responds with the error. The audit log says that the operation's `change` has failed.
    case refuse(Int, AdminError)
    /// Other steps take the request over.
    case run(any AdminSteps)
    /// The same a moment later, when a follower has learned of the latest commits.
    case runSoon(any AdminSteps)
    /// The steps start again with the reports of all nodes.
    case survey(any ResumedSteps)
    /// The steps start again when the tree has accepted or refused the multi.
    case write([MultiOperation], any ResumedSteps)
    /// The steps start again with the bucket's answer.
    case request(ObjectRequest.Action, at: String, any ResumedSteps)
    case beginScrub
    /// Metrics show the digests that were computed last.
    case keepDigests([GroupStatus])
    /// Later probes go on from what this one has found.
    case keepReadiness(ReplicaReadiness)

    // A component of the node responds to these.

    /// The monitor notes the symptoms that it reports.
    case report
    case issueToken(UserID, DeviceID, TokenEpoch)
    /// Nil for `/metrics`.
    case gather(MonitorRequest?)
    case readTree(PendingTreeReads.Subject)
    case changeGroup(ReplicaGroupID, GroupChange)
    case changeSetting(SettingsStatus.Setting)
    case finishUpgrade(UpgradeOrder)
    case backup(BackupRequest)
    case readFile(of: AttachmentPart)
    case rebuild(GroupRebuilder.Request)
    case testPush(PushTest)
    case testMail(to: EmailAddress)

    /// Refuses for any response but the expected one.
    init(failing response: ClusterResponse) {
        let (status, code, message) = AdminAnswer.describe(response)
        self = .refuse(status, AdminError(code: code, message: message))
    }

    var isAudited: Bool {
        if case .audit = self { true } else if case .refuse = self { true } else { false }
    }
}

extension AdminSteps {
    mutating func next(_ response: ClusterResponse, on node: borrowing NodeInstance)
        -> [AdminDirective]?
    { nil }

    var change: AuditedChange.Request? { nil }
}

extension AdminOperation {
    func respond(_ answer: Answer, status: Int = 200) -> AdminDirective where Answer: AdminShape {
        .respond(AdminAnswer(status: status, body: answer.encoded()))
    }

    func respond<Shape: AdminShape>(_ list: [Shape]) -> AdminDirective where Answer == [Shape] {
        .respond(AdminAnswer(status: 200, body: Shape.encodeList(list)))
    }

    fileprivate static var path: AdminPath { route.path }

    fileprivate static func read(_ parts: AdminParts) throws(AdminFailure) -> any AdminSteps {
        Self(input: try Input(parts: parts))
    }
}

/// The table of all operations.
package enum AdminOperations {
    private static let all: [any AdminOperation.Type] =
        monitoring + cluster + growth + storage + users + apps + rebuilds + bucket

    /// What an operator needs to understand and to finish an upgrade from an old format.
    private static let forAnyFormat: [any AdminOperation.Type] =
        monitoring + [
            ShowStatus.self, ListNodes.self, ListGroups.self, ListShards.self, ShowRing.self,
            ShowPlacement.self, ShowUpgrade.self, FinishUpgrade.self, ShowSettings.self,
            ShowZnode.self, ListSessions.self, ShowRoster.self, ShowStorage.self,
        ]

    /// Steps that are no operation serve a page, or continue an operation that has begun.
    static func worksInAnyFormat(_ steps: any AdminSteps) -> Bool {
        !(steps is any AdminOperation) || forAnyFormat.contains { $0 == type(of: steps) }
    }

    package static var paths: [AdminPath] { all.map { $0.path } }

    /// Who may make a request without a body.
    package static func access(method: String, target: String) throws(AdminAnswer)
        -> AdminPath.Access
    {
        try find(method: method, target: target, body: Bytes()).access
    }

    /// The operation for a received request, and who may use it.
    static func find(method: String, target: String, body: Bytes) throws(AdminAnswer) -> (
        steps: any AdminSteps, access: AdminPath.Access
    ) {
        var otherMethod: AdminRequest.Method?
        for operation in all {
            guard let parts = operation.path.parts(of: target, body: body) else { continue }
            guard operation.path.method.rawValue == method else {
                otherMethod = otherMethod ?? operation.path.method
                continue
            }
            do throws(AdminFailure) {
                return (try operation.read(parts), operation.path.access)
            } catch {
                throw .refusal(400, "malformed", "\(error)")
            }
        }
        guard let allowed = otherMethod?.rawValue else {
            throw .refusal(404, "not_found", "unknown path")
        }
        var answer = AdminAnswer.refusal(405, "unknown_op", "this path accepts only \(allowed)")
        answer.headers.append("Allow", allowed)
        throw answer
    }
}
