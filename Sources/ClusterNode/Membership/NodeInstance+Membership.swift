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

/// What the membership group's outbox wants from the rest of the node.
extension NodeInstance {
    mutating func beginOutboxIfCaughtUp() {
        guard outbox.isCatchingUp,
            replicas.isCaughtUpLeader(of: GroupNumbers.membership) || isPlanted(.outboxSentInReplay)
        else { return }
        let chats = replicas.withMembership(of: GroupNumbers.membership) { $0.chatsInOutbox } ?? []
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
                outbox.read(replicas.nextChange(of: chat, in: membership), of: chat)
            case .reply(let result, let requester):
                router.reply(result, to: requester, in: membership, at: moment.monotonic)
            case .awaitRevocation(let index, let result, let requester):
                if isPlanted(.revocationAnsweredAtOnce) {
                    router.reply(result, to: requester, in: membership, at: moment.monotonic)
                    continue
                }
                revocations.await(
                    index, result, for: requester, in: membership, at: moment.monotonic)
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
}
