import Base
import CoordinationService
import Peering
import Settings

/// Takes the commands of ZooKeeper clients to the coordination group's leader, and admits them
/// there.
///
/// The commands of one client's connection form a *stream*. A command goes to the leader directly,
/// and at most once in a term. The client's node learns the result when its own replica applies the
/// command, so the leader sends back only failures. The stream `housekeeping` has the commands that
/// the leader makes itself, for example to expire a session.
///
/// A `proposalInTerm` reaches the log only in the term that it names, so the node can send it again
/// to the next leader.
struct ProposalRouter: Sendable {
    /// Whether this node's log takes a command now.
    struct Intake: Sendable {
        /// Whether a stopping node leads a group that another voter can take over.
        enum Stop: Sendable { case withTransfer, withoutTransfer }

        var term: Term
        /// The node is ready and leads the group, and the tree needs no repair after a recovery
        /// (`RecoveredTree`).
        var isLeading: Bool
        /// Nil unless the node is stopping.
        var stop: Stop?
        var hasSpace: Bool
    }

    private let own: NodeID
    /// The clients for which this node has refused a command. ZooKeeper promises a client's
    /// commands in order, so none of their later commands may go into the log, even if this node
    /// leads again before they arrive. They are remembered until their node has stopped their
    /// stream, or the link to it breaks.
    private var refused: Set<Proposer> = []
    /// This node's client connections with a command that was refused in this loop iteration, each
    /// with the node that refused it.
    private var ended: [(stream: CoordinationStream, refusedBy: NodeID)] = []

    init(own: NodeID) { self.own = own }

    var refusedCount: Int { refused.count }
    var hasEnded: Bool { !ended.isEmpty }

    // MARK: On the client's node

    func route(
        _ proposal: Proposal, under leadership: CoordinationLeadership
    ) -> CoordinationDirective? {
        let stream = proposal.proposer.stream
        switch leadership {
        case .own(let term):
            if case .housekeeping(let wanted) = stream, wanted != term { return nil }
            return .offer(proposal)
        case .other(let leader, _):
            // Housekeeping commands are the leader's own, so they are never forwarded.
            if case .housekeeping = stream { return nil }
            return .send(.proposal(proposal.command, stream, proposal.term), to: leader)
        case .unknown: return .refuse(proposal.proposer, .noLeader)
        }
    }

    mutating func wasRefused(_ stream: CoordinationStream, by node: NodeID) {
        ended.append((stream, node))
    }

    /// Returns a stream that was refused in this loop iteration, and the node that refused it.
    mutating func takeEnded() -> (stream: CoordinationStream, refusedBy: NodeID)? {
        ended.popLast()
    }

    // MARK: On the node that should be the leader

    /// Decides whether the command goes into the log or is refused. Nil drops it.
    func admit(_ proposal: Proposal, to intake: Intake) -> CoordinationDirective? {
        let proposer = proposal.proposer
        // A command that names a term may enter the log only in that term.
        let term = proposal.term ?? intake.term
        // The client's node will learn of the later term, and propose the command again.
        if term < intake.term { return nil }
        guard intake.isLeading, term == intake.term, !isRefused(proposer) else {
            return .refuse(proposer, .noLeader)
        }
        // After `noLeader` the client's node can try the next leader. After `overloaded` it closes
        // the client's connection.
        return switch intake.stop {
        case .withTransfer: .refuse(proposer, .noLeader)
        case .withoutTransfer: .refuse(proposer, .overloaded)
        case nil: intake.hasSpace ? .append(proposal) : .refuse(proposer, .overloaded)
        }
    }

    /// Whether this node refused an earlier command of the same client.
    private func isRefused(_ proposer: Proposer) -> Bool {
        if isPlanted(.refusedStreamGoesOn) { return false }
        return refused.contains(proposer)
    }

    /// Refuses all later commands of the proposer. Returns whether the proposer has to be told.
    mutating func refuse(_ proposer: Proposer, peers: PeerLinks) -> Bool {
        // The leader retries its own commands by itself, so only a client's stream is stopped.
        if case .housekeeping = proposer.stream { return false }
        // Without a link, no command of that node is on its way.
        guard proposer.node == own || peers.isOpen(proposer.node, .bulk) else { return false }
        refused.insert(proposer)
        return true
    }

    /// The proposer's node has stopped the stream.
    mutating func forget(_ proposer: Proposer) { refused.remove(proposer) }

    /// Forgets the refusals for a node whose link has broken. The commands on that link are lost,
    /// and the node sends no later command of those clients before it knows what became of the
    /// earlier ones.
    mutating func peerLost(_ node: NodeID) { refused = refused.filter { $0.node != node } }
}
