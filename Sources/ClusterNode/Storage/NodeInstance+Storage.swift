import Base
import HistoryStorage
import LogStorage
import Raft
import Replication

/// What the node's storage reports, and what it wants written.
extension NodeInstance {
    mutating func carryOutStorage(at moment: Moment, into directives: inout [NodeDirective]) {
        let taken = storage.takeDirectives()
        for directive in taken {
            switch directive {
            case .disk(let lane, let steps): directives.append(.storage(lane, steps))
            case .replicaCreated(let group, let replica, let requester):
                addEmptyReplica(replica, of: group, requester: requester, at: moment)
            case .durable(let group, let awaited):
                drive(group, .recordsPersisted(awaited), at: moment)
                snapshotRecorded(awaited, of: group)
            case .recovered: beginIfReady(at: moment)
            case .marksSaved:
                rollback.didSave()
                finishRepairs(rewritten: LogMarks.file)
            case .marksPostponed: rollback.couldNotSave(at: moment.monotonic)
            case .logLeft: directives.append(.restart)
            case .snapshotSaved(let material, let replica, let file):
                snapshotSaved(material, replica, file, at: moment)
            case .snapshotWanted(let group): drive(group, .snapshotWanted, at: moment)
            case .snapshotPostponed(let group, let bytes):
                observations.append(.snapshotPostponed(group, bytes: bytes))
            case .snapshotPossible(let group, let replica):
                guard replicas.replicaID(of: group) == replica else { continue }
                drive(group, .snapshotPossible, at: moment)
            case .arrivalDropped(let group, let replica, let position):
                guard replicas.replicaID(of: group) == replica else { continue }
                drive(group, .arrivalDropped(position), at: moment)
            }
        }
        storage.reuse(taken)
    }

    private mutating func snapshotRecorded(_ awaited: AwaitedRecords, of group: ReplicaGroupID) {
        switch awaited {
        case .write: break
        case .arrived(let position):
            delivery.snapshotInstalled(in: group, applied: replicas.applied(of: group))
            storage.snapshotNamed(position, of: group)
        case .kept(let position): storage.snapshotNamed(position, of: group)
        }
    }

    private mutating func snapshotSaved(
        _ material: SnapshotMaterial, _ replica: ReplicaID, _ file: FileName, at moment: Moment
    ) {
        guard replicas.replicaID(of: material.group) == replica else {
            return storage.discard(file, of: material.group)
        }
        finishRepairs(rewritten: file)
        observations.append(
            .snapshotKept(material.group, material.position.index, bytes: material.body.count))
        drive(material.group, .snapshotSaved(material, as: file), at: moment)
    }
}
