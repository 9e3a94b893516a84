import Base
import ClusterRequests
import CrossGroup
import HistoryStorage
import MessageWire
import Settings

/// Connects `BucketMaintenance`, which moves old attachments to the S3 bucket and deletes them
/// there, to the rest of the node.
///
/// No object is deleted while a backup runs. The backup's snapshots of the groups may still have
/// attachments that were deleted since, and it needs their objects.
extension NodeInstance {
    /// Starts the work that is due. After `clusterctl bucket off`, it also has each replica report
    /// when it has all attachment parts on its disk again, so that its group can stop using the
    /// bucket. Call it about once a second.
    mutating func maintainBucket(at moment: Moment) {
        guard takesPart, tables.isFormatServed else { return }
        advanceBucket(at: moment)
        guard stopping == nil else { return }
        let mayDelete = !backup.isOpen
        bucketMaintenance.call { maintenance, directives in
            maintenance.leave(replicas, mayDelete: mayDelete, into: &directives) {
                history.hasAllParts(of: $0, keptThrough: $1, where: $2)
            }
        }
    }

    /// Passes on the result of a directive. `ticket` identifies the work that it belongs to.
    mutating func continueBucket(
        _ ticket: BucketMaintenance.Ticket, with event: BucketMaintenance.Event, at moment: Moment
    ) {
        let (mayDelete, now) = (!backup.isOpen, moment.monotonic)
        bucketMaintenance.call {
            $0.handle(event, for: ticket, mayDelete: mayDelete, at: now, into: &$1)
        }
        if bucketMaintenance.read({ $0.isIdle }) { advanceBucket(at: moment) }
    }

    /// Starts the next work for the groups that this node leads. `owner` is the cluster id in the
    /// form in which the bucket stores it, to show which cluster the objects belong to.
    private mutating func advanceBucket(at moment: Moment) {
        let led = isFenced || stopping != nil ? [] : BucketMaintenance.led(among: replicas)
        guard !led.isEmpty || bucketMaintenance.read({ $0.hasGroups }),
            let owner = tables.clusterID?.ownerObject
        else { return }
        var given = BucketMaintenance.Circumstances(
            owner: owner, plan.settings.bucket)
        (given.mayDelete, given.lostPart) = (!backup.isOpen, history.partLostByBucket)
        let now = agreed(moment)
        bucketMaintenance.call { $0.advance(led, given, at: now, into: &$1) }
    }

    mutating func carryOutBucket(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(bucketMaintenance.takeDirectives())
        while !taken.isEmpty {
            switch taken.removeFirst() {
            case .request(let request, let ticket):
                startWork(.bucket(request), for: .maintenance(ticket), into: &directives)
            case .load(let part, let group, let ticket):
                read(WholePartReading(part), of: group, for: .maintenance(ticket), at: moment)
            case .propose(let command, let group, let ticket):
                let purpose = ticket.map(RequestPurpose.maintenance) ?? .unawaited
                submit(
                    .groupCommand(.attachment(.bucket(command)), group), for: purpose, at: moment)
            case .observe(let group, let event): observations.append(.bucket(group, event))
            }
        }
        bucketMaintenance.reuse(taken.finish())
    }
}
