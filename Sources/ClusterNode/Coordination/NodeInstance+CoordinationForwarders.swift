import Base
import Peering
import Placement
import Replication
import ZooKeeperWire

/// Earlier names of what `CoordinationServer` and its parts do.
extension NodeInstance {
    static let ownIdentity = ClusterSession.identity

    static func registration(of plan: NodePlan, incarnation: Incarnation) -> NodeRegistration {
        NodeRegistration(of: plan, incarnation: incarnation)
    }

    static func readIndex(_ bytes: Bytes) -> LogIndex? { LogIndex(barrierAnswer: bytes) }

    func isCoordination(_ connection: ConnectionID) -> Bool {
        coordination?.has(connection) == true
    }

    mutating func coordinationReceived(
        _ connection: ConnectionID, _ bytes: Bytes, at moment: Moment
    ) {
        coordination?.received(
            bytes, on: connection, machine: replicas.coordination?.machine, at: moment)
    }

    mutating func coordinationBacklog(_ connection: ConnectionID, _ bytes: Int, at moment: Moment) {
        coordination?.backlogChanged(
            connection, bytes: bytes, machine: replicas.coordination?.machine, at: moment)
    }

    mutating func coordinationClosed(_ connection: ConnectionID) {
        coordination?.closed(connection)
    }

    mutating func drainSession(at moment: Moment) {
        carryOutSession(coordination?.drainSession(at: moment.monotonic), at: moment)
    }

    mutating func endSession(at moment: Moment) {
        carryOutSession(coordination?.endSession(at: moment.monotonic), at: moment)
    }

    // MARK: Sections. Those without a sender or a moment do not use it.

    mutating func handleProposal(_ section: PeerSection, from node: NodeID, at moment: Moment)
        throws(DecodeFailure)
    {
        try handleCoordination(section, from: node, at: moment)
    }

    mutating func handleFailedProposal(_ section: PeerSection, from node: NodeID, at moment: Moment)
        throws(DecodeFailure)
    {
        try handleCoordination(section, from: node, at: moment)
    }

    mutating func handleEndedProposals(_ section: PeerSection, from node: NodeID)
        throws(DecodeFailure)
    {
        try handleCoordination(
            section, from: node,
            at: Moment(monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 0)))
    }

    mutating func handleReconfiguration(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        try handleCoordination(section, from: node, at: moment)
    }

    mutating func handleRefusedReconfiguration(_ section: PeerSection, at moment: Moment)
        throws(DecodeFailure)
    {
        try handleCoordination(section, from: plan.node, at: moment)
    }

    mutating func handleSilentSessions(_ section: PeerSection, at moment: Moment)
        throws(DecodeFailure)
    {
        try handleCoordination(section, from: plan.node, at: moment)
    }

    mutating func handleTouches(_ section: PeerSection, from node: NodeID, at moment: Moment)
        throws(DecodeFailure)
    {
        try handleCoordination(section, from: node, at: moment)
    }
}

extension CoordinationServer {
    var successor: NodeID? {
        get { nil }
        set { if let newValue { transferred(to: newValue) } }
    }
}

extension AdminServer {
    /// The private `treeReads`, through the methods that reach it.
    var pendingTreeReads: PendingTreeReads {
        get {
            guard hasTreeReads else { return PendingTreeReads() }
            var copy = self
            return PendingTreeReads(pending: copy.takeTreeReads { _ in true })
        }
        set {
            _ = takeTreeReads { _ in true }
            for read in newValue.pending {
                let start = read.deadline + (.zero - PendingTreeReads.answerTimeout)
                wait(read.connection, for: read.subject, through: read.index, at: start)
            }
        }
    }
}
