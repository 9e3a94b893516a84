import Admin
import AdminWire
import Base
import Raft

/// Brings groups to the leaders and voters of their assignments, and follows operators' changes
/// until they are done.
///
/// This type holds the state of the parts that decide. `leaders`, `voters` and `changes` each get
/// what this node knows about a group (`GroupFacts`), and return what they want done.
/// `GroupBootstrap`, `LeaderSearch` and `LostMajority` work alike, but have no state to keep here.
package struct GroupReconciler: Sendable {
    private static let checkInterval: Duration = .seconds(1)

    package var leaders = LeaderBalancer()
    package var voters = VoterReconciler()
    package var changes = PendingGroupChanges()
    /// Finds moves of replicas that have stalled.
    var arrivals = ArrivalWatch()
    /// Finds out what a split would gain for each large group.
    var trials = SplitTrials()
    /// The nodes that have stopped storing log entries, as the controller was last told: see
    /// `ControllerFacts.stalledNodes`.
    var stalledNodes: [NodeID] = []
    /// The nodes whose replicas of the coordination tree lagged at the last check.
    var laggingNodes: [NodeID] = []
    /// An operator's recovery of the coordination group waits until this time, in case a leader
    /// appears.
    var coordinationRecoveryAt: Instant?
    /// The last reason that the node has logged for waiting for an upgrade of the cluster format.
    var loggedUpgradeAdvice: String?
    package private(set) var nextCheck: Instant

    package init(at now: Instant) { nextCheck = now + Self.checkInterval }

    /// Whether it is time to check all groups. If so, this sets the next time.
    package mutating func isCheckDue(at now: Instant) -> Bool {
        guard nextCheck <= now else { return false }
        nextCheck = now + Self.checkInterval
        return true
    }

    /// Raft has begun or refused an operator's transfer of the leadership.
    mutating func transferWasTried(
        for request: GroupChangeRequest, _ outcome: TransferOutcome, at now: Instant
    ) -> [ChangeReply] {
        switch outcome {
        case .begun:
            changes.wait(request, .awaitsLeader, at: now)
            leaders.operatorChoseLeader(of: request.group, at: now)
            return []
        case .alreadyLeader: return [request.reply(.unchanged)]
        case .refused(let refusal):
            return [request.refusal(409, GroupRefusal(refusal, of: request.group))]
        }
    }
}
