public import Base
import Settings

// Bootstrap: creating a new replica group. The *initial voters* are the nodes that are to be its
// first voters. The first of them asks the others whether they have data of the group. If none has,
// it writes the first configuration. That check keeps a node that has lost its disk from creating
// an existing group a second time.
extension RaftInstance {
    /// Whether this replica has no configuration yet. It then never campaigns, but it votes and
    /// accepts entries and snapshots.
    public var isPassive: Bool { configuration.isEmpty }

    /// The initial voters that have not responded to the bootstrap probe yet; empty on all nodes
    /// but the first.
    public var awaitedInitialVoters: [NodeID] {
        (bootstrap?.unanswered ?? []).filter { $0 != identity.node }
    }

    /// Whether this replica has any sign that the group exists already.
    var hasGroupData: Bool {
        !isPassive || knowsGroupExists || term > .zero || log.count > 0 || log.base.index > .zero
    }

    /// Lets these nodes create the group. Call it only if no node is known to have data of the
    /// group. If this replica is on the first of the nodes, it probes the others and then creates
    /// the group.
    ///
    /// Each list replaces the one before, since a node that is no longer listed may never answer.
    /// An empty list withdraws the permission.
    public mutating func allowBootstrap(by initialVoters: [NodeID], at now: Instant) {
        guard let allowed = Bootstrap(initialVoters, own: identity.node) else {
            return bootstrap = nil
        }
        guard allowed.nodes != bootstrap?.nodes, !hasGroupData, !isRemoved else { return }
        (bootstrap, electionDeadline) = (allowed, now)
    }

    mutating func probeInitialVoters(at now: Instant, into directives: inout [RaftDirective]) {
        guard var bootstrap else { return }
        bootstrap.record(identity.member)
        self.bootstrap = bootstrap
        // Probe again soon: some nodes may still be starting, and the cluster waits for this group.
        electionDeadline = now + settings.heartbeatInterval * 2
        for node in bootstrap.unanswered {
            directives.append(
                .send(.bootstrapProbe, to: RaftMember(node: node, replica: .none)))
        }
        bootstrapIfComplete(at: now, into: &directives)
    }

    mutating func answerBootstrapProbe(
        _ sender: RaftMember, into directives: inout [RaftDirective]
    ) {
        let response = RaftMessage.BootstrapProbeResponse(hasGroupData: hasGroupData)
        directives.append(.send(.bootstrapProbeResponse(response), to: sender))
    }

    mutating func receiveBootstrapProbeResponse(
        _ response: RaftMessage.BootstrapProbeResponse, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard bootstrap != nil else { return }
        // The group exists already: this node's disk was wiped, or another node has created the
        // group meanwhile. Its leader will add this replica.
        if response.hasGroupData {
            knowsGroupExists = true
            bootstrap = nil
            return
        }
        guard sender.replica != .none else { return }
        bootstrap?.record(sender)
        bootstrapIfComplete(at: now, into: &directives)
    }

    /// Once all initial voters have answered, writes the configuration as the first entry. No other
    /// node can lead its term, 1: a replica campaigns only after it has received a configuration,
    /// and then for a later term.
    private mutating func bootstrapIfComplete(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let members = bootstrap?.members else { return }
        bootstrap = nil
        hardState = HardState(term: Term(1), vote: identity.node)
        votedReplica = identity.replica
        let configuration = RaftConfiguration(voters: members)
        directives.append(.observe(.founded(configuration)))
        append(configuration, at: now, into: &directives)
        electionTimeoutElapsed(at: now, into: &directives)
    }
}
