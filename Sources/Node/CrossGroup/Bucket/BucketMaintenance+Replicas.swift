public import Base
import MessageWire
public import Messages
public import NodeReplicas
import Raft

extension BucketMaintenance {
    /// Returns whether this node's durable snapshot of the group includes the flush with the given
    /// number, and its disk has every attachment part that the predicate selects.
    public typealias DiskCheck = (ReplicaGroupID, UInt64, (AttachmentPart) -> Bool) -> Bool

    /// The states of the message groups that this node leads and that use an S3 bucket, for
    /// `advance`.
    public static func led(among replicas: ReplicaSet) -> [MessageMachine] {
        replicas.servedGroups.compactMap { group in
            guard replicas.withMachine(of: group, { $0.bucketLedger != nil }) == true,
                replicas.isCaughtUpLeader(of: group)
            else { return nil }
            return replicas.withMachine(of: group) { (machine: borrowing MessageMachine) in
                copy machine
            }
        }
    }

    /// Takes the next step in giving up the bucket, after an operator has turned it off. Call it
    /// about once a second, also on followers.
    ///
    /// Each replica reports through the log that it has fetched all attachment parts back from the
    /// bucket. The leader stops using the bucket only when all current replicas have done so,
    /// because the operator then deletes the objects.
    ///
    /// - Parameter mayDelete: false while a backup may still need the objects.
    public func leave(
        _ replicas: ReplicaSet, mayDelete: Bool, into directives: inout [Directive],
        hasAllParts: DiskCheck
    ) {
        for group in replicas.groups {
            // The ledger is the group's record of what it has in the bucket. Its `returnFlush` is
            // the flush from which the disks need all parts again.
            guard case let ledger?? = replicas.withMachine(of: group, { $0.bucketLedger }),
                let flush = ledger.returnFlush, !ledger.isFlushOrdered, !replicas.hasEnded(group),
                let raft = replicas.raft(of: group)
            else { continue }
            let own = raft.identity.replica
            if !ledger.returned.contains(own) {
                guard hasAllParts(group, flush, ledger.isCold) else { continue }
                directives.append(.propose(.step(.returned(own), epoch: ledger.epoch), group, nil))
            } else if replicas.isCaughtUpLeader(of: group), mayDelete,
                raft.configuration.members.allSatisfy({ ledger.returned.contains($0.replica) })
            {
                directives.append(.propose(.step(.finish, epoch: ledger.epoch), group, nil))
                directives.append(.observe(group, .left))
            }
        }
    }
}
