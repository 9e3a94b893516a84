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

    /// Refuses for any response but the expected one.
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
