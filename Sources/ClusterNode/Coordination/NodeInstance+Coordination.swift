import Base
import Coordination
import CoordinationService
import LogStorage
import Peering
import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// What happens to the coordination service, and what it wants from the rest of the node.
extension NodeInstance {
    func isCoordination(_ connection: ConnectionID) -> Bool {
        coordination?.connections.contains(connection) ?? false
    }

    // MARK: Clients

    mutating func coordinationConnected(
        _ connection: ConnectionID, from address: Bytes, at moment: Moment
    ) {
        coordination?.connections.insert(connection)
        guard replicas.coordination != nil, stopping == nil, isReady else {
            coordination?.close(connection)
            return
        }
        callCoordination { service, _, directives in
            service.connected(connection, address: address, at: moment, into: &directives)
        }
    }

    mutating func coordinationReceived(
        _ connection: ConnectionID, _ bytes: Bytes, at moment: Moment
    ) {
        callCoordination { service, machine, directives in
            service.received(
                bytes, on: connection, machine: machine, at: moment, into: &directives)
        }
    }

    mutating func coordinationBacklog(
        _ connection: ConnectionID, _ bytes: Int, at moment: Moment
    ) {
        callCoordination { service, machine, directives in
            service.backlogChanged(
                connection, bytes: bytes, machine: machine, at: moment, into: &directives)
        }
    }

    mutating func coordinationClosed(_ connection: ConnectionID) {
        coordination?.connections.remove(connection)
        coordination?.service.closed(connection)
    }

    /// The node stops. Its clients connect to other nodes, and their sessions continue there.
    mutating func closeCoordinationClients(into directives: inout [NodeDirective]) {
        for connection in (coordination?.connections ?? []).sorted() {
            coordinationClosed(connection)
            directives.append(.closeClient(connection))
        }
    }

    // MARK: The replica

    /// This node has a new replica of the tree, perhaps with the state from the disk.
    mutating func coordinationReplicaBegan(at moment: Moment) {
        coordination?.installationsCount = replicas.coordination?.installationsCount ?? 0
        coordination?.appliedThrough = replicas.coordination?.applied ?? .zero
        let through = coordination?.appliedThrough ?? .zero
        callCoordination { service, machine, directives in
            service.restored(through: through, machine: machine, at: moment, into: &directives)
        }
        tablesDidChange(at: moment)
    }

    /// The replica may have applied entries, or follow another leader.
    mutating func followCoordination(at moment: Moment) {
        guard let applied = replicas.coordination?.applied,
            let known = coordination?.appliedThrough
        else { return }
        if let installations = replicas.coordination?.installationsCount,
            installations != coordination?.installationsCount
        {
            _ = replicas.takeCoordinationEffects()
            coordination?.installationsCount = installations
            coordination?.appliedThrough = applied
            if isPlanted(.installationGoesUntold) {
                return callCoordination { service, machine, directives in
                    service.applied(
                        [], through: applied, machine: machine, at: moment, into: &directives)
                }
            }
            callCoordination { service, machine, directives in
                service.restored(
                    through: applied, machine: machine, at: moment, into: &directives)
            }
            tablesDidChange(at: moment)
        } else if applied > known {
            let effects = replicas.takeCoordinationEffects()
            coordination?.appliedThrough = applied
            callCoordination { service, machine, directives in
                service.applied(
                    effects, through: applied, machine: machine, at: moment, into: &directives)
            }
            if effects.contains(where: \.changesTables) { tablesDidChange(at: moment) }
        }
        noteCoordinationLeader(at: moment)
        updateController(at: moment)
        answerTreeReads(at: moment)
    }

    private func coordinationLeadership() -> CoordinationLeadership {
        guard let leader = replicas.coordination?.leader, let term = replicas.coordination?.term
        else { return .unknown }
        if leader == plan.node {
            return replicas.coordination?.isLeader == true ? .own(term) : .unknown
        }
        if isPlanted(.brokenLinkGoesUnnoticed) {
            return .other(leader, term)
        }
        // A broken connection may have lost commands, and none of the later ones may follow them.
        return peers.isOpen(leader, .bulk) ? .other(leader, term) : .unknown
    }

    private mutating func noteCoordinationLeader(at moment: Moment) {
        let format = storage.format
        coordination?.service.format = format
        changeCoordinationLeader(at: moment)
        settleCoordinationLeader(at: moment)
        sendSilentSessions()
    }

    /// After the first entry of a leader's own term, no entry of an earlier leader can follow.
    private mutating func settleCoordinationLeader(at moment: Moment) {
        guard let term = coordination?.leadership.term, coordination?.settledTerm != term,
            replicas.coordination?.appliedTerm == term,
            // The service has to know all replies before it takes a command for lost.
            replicas.coordination?.applied == coordination?.appliedThrough
        else { return }
        coordination?.settledTerm = term
        callCoordination { service, machine, directives in
            service.leaderSettled(machine: machine, at: moment, into: &directives)
        }
    }

    private mutating func changeCoordinationLeader(at moment: Moment) {
        let leadership = coordinationLeadership()
        guard coordination?.leadership != leadership else { return }
        coordination?.leadership = leadership
        callCoordination { service, machine, directives in
            service.leaderChanged(
                to: leadership, machine: machine, at: moment, into: &directives)
        }
    }

    mutating func coordinationPeerLost(_ node: NodeID, at moment: Moment) {
        // The commands on this connection are lost. No later command of their clients follows: the
        // other node sends none before it knows what became of the earlier ones.
        coordination?.forgetRefusals(of: node)
        noteCoordinationLeader(at: moment)
    }

    mutating func coordinationTimeDidAdvance(at moment: Moment) {
        guard isReady, coordination != nil else { return }
        noteCoordinationLeader(at: moment)
        sessionTimeDidAdvance(at: moment)
        controllerTimeDidAdvance(at: moment)
        callCoordination { service, machine, directives in
            service.timeDidAdvance(to: moment, machine: machine, into: &directives)
        }
    }

    // MARK: Reads

    /// Asks for the log index that the reads of this turn have to wait for. A leader with a lease
    /// knows it at once.
    mutating func askCoordinationBarrier(at moment: Moment) {
        guard let barrier = coordination?.service.takeBarrier() else { return }
        askBarrier(barrier, at: moment)
    }

    private mutating func askBarrier(_ barrier: CoordinationBarrier, at moment: Moment) {
        if isPlanted(.readServedWithoutBarrier) {
            let index = coordination?.appliedThrough ?? .zero
            return callCoordination { service, machine, directives in
                service.readReached(
                    barrier, at: index, machine: machine, at: moment, into: &directives)
            }
        }
        guard let index = replicas.coordination?.leaseReadIndex(at: moment.monotonic) else {
            submit(
                Bytes(), to: GroupNumbers.coordination, as: .query, .harmless,
                for: .barrier(barrier), at: moment)
            return
        }
        callCoordination { service, machine, directives in
            service.readReached(
                barrier, at: index, machine: machine, at: moment, into: &directives)
        }
    }

    mutating func barrierEnded(
        _ barrier: CoordinationBarrier, _ result: RequestResult, at moment: Moment
    ) {
        let index: LogIndex?
        if case .done(let bytes) = result { index = Self.readIndex(bytes) } else { index = nil }
        callCoordination { service, machine, directives in
            if let index {
                service.readReached(
                    barrier, at: index, machine: machine, at: moment, into: &directives)
            } else {
                service.readFailed(barrier, at: moment, into: &directives)
            }
        }
    }

    static func readIndex(_ bytes: Bytes) -> LogIndex? {
        do throws(DecodeFailure) {
            return try CoordinationCounts(decoding: bytes).through
        } catch {
            // A node of another version answered. This one cannot tell what is committed.
            return nil
        }
    }

    // MARK: What the service wants

    mutating func carryOutCoordination(
        at moment: Moment, into directives: inout [NodeDirective]
    ) {
        let taken = coordination?.takeDirectives() ?? []
        for directive in taken {
            switch directive {
            case .send(let connection, let bytes):
                guard !sessionReceived(bytes, on: connection, at: moment) else { continue }
                directives.append(.sendToClient(connection, bytes))
            case .close(let connection):
                guard !sessionClosed(connection, at: moment) else { continue }
                coordination?.connections.remove(connection)
                directives.append(.closeClient(connection))
            case .pause(let connection): directives.append(.pauseClient(connection))
            case .resume(let connection): directives.append(.resumeClient(connection))
            case .propose(let command, let stream, let term):
                propose(command, of: stream, in: term, at: moment)
            case .readBarrier(let barrier): askBarrier(barrier, at: moment)
            case .tellLeader(let node, let sessions): sendTouches(sessions, to: node)
            case .reconfigure(let wanted): reconfigure(wanted, at: moment)
            case .word(let connection, let word):
                let vitals = coordinationVitals(at: moment)
                callCoordination { service, machine, directives in
                    service.answer(
                        word, on: connection, vitals: vitals, machine: machine, into: &directives)
                }
            case .observe(let observation):
                directives.append(.observe(.coordination(observation)))
            }
        }
        coordination?.reuse(taken)
    }

    /// Calls the service with the tree as it is now. Without a replica there is nothing to serve.
    mutating func callCoordination(
        _ body: (
            inout CoordinationServiceInstance, CoordinationMachine,
            inout [CoordinationServiceDirective]
        ) -> Void
    ) {
        guard let machine = replicas.coordination?.machine else { return }
        coordination?.call(machine, body)
    }
}
