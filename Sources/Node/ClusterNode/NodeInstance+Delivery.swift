import Base
import ClusterRequests
import CrossGroup
import EntryDelivery
import Gateway
import Membership
import MembershipWire
import MessageWire
import NodeReplicas
import Peering
import Placement
import Replication
import Settings

/// Connects two components to the rest of the node. `DeliveryStreams` brings new entries and
/// account events from each group's leader to the nodes on which their readers are connected.
/// `RevocationGuard` makes sure that every node knows the revoked tokens.
extension NodeInstance {
    /// Subscribes to each message group to which this node is not subscribed, as soon as its leader
    /// is known.
    mutating func renewSubscriptions(at now: Instant) {
        delivery.renew(
            replicas: replicas, at: now, leaderOf: { router.leader(of: $0) },
            isLinked: { peers.isOpen($0, .bulk) })
    }

    /// Sends the newly applied entries to the subscribed nodes. The closure names the nodes whose
    /// connection has more than `bytes` waiting to be sent.
    mutating func streamEntries(at now: Instant) {
        // If the closure captured the node, the compiler would copy `replicas` and `peers`.
        let (connected, backlogs) = (gateway.read { $0.connected }, peers.bulkBacklogs)
        delivery.endTurn(replicas: replicas, connected: connected, at: now) { bytes in
            backlogs.isEmpty ? [] : backlogs.compactMap { $0.value > bytes ? $0.key : nil }
        }
    }

    mutating func carryOutDelivery(at moment: Moment) {
        var taken = Drain(delivery.takeDirectives())
        while !taken.isEmpty { carryOut(taken.removeFirst(), at: moment) }
        delivery.reuse(taken.finish())
    }

    private mutating func carryOut(_ directive: DeliveryStreams.Directive, at moment: Moment) {
        switch directive {
        case .send(let section, let node):
            if section.kind == .subscribe {
                gateway.call { gateway, _ in gateway.subscribed(to: section.group, at: node) }
            }
            peers.send(section, to: node, over: .bulk)
        case .deliver(let events, let group):
            for event in events {
                let delivery = Delivery(group: group, event: event)
                gateway.call { $0.delivered(delivery, at: moment, into: &$1) }
            }
        case .deliverAccount(.updated(let user, let update), _):
            gateway.call { $0.delivered(update, to: user, at: moment, into: &$1) }
        case .deliverAccount(.revoked(let revocation), let group):
            revocations.arrived(revocation, in: group, at: moment.monotonic)
        case .deliverAccount(.tokensVoided, let group): revocations.tokensVoided(in: group)
        case .deliverAccount(.audienceChanged(let user, let watchers), _):
            gateway.call { gateway, _ in gateway.audienceChanged(of: user, watchers) }
        case .deliverAccount(.accountChanged(let user, let event, let logIn), _):
            gateway.call {
                $0.accountChanged(of: user, event, except: logIn, at: moment, into: &$1)
            }
        case .eraBegan(let group):
            revocations.groupRecovered(group)
            forgetRevocationIndexes(of: group, at: moment)
        case .recovered(let group):
            revocations.streamInterrupted(of: group)
            gateway.call { $0.groupRecovered(group, at: moment, into: &$1) }
        case .interrupted(let group, let index):
            revocations.streamInterrupted(of: group)
            revocationsTimeDidAdvance(at: moment)
            gateway.call { $0.deliveryInterrupted(group, since: index, at: moment, into: &$1) }
        case .subscribed(let group): revocations.subscribed(to: group, at: moment.monotonic)
        case .advanced(let group, let index):
            revocations.advanced(group, through: index, at: moment.monotonic)
            gateway.call { $0.streamed(group, through: index, at: moment, into: &$1) }
        case .succeeded(let parent, let shares) where GroupNumbers.storesAccounts(parent):
            revocations.succeeded(parent, by: shares, at: moment.monotonic)
            gateway.call { $0.accountsSucceeded(parent, by: shares, at: moment, into: &$1) }
        case .succeeded(let parent, let shares):
            let groups = shares.map(\.group)
            gateway.call { $0.groupSucceeded(parent, by: groups, at: moment, into: &$1) }
        case .groups(let groups):
            gateway.call { $0.streamingGroupsChanged(to: groups, at: moment, into: &$1) }
        case .findLeader(let group): sendToPeers(LeaderSearch.askVoters(facts(of: group)))
        }
    }

    // MARK: Revocations

    /// Whether the node is not fenced, can serve in the cluster's format, and has read a list of
    /// revoked tokens. Otherwise it rejects clients.
    public var acceptsClients: Bool {
        !isFenced && tables.isFormatServed && revocations.mayServe
    }

    /// Tells the gateway whether to reject all clients, and which partitions of accounts it must
    /// not serve yet, because this node has not read their revoked tokens.
    mutating func fenceGateway(at moment: Moment) {
        let isFenced: Bool = !acceptsClients
        let unread: [PartitionRange] = revocations.unread + revocations.awaitingEpoch
        if !isFenced { hasServed = true }
        gateway.call { $0.setFenced(isFenced, at: moment, into: &$1) }
        gateway.call { $0.awaitRevocations(of: unread, at: moment, into: &$1) }
    }

    /// The group was recovered. Its users wait until this node has read its list again.
    private mutating func forgetRevocationIndexes(of group: ReplicaGroupID, at moment: Moment) {
        gateway.call { gateway, _ in gateway.eraBegan(in: group) }
        if GroupNumbers.storesAccounts(group) { fenceGateway(at: moment) }
    }

    mutating func revocationsTimeDidAdvance(at moment: Moment) {
        if isConfirmed { revocations.readIfDue(at: moment.monotonic) }
    }

    mutating func carryOutRevocations(at moment: Moment) {
        var taken = Drain(revocations.takeDirectives())
        while !taken.isEmpty {
            switch taken.removeFirst() {
            case .read(let group, let index):
                let request = ClusterRequest.lookUpIn(.revocations(after: index), group)
                submit(request, for: .revocations(group), at: moment)
            case .revoke(let list): gateway.call { $0.revoke(list, at: moment, into: &$1) }
            case .confirm(let epoch, let range):
                gateway.call { $0.revocationsRead(of: range, in: epoch, at: moment, into: &$1) }
                fenceGateway(at: moment)
            case .forgetIndexes(let group): forgetRevocationIndexes(of: group, at: moment)
            case .serve: fenceGateway(at: moment)
            case .acknowledge(let index, let group, let isPeriodic):
                acknowledge(index, to: group, isPeriodic: isPeriodic)
            case .askTreeIndex(let requester):
                submit(.treeIndex, for: .registrations(requester), at: moment)
            case .reply(let result, let requester, let group):
                router.reply(result, to: requester, in: group, at: moment.monotonic)
            }
        }
        revocations.reuse(taken.finish())
    }

    /// Tells the group's leader that this node knows its revocations up to `index`. In a large
    /// cluster, a periodic acknowledgement may wait to share a frame with other messages.
    private mutating func acknowledge(_ index: LogIndex, to group: ReplicaGroupID, isPeriodic: Bool)
    {
        guard let leader = router.leader(of: group) else { return }
        let epoch: TokenEpoch? = revocations.epoch(of: group)
        if leader == plan.node { return countAcknowledgement(index, epoch, of: group, by: leader) }
        var writer = ByteWriter()
        writer.write(index)
        if let epoch, tables.format.has(.endedCredentials) { writer.write(epoch) }
        let isLarge = peers.nodes.count > plan.settings.peering.smallClusterNodesMaximum
        peers.sendBulk(
            .revocationsKnown, writer.take(), of: group, to: leader,
            isDeferrable: isPeriodic && isLarge)
    }

    /// Takes a node's acknowledgement of the revocations up to `index`. It does not count if it may
    /// come from before a recovery, whose log indexes mean other entries.
    ///
    /// - Parameter epoch: the token epoch in which that node accepts tokens. Nil if it accepts
    ///   none, or if the cluster's format has no such field.
    mutating func countAcknowledgement(
        _ index: LogIndex, _ epoch: TokenEpoch?, of group: ReplicaGroupID, by node: NodeID
    ) {
        guard index <= replicas.lastIndex(of: group),
            epoch == nil || epoch == replicas.tokenEpoch(of: group)
        else { return }
        revocations.acknowledged(index, of: group, by: node)
    }

    /// A call that revokes tokens waits until all nodes that are registered as running know of the
    /// revocation. This answers the calls for which they do.
    mutating func settleRevocations(at moment: Moment) {
        guard revocations.hasCalls else { return }
        revocations.settle(
            registered: registeredNodes ?? tables.nodes.map(\.id),
            applied: replicas.applied(of: GroupNumbers.coordination),
            at: moment.monotonic, hasEnded: { [replicas] in replicas.end(of: $0) != nil })
    }
}
