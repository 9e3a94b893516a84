import Admin
public import Base
import ClusterRequests
import CrossGroup
import NodeReplicas
import Placement
import Replication
import ZooKeeperWire

/// How the node itself uses the coordination tree: through its own session, and for operators.
extension NodeInstance {
    /// The registered nodes, from this node's replica of the tree; nil without a replica.
    public var registeredNodes: [NodeID]? { replicas.tree?.registeredNodes }

    /// Whether this incarnation of the node is registered, as far as it knows.
    public var isRegistered: Bool { coordination?.session.stage == .registered }

    /// Whether this node has closed its own ZooKeeper session to stop. It is also true without a
    /// replica of the tree, since the node then has no session.
    @inline(never) var hasLeft: Bool {
        coordination?.session.stage == .left || !replicas.hasReplica(of: GroupNumbers.coordination)
    }

    /// Changes the cluster's tables, all or nothing. `tableChangeFinished` gets the result. Returns
    /// false while this node has no session.
    mutating func changeTables(
        _ operations: [MultiOperation], for change: TableChange, at moment: Moment
    ) -> Bool {
        guard let send = coordination?.changeTables(operations, for: change) else { return false }
        carryOutSession([send], at: moment)
        return true
    }

    mutating func carryOutSession(_ directives: [ClusterSession.Directive]?, at moment: Moment) {
        for directive in directives ?? [] {
            switch directive {
            case .connect(let connection):
                guard replicas.hasTree else { continue }
                coordination?.connectSession(connection, at: moment)
            case .send(let bytes):
                guard let connection = coordination?.session.connection else { return }
                coordination?.received(
                    bytes, on: connection, machine: replicas.tree, at: moment)
            case .disconnect(let connection): coordination?.closed(connection)
            case .touch(let session): touch(session, at: moment)
            case .renew: renewSession(at: moment)
            case .finished(let change, let error): tableChangeFinished(change, error, at: moment)
            }
        }
    }

    // MARK: Operators' reads

    /// Begins an operator's read. The node first asks the leader for a read index (`treeIndex`), so
    /// that the read is linearizable.
    mutating func readTree(
        _ subject: TreeSubject, for connection: ConnectionID, at moment: Moment
    ) {
        let group = GroupNumbers.coordination
        let refusal = PendingTreeReads.refusal(
            of: subject, replicas: replicas, node: plan.node, voters: router.voters(of: group))
        if let refusal { return respond(refusal, toOperator: connection) }
        submit(.treeIndex, for: .treeRead(connection, subject), at: moment)
    }

    /// Takes the leader's response to `readTree`: a failure, or the read index, up to which this
    /// node has to apply the log before it answers.
    mutating func treeReadBarrierEnded(
        _ subject: TreeSubject, for connection: ConnectionID,
        _ response: ClusterResponse, at moment: Moment
    ) {
        if case .failed(let failure) = response {
            return respond(PendingTreeReads.refusal(afterBarrier: failure), toOperator: connection)
        }
        guard let index = response.treeIndex else { unreachable("a tree index is \(response)") }
        treeReads.wait(connection, for: subject, through: index, at: moment.monotonic)
        answerTreeReads(at: moment)
    }

    mutating func answerTreeReads(at moment: Moment) {
        guard !treeReads.isEmpty else { return }
        let voters = router.voters(of: GroupNumbers.coordination)
        let responses = treeReads.answer(
            from: replicas, node: plan.node, voters: voters, at: agreed(moment).wall)
        for (answer, connection) in responses { respond(answer, toOperator: connection) }
    }

    mutating func expireTreeReads(at now: Instant) {
        let responses = treeReads.expire(on: plan.node, at: now)
        for (answer, connection) in responses { respond(answer, toOperator: connection) }
    }
}
