import AdminWire
import Base
import ChatTypes
import ClusterRequests
import ZooKeeperWire

/// What an operation wants done, in array order.
public enum AdminDirective: Sendable {
    case respond(AdminAnswer)
    /// The operation's `next` gets the response.
    case ask(ClusterRequest)
    /// Nobody waits for the response.
    case tell(ClusterRequest)
    /// Records in the audit log that the operation's `change` is done.
    case audit
    case auditResult(AuditedChange.Result)
    /// Responds with the error. The audit log says that the operation's `change` has failed.
    case refuse(Int, AdminError)
    /// Other steps take the request over.
    case run(any AdminSteps)
    /// Like `run`, but a moment later, when a follower has learned of the latest commits.
    case runSoon(any AdminSteps)
    /// The steps start again with the reports of all nodes.
    case survey(any ResumedSteps)
    /// The steps start again when the coordination tree has accepted or refused this transaction.
    case write([MultiOperation], any ResumedSteps)
    /// The steps start again with the bucket's answer.
    case request(ObjectRequest.Action, at: String, any ResumedSteps)
    case beginScrub
    /// Remembers these digests of the groups' states for later reports.
    case keepDigests([GroupStatus])
    /// Remembers what this readiness probe has found, for later probes.
    case keepReadiness(ReplicaReadiness)

    // For the following directives, a component of the node sends the response.

    /// Responds with this node's status report. The monitor records the symptoms in it.
    case report
    case issueToken(UserID, DeviceID, TokenEpoch)
    case gather(MonitorRequest)
    /// Responds with the page of metrics.
    case scrape
    case readTree(TreeSubject)
    case changeGroup(ReplicaGroupID, GroupChange)
    case changeSetting(SettingsStatus.Setting)
    case finishUpgrade(UpgradeOrder)
    case backup(BackupRequest)
    case readFile(of: AttachmentPart)
    case rebuild(RebuildStep)
    case testPush(PushTest)
    case testMail(to: EmailAddress)

    /// The refusal for a response that the operation did not expect.
    public init(failing response: ClusterResponse) {
        let (status, code, message) = AdminAnswer.describe(response)
        self = .refuse(status, AdminError(code: code, message: message))
    }

    /// For a request that the state of an account or of the cluster does not allow.
    public static func refusing(_ reason: String) -> AdminDirective {
        .refuse(409, AdminError(code: "not_allowed", message: reason))
    }

    public var isAudited: Bool {
        if case .audit = self { true } else if case .refuse = self { true } else { false }
    }
}

/// What an operator wants to read in the coordination tree.
public enum TreeSubject: Hashable, Sendable {
    case znode(ZnodeRequest)
    case sessions
}
