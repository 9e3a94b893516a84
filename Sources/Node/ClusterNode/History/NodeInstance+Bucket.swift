import Base
import ClusterRequests
import CrossGroup
import HistoryStorage
import MessageWire
import Messages
import NodeReplicas
import Settings

/// What `BucketUpkeep` wants from the rest of the node.
extension NodeInstance {
    /// Call it about once a second.
    mutating func tendBucket(at moment: Moment) {
        guard isReady, tables.format >= .fifth else { return }
        advanceBucket(at: moment)
        guard stopping == nil else { return }
        let wanted = bucketUpkeep.leave(replicas) {
            history.hasAllParts(of: $0, keptThrough: $1, where: $2)
        }
        bucketDirectives += wanted
    }

    mutating func continueBucket(
        _ ticket: BucketUpkeep.Ticket, with event: BucketUpkeep.Event, at moment: Moment
    ) {
        bucketUpkeep.isDeletingPaused = backup.isOpen
        let wanted = bucketUpkeep.handle(event, for: ticket, at: moment.monotonic)
        bucketDirectives += wanted
        if bucketUpkeep.isIdle { advanceBucket(at: moment) }
    }

    private mutating func advanceBucket(at moment: Moment) {
        guard let owner = tables.clusterID?.ownerObject else { return }
        let led = isFenced || stopping != nil ? [] : BucketUpkeep.led(among: replicas)
        let (settings, now) = (plan.settings.bucket, agreed(moment))
        bucketUpkeep.isDeletingPaused = backup.isOpen
        let wanted = bucketUpkeep.advance(led, owner: owner, settings, at: now)
        bucketDirectives += wanted
    }

    mutating func carryOutBucket(at moment: Moment, into directives: inout [NodeDirective]) {
        let taken = bucketDirectives
        bucketDirectives = []
        for directive in taken {
            switch directive {
            case .request(let request, let ticket):
                startWork(.bucket(request), for: .upkeep(ticket), into: &directives)
            case .load(let part, let group, let ticket):
                read(WholePartReading(part), of: group, for: .upkeep(ticket), at: moment)
            case .propose(let command, let group, let ticket):
                let purpose = ticket.map(RequestPurpose.upkeep) ?? .unawaited
                submit(
                    .groupCommand(.attachment(.bucket(command)), group), for: purpose, at: moment)
            case .observe(let group, let event): observations.append(.bucket(group, event))
            }
        }
    }
}
