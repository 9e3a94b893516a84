import FaultTesting
import LogStorage
import Base

/// How the process ends.
enum LogCrash: Sendable {
    /// Written data remains in the kernel's memory.
    case kill
    /// Each write that was not synced is lost, torn or kept.
    case powerLoss
    /// A power cut during which a write goes to the wrong place.
    case misdirectedWrite
}

/// Crashes, and what recovery must find after them.
extension LogRun {
    mutating func injectFault() {
        faultsCount += 1
        switch chance.below(8) {
        case 0...2: crash(.kill)
        case 3...4: crash(.powerLoss)
        case 5: crash(.misdirectedWrite)
        default: damage()
        }
    }

    mutating func crash(_ kind: LogCrash) {
        transcript.record(now, "the process ends by \(kind)")
        switch kind {
        case .kill: break
        case .powerLoss: disk.losePower(random: &chance)
        case .misdirectedWrite:
            if let place = disk.misdirectUnsynchronized(random: &chance) {
                transcript.record(now, "a write is misdirected to \(place)")
            }
            disk.losePower(random: &chance)
        }
        recover(after: kind)
    }

    /// The next process recovers from the disk. It must find everything that was acknowledged, and
    /// of the rest a prefix in the order of writing.
    mutating func recover(after kind: LogCrash) {
        guard let recovery = restart() else { return }
        if let damage = recovery.damage.first {
            return recordViolation("DamageIsReal", "after \(kind): \(damage)")
        }
        let found = recovery.groups.requiredState
        let survivor = candidates.last { model.groups(through: $0).requiredState == found }
        guard let survivor else {
            return recordViolation(
                "AcknowledgedIsKept",
                "no prefix with all up to \(acknowledged) is what was found: "
                    + Self.summary(of: found) + "; written: " + Self.summary(of: model.groups))
        }
        model.keep(through: survivor, acknowledged: acknowledged, tail: recovery.token)
        begin(recovery)
    }

    /// The batches that may be the last one that recovery finds.
    private var candidates: [StorageToken] {
        var tokens = [acknowledged]
        for written in model.records
        where written.token > acknowledged && written.token != tokens[tokens.count - 1] {
            tokens.append(written.token)
        }
        return tokens
    }

    mutating func restart() -> Recovery? {
        incarnation += 1
        logLane = []
        bulkLane = []
        transcript.mix(0x57A7, incarnation)
        let identity = LogIdentity(
            cluster: LogIdentity.hash(ofClusterName: "simulated"), node: NodeID(1),
            incarnation: Incarnation(incarnation))
        do throws(LogStorageFailure) {
            return try WriteAheadLog.recover(
                from: StoredFiles(disk.contents, unreadable: disk.unreadable),
                identity: identity, settings: settings, random: random.stream(incarnation))
        } catch {
            recordViolation("LogOpens", "\(error)")
            return nil
        }
    }

    mutating func begin(_ recovery: Recovery) {
        log = recovery.log
        acknowledged = StorageToken(.log, number: 0)
        logLane = recovery.directives
        batches.forget()
        for (id, group) in recovery.groups {
            histories[id, default: ReplicaHistory()].begin(with: group)
            checkRetained(id, group)
        }
    }

    private mutating func checkRetained(_ id: ReplicaGroupID, _ group: RecoveredGroup) {
        var expected = group.baseIndex.next
        for entry in group.retained + group.entries {
            guard entry.index == expected else {
                return recordViolation(
                    "LogIsContiguous", "\(id) has \(entry.index) for \(expected)")
            }
            expected = expected.next
        }
    }

    /// One line about each group, for violations.
    private static func summary(of groups: LogModel.Groups) -> String {
        groups.map { id, group in
            "\(id)/\(group.replica) \(group.term) vote \(group.vote.map { "\($0)" } ?? "-")"
                + " \(group.snapshot?.index ?? .zero)@\(group.snapshot?.term ?? .zero)"
                + "...\(group.entries.last?.index ?? .zero)@\(group.entries.last?.term ?? .zero)"
                + " (\(group.entries.count))"
        }.joined(separator: ", ")
    }
}
