import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import Hooks
import MembershipWire
import MessageWire
import NodeReplicas
import Placement
import Replication
import Settings

/// Connects the requests about accounts (`AccountRequests`), the outboxes and the cross-partition
/// commands to the rest of the node.
extension NodeInstance {
    mutating func carryOutAccountRequests(at moment: Moment) {
        var taken = Drain(accountRequests.takeDirectives())
        while !taken.isEmpty { carryOut(taken.removeFirst(), at: moment) }
        accountRequests.reuse(taken.finish())
    }

    private mutating func carryOut(
        _ directive: AccountRequests<RequestPurpose>.Directive, at moment: Moment
    ) {
        switch directive {
        case .send(let request, let step):
            let purpose: RequestPurpose = accountRequests.purpose(of: step) ?? .unawaited
            var handling = handling(request.repetition, for: purpose)
            // A later step of a change counts as the node's own request, so that it is not refused
            // under load. A refusal would leave the change half done, and the retry would add to
            // the load.
            if request.continuesChange { handling.origin = .node }
            router.submit(
                request.payload, to: request.place, as: request.kind, handling, for: .step(step),
                at: moment.monotonic)
        case .answer(let response, let purpose): finish(purpose, with: response, at: moment)
        }
    }

    mutating func sendCrossPartitionCommands(at moment: Moment) {
        for (id, request) in crossPartitionDispatcher.takeRequests(
            tables.accounts, readBatch: replicas.crossPartitionBatch)
        {
            submit(request, for: .crossPartition(id), at: moment)
        }
    }

    mutating func carryOutOutboxes(at moment: Moment) {
        let (group, taken) = outboxes.takeDirectives(following: tables.partitions)
        for directive in taken {
            switch directive {
            case .apply(let record):
                submit(
                    .command(.change(record), chat: record.chat),
                    for: .applyChange(record.chat, version: record.version), at: moment)
            case .remove(let chat, let version, let seq):
                let change = BackupSource.HeldChange(chat: chat, version: version, seq: seq)
                // While a backup captures the groups, it delays the removal, so that the captured
                // outbox has every change that a captured message group lacks.
                if !backup.holds(change) { removeFromOutbox(change, at: moment) }
            case .read(let chat):
                let change = replicas.nextChange(of: chat, in: group)
                outboxes.call(group) { $0.read(change, of: chat) }
            case .reply(let result, let requester):
                router.reply(result, to: requester, in: group, at: moment.monotonic)
            case .awaitRevocation(let index, let result, let requester):
                if isPlanted(.revocationAnsweredAtOnce) {
                    router.reply(result, to: requester, in: group, at: moment.monotonic)
                    break
                }
                revocations.await(index, result, for: requester, in: group, at: moment.monotonic)
            case .reportRefusal(let chat, let version, let reply):
                observations.append(.outboxStuck(chat, version: version, what: reply))
            }
        }
        outboxes.reuse(taken, of: group)
    }

    /// Proposes to remove an applied change from the outbox. If this node no longer sends the
    /// chat's changes, it leaves that to the node that does.
    mutating func removeFromOutbox(_ change: BackupSource.HeldChange, at moment: Moment) {
        let (chat, version) = (change.chat, change.version)
        guard let group = outboxes.group(of: chat) else { return }
        submit(
            .recordIn(.delivered(chat: chat, version: version, seq: change.seq), group),
            for: .removeRecord(chat, version: version), at: moment)
    }

    /// Stops sending the group's outbox and cross-partition commands, because this node no longer
    /// leads it.
    mutating func stopSending(for group: ReplicaGroupID) {
        outboxes.leadershipEnded(of: group, in: replicas)
        crossPartitionDispatcher.stop(group)
        // When this node leads the group again, it must check anew that the group stores a position
        // for each hook: a recovery may have replaced the group's state by then.
        hooks.preparedGroups[group] = nil
    }
}
