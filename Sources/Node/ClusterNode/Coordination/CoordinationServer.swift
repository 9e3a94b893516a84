import Base
import Coordination
import CoordinationService
import NodeReplicas
import Peering
import Placement
import Replication
import Settings
import ZooKeeperWire

/// Holds the node's ZooKeeper-compatible service and the node's own session with it, and feeds the
/// service with what the replica of the coordination tree has applied.
///
/// In the methods, `machine` is the current tree. It is nil without a replica, and the service is
/// then not called. The methods that get `replicas` in every iteration of the event loop are marked
/// `@inline(never)`, because inlined code may work on a copy of a large struct: see
/// `PassedByAddress`.
///
/// Every node has a replica of the tree, as a voter where the plan says so and as a learner
/// elsewhere, and serves ZooKeeper's clients from it.
///
/// For a read, each node, the leader too, asks through the router for an index that a quorum has
/// confirmed, and answers from its own replica when that has applied the index.
struct CoordinationServer: Sendable {
    /// What the replica has applied, and the service does not know yet.
    enum Lag: Sendable { case nothing, entries, snapshot }

    private var service: Boxed<CoordinationServiceInstance>
    let ownNode: NodeID
    private(set) var session: ClusterSession
    private(set) var leadership = CoordinationLeadership.unknown {
        didSet { leadershipEpoch += 1 }
    }
    /// Counts the changes of `leadership`.
    private(set) var leadershipEpoch = 0
    /// The last entry that the replica applied, as the service knows it.
    private(set) var appliedThrough = LogIndex.zero
    /// The newest leader's term of which the replica has applied an entry, as the service knows it.
    private var settledTerm = Term.zero
    /// How many snapshots the replica has installed, as the service knows it.
    private var installationsCount = 0
    /// The node to which this one has transferred the leadership. It is kept until that node has
    /// been told from which sessions this one has heard nothing, so that their timeouts do not
    /// start anew.
    private var nextLeader: NodeID?
    private var connections: Set<ConnectionID> = []
    /// The inputs with which `publishServers` last found the list of servers in `/zookeeper/config`
    /// up to date.
    var unchangedServers = Boxed<ServerListInputs?>(nil)
    private var proposals: ProposalRouter
    private var directives = DirectiveQueue<CoordinationServiceDirective>()

    init(service: CoordinationServiceInstance, session: ClusterSession) {
        (self.service, ownNode) = (Boxed(service), service.node)
        self.session = session
        proposals = ProposalRouter(own: ownNode)
    }

    var nextDeadline: Instant? { service.read { $0.nextDeadline } }
    /// Mutating, so that asking an optional server does not copy it.
    var hasDirectives: Bool { mutating get { !directives.isEmpty } }
    mutating func takeDirectives() -> [CoordinationServiceDirective] { directives.take() }
    mutating func reuse(_ taken: consuming [CoordinationServiceDirective]) {
        directives.reuse(taken)
    }

    mutating func timeDidAdvance(to moment: Moment, machine: CoordinationMachine?) {
        guard let machine else { return }
        service.value.timeDidAdvance(to: moment, machine: machine, into: &directives.waiting)
    }

    mutating func endTurn() { service.value.endTurn(into: &directives.waiting) }

    // MARK: Clients

    func has(_ connection: ConnectionID) -> Bool { connections.contains(connection) }

    mutating func accept(_ connection: ConnectionID, from address: Bytes, at moment: Moment) {
        connections.insert(connection)
        service.value.connected(connection, address: address, at: moment, into: &directives.waiting)
    }

    /// Closes a client's new connection without serving it.
    mutating func reject(_ connection: ConnectionID) {
        connections.insert(connection)
        directives.append(.close(connection))
    }

    mutating func received(
        _ bytes: Bytes, on connection: ConnectionID, machine: CoordinationMachine?,
        at moment: Moment
    ) {
        guard let machine else { return }
        service.value.received(
            bytes, on: connection, machine: machine, at: moment, into: &directives.waiting)
    }

    mutating func backlogChanged(
        _ connection: ConnectionID, bytes: Int, machine: CoordinationMachine?, at moment: Moment
    ) {
        guard let machine else { return }
        service.value.backlogChanged(
            connection, bytes: bytes, machine: machine, at: moment, into: &directives.waiting)
    }

    mutating func answer(
        _ word: FourLetterWord, on connection: ConnectionID, vitals: CoordinationVitals,
        machine: CoordinationMachine?
    ) {
        guard let machine else { return }
        service.value.answer(
            word, on: connection, vitals: vitals, machine: machine, into: &directives.waiting)
    }

    /// The client has closed the connection.
    mutating func closed(_ connection: ConnectionID) {
        connections.remove(connection)
        service.value.closed(connection)
    }

    /// The service has closed the connection.
    mutating func forget(_ connection: ConnectionID) { connections.remove(connection) }

    /// Ends all clients' connections, and returns them.
    mutating func closeAll() -> [ConnectionID] {
        let all = connections.sorted()
        for connection in all { closed(connection) }
        return all
    }

    // MARK: Reads

    /// Returns the read barrier that clients' reads wait for, if there is a new one. The node asks
    /// the leader for a read index, and passes that to `barrierEnded`.
    mutating func takeBarrier() -> CoordinationBarrier? { service.value.takeBarrier() }

    /// - Parameter index: the log index that this node must have applied before it answers the
    ///   reads; nil if no leader has named one.
    mutating func barrierEnded(
        _ barrier: CoordinationBarrier, index: LogIndex?, machine: CoordinationMachine?,
        at moment: Moment
    ) {
        guard let machine else { return }
        guard let index else {
            return service.value.readFailed(barrier, at: moment, into: &directives.waiting)
        }
        service.value.readReached(
            barrier, at: index, machine: machine, at: moment, into: &directives.waiting)
    }

    // MARK: This node's own session

    mutating func advanceSession(to now: Instant) -> [ClusterSession.Directive] {
        session.timeDidAdvance(to: now)
    }

    mutating func connectSession(_ connection: ConnectionID, at moment: Moment) {
        // The session has no socket, so it gets a made-up address.
        service.value.connected(
            connection, address: "127.0.0.1:0", identities: [ClusterSession.identity], at: moment,
            into: &directives.waiting)
    }

    /// Gives the session what the service sends; nil if the connection is a client's.
    mutating func sessionReceived(
        _ bytes: Bytes, on connection: ConnectionID, at now: Instant
    ) -> [ClusterSession.Directive]? {
        session.connection == connection ? session.received(bytes, at: now) : nil
    }

    /// Tells the leader at once that this node's session is active.
    mutating func touch(_ id: CoordinationSessionID, at moment: Moment) -> CoordinationDirective? {
        if case .other(let leader, _) = leadership { return .send(.touches([id]), to: leader) }
        service.value.touched([id], at: moment, into: &directives.waiting)
        return nil
    }

    /// Takes the leader's answer to a renewal, which confirms this node's registration: see
    /// `SessionRenewals`.
    ///
    /// - Parameter epoch: `leadershipEpoch` when the renewal was sent.
    mutating func renewalAnswered(sentAt: Instant, epoch: Int, index: LogIndex?, at now: Instant) {
        // A renewal is a touch, which says that the session is active, followed by a read. If the
        // leader or the link has changed in between, the read's answer does not prove that the
        // touch arrived.
        guard let index, let term = leadership.term, epoch == leadershipEpoch else { return }
        session.renewalAnswered(sentAt: sentAt, in: term, index: index, at: now)
    }

    /// Extends the time for which this node's registration is confirmed, by the answered renewals
    /// whose log index the replica has applied.
    @inline(never) mutating func countRenewals(_ replicas: ReplicaSet, at now: Instant) {
        guard session.hasRenewals, let tree = replicas.tree,
            let term = replicas.readCoordination({ $0.appliedTerm })
        else { return }
        session.countRenewals(in: tree, applied: (appliedThrough, term), at: now)
    }

    /// Tells the session that the service has closed it; nil if the connection is a client's.
    mutating func sessionClosed(
        _ connection: ConnectionID, at now: Instant
    ) -> [ClusterSession.Directive]? {
        session.connection == connection ? session.closed(at: now) : nil
    }

    mutating func changeTables(
        _ operations: [MultiOperation], for change: TableChange
    ) -> ClusterSession.Directive? {
        session.change(operations, for: change)
    }

    /// Announces in this node's registration that the node is about to stop.
    mutating func drainSession(at now: Instant) -> [ClusterSession.Directive] {
        session.drain(at: now)
    }

    mutating func report(_ accounts: AccountRules) { session.report(accounts) }

    mutating func endSession(at now: Instant) -> [ClusterSession.Directive] {
        session.leave(at: now)
    }

    // MARK: The replica

    /// The replica is new, or a snapshot has replaced its state.
    mutating func restored(_ replicas: ReplicaSet, at moment: Moment) {
        recordProgress(of: replicas)
        guard let machine = replicas.tree else { return }
        service.value.restored(
            through: appliedThrough, machine: machine, at: moment, into: &directives.waiting)
    }

    /// What the replica has applied that the service has not seen; nil without a replica. Mutating,
    /// so that the service is not copied for each call.
    @inline(never) mutating func lag(behind replicas: ReplicaSet) -> Lag? {
        guard let applied = replicas.readCoordination({ $0.applied }) else { return nil }
        if replicas.readCoordination({ $0.installationsCount }) != installationsCount {
            return .snapshot
        }
        return applied > appliedThrough ? .entries : .nothing
    }

    /// The replica has applied entries with these effects.
    @inline(never) mutating func applied(
        _ effects: [CoordinationEffect], by replicas: ReplicaSet, at moment: Moment
    ) {
        recordProgress(of: replicas)
        countRenewals(replicas, at: moment.monotonic)
        guard let machine = replicas.tree else { return }
        service.value.applied(
            effects, through: appliedThrough, machine: machine, at: moment,
            into: &directives.waiting)
    }

    private mutating func recordProgress(of replicas: ReplicaSet) {
        installationsCount = replicas.readCoordination { $0.installationsCount } ?? 0
        appliedThrough = replicas.applied(of: GroupNumbers.coordination)
    }

    // MARK: The leader

    /// This node has transferred the group's leadership.
    mutating func transferred(to node: NodeID) { nextLeader = node }

    /// Forgets the leader if its link has broken. `recordLeader` would miss the break if a new link
    /// had already replaced the old one.
    mutating func peerLost(_ node: NodeID, replicas: ReplicaSet, at moment: Moment) {
        proposals.peerLost(node)
        if isPlanted(.brokenLinkGoesUnnoticed) { return }
        guard case .other(node, _) = leadership, let machine = replicas.tree else { return }
        leadership = .unknown
        service.value.leaderChanged(
            to: .unknown, machine: machine, at: moment, into: &directives.waiting)
    }

    /// Tells the service which node leads, and which format is in force.
    @inline(never) mutating func recordLeader(
        replicas: ReplicaSet, peers: PeerLinks, format: ClusterFormat, at moment: Moment
    ) -> CoordinationDirective? {
        service.value.format = format
        let present = presentLeadership(replicas: replicas, peers: peers)
        if present != leadership {
            leadership = present
            if let machine = replicas.tree {
                service.value.leaderChanged(
                    to: present, machine: machine, at: moment, into: &directives.waiting)
            }
        }
        settleLeader(replicas, at: moment)
        guard let node = nextLeader.take(), let silent = service.value.takeSilentSessions() else {
            return nil
        }
        return .send(.silentSessions(silent), to: node)
    }

    private func presentLeadership(
        replicas: ReplicaSet, peers: PeerLinks
    ) -> CoordinationLeadership {
        guard let leader = replicas.readCoordination({ $0.leader }),
            let term = replicas.readCoordination({ $0.term })
        else { return .unknown }
        if leader == ownNode {
            return replicas.readCoordination { $0.isLeader } == true ? .own(term) : .unknown
        }
        if isPlanted(.brokenLinkGoesUnnoticed) { return .other(leader, term) }
        // Commands go to the leader over the `bulk` connection. If it has broken, it may have lost
        // commands, and no later one may follow them into the log. So the leader counts as unknown.
        return peers.isOpen(leader, .bulk) ? .other(leader, term) : .unknown
    }

    /// Tells the service when the replica has applied an entry of the current leader's term. No
    /// entry of an earlier leader can follow, so earlier commands without a reply are lost.
    private mutating func settleLeader(_ replicas: ReplicaSet, at moment: Moment) {
        guard let term = leadership.term, settledTerm != term,
            replicas.readCoordination({ $0.appliedTerm }) == term,
            // The service has to know all replies before it takes a command for lost.
            replicas.readCoordination({ $0.applied }) == appliedThrough,
            let machine = replicas.tree
        else { return }
        settledTerm = term
        service.value.leaderSettled(machine: machine, at: moment, into: &directives.waiting)
    }

    // MARK: Proposals

    /// Whether the request id belongs to a command for the coordination tree.
    static func isProposal(_ request: RequestID) -> Bool {
        request.rawValue & CoordinationStream.requestMark != 0
    }

    var refusedProposersCount: Int { proposals.refusedCount }

    /// Sends a command towards the leader. A *stream* is the commands of one client's connection,
    /// which must reach the log in order.
    ///
    /// - Parameter term: the one term in which the command may reach the log; nil for any.
    @inline(__always) func propose(
        _ command: Bytes, of stream: CoordinationStream, in term: Term? = nil
    ) -> CoordinationDirective? {
        let proposer = Proposer(node: ownNode, stream: stream)
        return proposals.route(
            Proposal(command: command, proposer: proposer, term: term), under: leadership)
    }

    /// On the node that should be the leader, decides whether the command goes into the log or is
    /// refused. Nil drops it.
    @inline(__always) func admit(
        _ proposal: Proposal, to intake: ProposalRouter.Intake
    ) -> CoordinationDirective? {
        proposals.admit(proposal, to: intake)
    }

    /// Refuses a command and all later ones of its stream. The stream is stopped here, or the
    /// proposer's node is told to stop it.
    mutating func refuse(
        _ proposer: Proposer, _ failure: CommandFailure, peers: PeerLinks,
        machine: CoordinationMachine?, at moment: Moment
    ) -> CoordinationDirective? {
        guard proposals.refuse(proposer, peers: peers) else { return nil }
        guard proposer.node == ownNode else {
            return .send(.proposalFailed(proposer.stream, failure), to: proposer.node)
        }
        proposals.wasRefused(proposer.stream, by: proposer.node)
        commandFailed(proposer.stream, failure, machine: machine, at: moment)
        return nil
    }

    var hasEndedProposals: Bool { mutating get { proposals.hasEnded } }

    /// Tells the nodes that have refused a client's command that its stream of commands is stopped
    /// now, so that they can forget the refusal.
    ///
    /// - Precondition: all commands of this loop iteration have been sent, so none arrives later.
    mutating func reportEndedProposals(
        peers: PeerLinks, machine: CoordinationMachine?, at moment: Moment
    ) -> [CoordinationDirective] {
        var reports: [CoordinationDirective] = []
        while let (stream, node) = proposals.takeEnded() {
            // The stream may have sent more commands in this iteration. They may be refused too,
            // and nothing may follow them once the refusal is forgotten.
            commandFailed(stream, .unknown, machine: machine, at: moment)
            if node == ownNode {
                proposals.forget(Proposer(node: node, stream: stream))
            } else {
                reports.append(.send(.proposalsEnded(stream), to: node))
            }
        }
        return reports
    }

    /// A command of a client here has failed, or its outcome is unknown.
    private mutating func commandFailed(
        _ stream: CoordinationStream, _ failure: CommandFailure, machine: CoordinationMachine?,
        at moment: Moment
    ) {
        guard machine != nil else { return }
        service.value.commandFailed(stream, why: failure, at: moment, into: &directives.waiting)
    }

    /// Answers a `reconfig` with an error, here or on its client's node.
    mutating func refuseReconfiguration(
        _ requester: CoordinationRequester, _ error: ZooKeeperError, machine: CoordinationMachine?
    ) -> CoordinationDirective? {
        guard requester.owner.node == ownNode else {
            return .send(.reconfigurationRefused(requester, error), to: requester.owner.node)
        }
        guard let machine else { return nil }
        service.value.reconfigurationRefused(
            requester, error, machine: machine, into: &directives.waiting)
        return nil
    }

    // MARK: Peers

    @inline(never) mutating func receive(
        _ message: CoordinationMessage, from node: NodeID, nodes: [NodeDescription],
        replicas: ReplicaSet, at moment: Moment
    ) -> CoordinationDirective? {
        switch message {
        case .proposal(let command, let stream, let term):
            let proposer = Proposer(node: node, stream: stream)
            return .offer(Proposal(command: command, proposer: proposer, term: term))
        case .proposalFailed(let stream, let failure):
            proposals.wasRefused(stream, by: node)
            commandFailed(stream, failure, machine: replicas.tree, at: moment)
        case .proposalsEnded(let stream): proposals.forget(Proposer(node: node, stream: stream))
        case .reconfiguration(let request, let requester):
            return reconfigure(request, for: requester, nodes: nodes, replicas: replicas)
        case .reconfigurationRefused(let requester, let error):
            return refuseReconfiguration(requester, error, machine: replicas.tree)
        case .touches(let sessions):
            guard replicas.hasTree else { break }
            service.value.touched(sessions, at: moment, into: &directives.waiting)
        case .silentSessions(let silent):
            guard replicas.hasTree else { break }
            service.value.inherit(silent, at: moment, into: &directives.waiting)
        }
        return nil
    }
}
