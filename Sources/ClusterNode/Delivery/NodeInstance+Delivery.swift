import Base
import Gateway
import Membership
import Peering
import Placement
import Replication
import Settings

/// What the delivery of entries and the revocation of tokens want from the rest of the node.
extension NodeInstance {
    /// Subscribes to each message group to which this node is not subscribed, as soon as its leader
    /// is known.
    mutating func renewSubscriptions(at now: Instant) {
        delivery.renew(replicas: replicas, router: router, peers: peers, at: now)
    }

    mutating func carryOutDelivery(at moment: Moment) {
        let taken = delivery.takeDirectives()
        for directive in taken {
            switch directive {
            case .send(let section, let node): peers.send(section, to: node, over: .bulk)
            case .deliver(let delivery):
                gateway.call { $0.delivered(delivery, at: moment, into: &$1) }
            case .deliverAccount(.updated(let user, let update)):
                gateway.call { $0.delivered(update, to: user, at: moment, into: &$1) }
            case .deliverAccount(.revoked(let revocation)):
                revocations.arrived(revocation, at: moment.monotonic)
            case .deliverAccount(.tokensVoided): revocations.tokensVoided()
            case .deliverAccount(.audienceChanged(let user, let watchers)):
                gateway.call { gateway, _ in gateway.audienceChanged(of: user, watchers) }
            case .recovered(let group):
                if group == plan.membershipGroup?.id { revocations.groupRecovered() }
                gateway.call { $0.groupRecovered(group, at: moment, into: &$1) }
            case .interrupted(let group, let index):
                if group == plan.membershipGroup?.id {
                    revocations.streamInterrupted()
                    revocationsTimeDidAdvance(at: moment)
                }
                gateway.call {
                    $0.deliveryInterrupted(group, since: index, at: moment, into: &$1)
                }
            case .advanced(let group, let index):
                if group == plan.membershipGroup?.id {
                    revocations.advanced(through: index, at: moment.monotonic)
                }
                gateway.call { $0.streamed(group, through: index, at: moment, into: &$1) }
            case .succeeded(let parent, let successors):
                gateway.call { $0.groupSucceeded(parent, by: successors, at: moment, into: &$1) }
            case .groups(let groups):
                gateway.call { $0.streamingGroupsChanged(to: groups, at: moment, into: &$1) }
            case .findLeader(let group): sendToPeers(LeaderSearch.ask(facts(of: group)))
            }
        }
        delivery.reuse(taken)
    }

    // MARK: Revocations

    /// Whether the node is registered and knows which tokens were revoked. Others reject clients.
    public var acceptsClients: Bool {
        if isPlanted(.revocationsReadTooLate) { return !isFenced }
        return !isFenced && (revocations.mayServe || plan.membershipGroup == nil)
    }

    mutating func fenceGateway(at moment: Moment) {
        let isFenced = !acceptsClients
        gateway.call { $0.setFenced(isFenced, at: moment, into: &$1) }
    }

    mutating func revocationsTimeDidAdvance(at moment: Moment) {
        guard isReady, !isFenced, plan.membershipGroup != nil else { return }
        revocations.readIfDue(at: moment.monotonic)
    }

    mutating func carryOutRevocations(at moment: Moment) {
        guard let membership = plan.membershipGroup?.id else { return }
        let taken = revocations.takeDirectives()
        for directive in taken {
            switch directive {
            case .read(let index):
                submit(.lookUp(.revocations(after: index)), for: .revocations, at: moment)
            case .revoke(let list):
                gateway.call { $0.revoke(list, at: moment, into: &$1) }
            case .confirm(let epoch):
                gateway.call { $0.revocationsRead(in: epoch, at: moment, into: &$1) }
            case .serve: fenceGateway(at: moment)
            case .acknowledge(let index): acknowledge(index, to: router.leader(of: membership))
            case .askTreeIndex(let requester): askTreeIndex(for: requester, at: moment)
            case .reply(let result, let requester):
                router.reply(result, to: requester, in: membership, at: moment.monotonic)
            }
        }
        revocations.reuse(taken)
    }

    private mutating func acknowledge(_ index: LogIndex, to leader: NodeID?) {
        guard let leader, let membership = plan.membershipGroup?.id else { return }
        guard leader != plan.node else { return revocations.acknowledged(index, by: leader) }
        let section = PeerSection(
            kind: .revocationsKnown, group: membership, body: index.encoded())
        peers.send(section, to: leader, over: .bulk)
    }

    /// Without a coordination group, every configured node must know of a revocation.
    private mutating func askTreeIndex(for requester: Requester, at moment: Moment) {
        guard coordination != nil else { return revocations.mustApply(.zero, for: requester) }
        if let index = replicas.treeLeaseIndex(at: moment.monotonic) {
            return revocations.mustApply(index, for: requester)
        }
        submit(.treeIndex, for: .registrations(requester), at: moment)
    }

    /// Answers the calls whose revocations are known everywhere.
    mutating func settleRevocations(at moment: Moment) {
        guard revocations.hasCalls else { return }
        let isAlone = coordination == nil
        revocations.settle(
            registered: isAlone
                ? tables.nodes.map(\.id) : registeredNodes ?? tables.nodes.map(\.id),
            applied: isAlone ? .zero : replicas.applied(of: GroupNumbers.coordination),
            at: moment.monotonic)
    }
}
