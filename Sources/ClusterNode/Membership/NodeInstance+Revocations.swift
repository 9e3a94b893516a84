import Base
import Controller
import Coordination
import Gateway
import Membership
import Peering
import Placement
import Replication
import Settings
import ZooKeeperWire

/// What the revocation of tokens wants from the rest of the node.
extension NodeInstance {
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
                submit(
                    MembershipQuery.revocations(after: index).encoded(), to: membership,
                    as: .query, .harmless, for: .revocations, at: moment)
            case .revoke(let list):
                gateway.call { $0.revoke(list, at: moment, into: &$1) }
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
        if let index = replicas.coordination?.leaseReadIndex(at: moment.monotonic) {
            return revocations.mustApply(index, for: requester)
        }
        submit(
            Bytes(), to: GroupNumbers.coordination, as: .query, .harmless,
            for: .treeIndex(requester), at: moment)
    }

    mutating func treeIndexFound(_ result: RequestResult, for requester: Requester) {
        var index: LogIndex?
        if case .done(let bytes) = result { index = Self.readIndex(bytes) }
        revocations.mustApply(index, for: requester)
    }

    /// Answers the calls whose revocations are known everywhere.
    mutating func settleRevocations(at moment: Moment) {
        guard revocations.hasCalls else { return }
        let isAlone = coordination == nil
        revocations.settle(
            registered: isAlone ? plan.nodes.map(\.id) : registeredNodes ?? plan.nodes.map(\.id),
            applied: isAlone ? .zero : replicas.coordination?.applied ?? .zero,
            at: moment.monotonic)
    }
}
