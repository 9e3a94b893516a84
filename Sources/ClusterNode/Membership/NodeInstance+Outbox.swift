import Base
import ChatTypes
import Membership
import Messages
import Placement
import Replication
import Settings

/// What the delivery of membership changes wants from the rest of the node.
extension NodeInstance {
    mutating func carryOutOutbox(at moment: Moment) {
        guard let membership = plan.membershipGroup?.id else {
            unreachable("an outbox without a membership group")
        }
        let taken = outbox.takeDirectives()
        for directive in taken {
            switch directive {
            case .apply(let record):
                submit(
                    MessageCommand.change(record).encoded(),
                    to: group(of: record.chat), as: .command, .harmless,
                    for: .applyChange(record.chat, version: record.version), at: moment)
            case .remove(let chat, let version, let seq):
                let change = BackupSource.HeldChange(chat: chat, version: version, seq: seq)
                if !backup.holds(change) { removeFromOutbox(change, at: moment) }
            case .read(let last): outbox.read(readOutbox(of: membership, after: last))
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
        guard let membership = plan.membershipGroup?.id else { return }
        let (chat, version) = (change.chat, change.version)
        submit(
            MembershipCommand.delivered(chat: chat, version: version, seq: change.seq).encoded(),
            to: membership, as: .command, .harmless, for: .removeRecord(chat, version: version),
            at: moment)
    }

    /// A page of the changes that the membership group has decided and the message groups may lack,
    /// as this node's replica has them.
    func readOutbox(of group: ReplicaGroupID, after chat: ChatID) -> [MembershipChange] {
        let query = MembershipQuery.outbox(after: chat, limit: OutboxDispatcher.pageChanges)
        guard let bytes = replicas.answer(query.encoded(), of: group) else { return [] }
        do throws(DecodeFailure) {
            guard case .outbox(let records) = try MembershipAnswer(decoding: bytes) else {
                return []
            }
            return records
        } catch {
            unreachable("this node's own outbox does not decode: \(error)")
        }
    }

    func group(of chat: ChatID) -> ReplicaGroupID { tables.partitions.group(of: chat) }
}
