import Base
import ChatTypes
import Controller
import Coordination
import Gateway
import Membership
import Messages
import Peering
import Placement
import Replication
import Settings
import ZooKeeperWire

/// What the membership group's outbox and the revocation of tokens want from the rest of the node.
extension NodeInstance {
    // MARK: The outbox

    mutating func beginOutboxIfCaughtUp() {
        guard outbox.isCatchingUp,
            replicas.isCaughtUpLeader(of: GroupNumbers.membership) || isPlanted(.outboxSentInReplay)
        else { return }
        let chats = replicas.withMembership { $0.chatsInOutbox } ?? []
        outbox.caughtUp(outbox: chats, partitions: tables.partitions)
    }

    mutating func carryOutOutbox(at moment: Moment) {
        let membership = GroupNumbers.membership
        outbox.follow(tables.partitions)
        let taken = outbox.takeDirectives()
        for directive in taken {
            switch directive {
            case .apply(let record):
                submit(
                    .command(.change(record), chat: record.chat),
                    for: .applyChange(record.chat, version: record.version), at: moment)
            case .remove(let chat, let version, let seq):
                let change = BackupSource.HeldChange(chat: chat, version: version, seq: seq)
                if !backup.holds(change) { removeFromOutbox(change, at: moment) }
            case .read(let chat):
                outbox.read(replicas.nextChange(of: chat), of: chat)
            case .reply(let result, let requester):
                router.reply(result, to: requester, in: membership, at: moment.monotonic)
            case .awaitRevocation(let index, let result, let requester):
                if isPlanted(.revocationAnsweredAtOnce) {
                    router.reply(result, to: requester, in: membership, at: moment.monotonic)
                    continue
                }
                revocations.await(index, result, for: requester, at: moment.monotonic)
            case .reportRefusal(let chat, let version, let reply):
                observations.append(.outboxStuck(chat, version: version, what: reply))
            }
        }
        outbox.reuse(taken)
    }

    mutating func removeFromOutbox(_ change: BackupSource.HeldChange, at moment: Moment) {
        let (chat, version) = (change.chat, change.version)
        submit(
            .record(.delivered(chat: chat, version: version, seq: change.seq)),
            for: .removeRecord(chat, version: version), at: moment)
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
