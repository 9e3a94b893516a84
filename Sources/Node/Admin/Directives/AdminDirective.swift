import AdminWire
import Base
import ChatTypes
import ClusterRequests
import ZooKeeperWire

/// What an operation wants the node to do, in the order of the array that it returns. An operation
/// (`AdminSteps`) is the small state machine that serves one request of an operator. To *resume* an
/// operation, the node sets its `result` and calls its `start` again.
public enum AdminDirective: Sendable {
    case respond(AdminAnswer)
    /// Sends a request to a replica group. The operation's `next` gets the response.
    case ask(ClusterRequest)
    /// Sends a request to a replica group. Nobody waits for the response.
    case tell(ClusterRequest)
    /// Records in the audit log that the operation's `change` is done.
    case audit
    /// Like `audit`, with the given result.
    case auditResult(AuditedChange.Result)
    /// Responds with the error. The audit log says that the operation's `change` has failed.
    case refuse(Int, AdminError)
    /// Another operation takes the request over.
    case run(any AdminSteps)
    /// Like `run`, but a moment later, when a follower has learned of the latest commits.
    case runSoon(any AdminSteps)
    /// Asks all nodes for their status reports, and resumes the operation with those.
    case survey(any ResumedSteps)
    /// Sends this transaction to the coordination tree, and resumes the operation with the outcome.
    case write([MultiOperation], any ResumedSteps)
    /// Sends a request to the S3 bucket at this address, and resumes the operation with its answer.
    case request(ObjectRequest.Action, at: String, any ResumedSteps)
    case beginScrub
    /// Lets this empty node found a cluster with the other nodes of its configuration file.
    case foundCluster
    /// Remembers what this readiness probe has found, for later probes.
    case keepReadiness(ReplicaReadiness)

    // For the following directives, a component of the node sends the response.

    /// Responds with this node's status report. The node's monitor also records the signs of
    /// trouble in it.
    case report
    case issueToken(UserID, DeviceID, TokenEpoch)
    /// Responds with a view of the whole cluster, such as its problems, which it gathers from all
    /// nodes.
    case gather(MonitorRequest)
    /// Responds with the page of metrics.
    case scrape
    /// Responds with this node's replicas and the digests (hashes) of their states.
    case digestGroups
    case readTree(TreeSubject)
    case changeGroup(ReplicaGroupID, GroupChange)
    case changeSetting(SettingsStatus.Setting)
    case upgrade(UpgradeStep, UpgradeOrder)
    case backup(BackupRequest)
    /// Responds with this node's copy of an attachment part.
    case readFile(of: AttachmentPart)
    /// Takes a step in rebuilding a replica group that has lost all its replicas.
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

    /// Whether the directive is still carried out if the operator has disconnected while the
    /// operation waited for a replica group. That keeps the audit log complete.
    public var isAudited: Bool {
        if case .audit = self { true } else if case .refuse = self { true } else { false }
    }
}

/// What an operator wants to read in the coordination tree.
public enum TreeSubject: Hashable, Sendable {
    case znode(ZnodeRequest)
    case sessions
}
