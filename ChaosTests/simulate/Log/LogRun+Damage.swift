import FaultTesting
import LogStorage
import Base

/// Damage of acknowledged data. Recovery must detect it, and the groups that it reports as complete
/// must be complete.
extension LogRun {
    mutating func damage() {
        makeAllDurable()
        guard violations.isEmpty else { return }
        let kind = chance.choice(of: DiskDamage.allCases)
        // The last two writes are spared. No later batch confirms them yet, so damage there would
        // look like a torn write.
        guard
            let place = disk.damage(
                kind, lastFileStartingWith: "wal-", sparing: 2, random: &chance)
        else { return }
        transcript.record(now, "\(kind) in \(place.file) at \(place.offset)")
        guard let recovery = restart() else { return }
        guard recovery.damage.contains(where: { $0.file == place.file }) else {
            return recordViolation(
                "DamageIsNoticed", "\(kind) in \(place.file) at \(place.offset) was not reported")
        }
        let (found, written) = (recovery.groups.requiredState, model.groups.requiredState)
        let affected = recovery.damage.flatMap(\.affected)
        for (id, group) in recovery.groups {
            if affected.contains(id) {
                checkSaved(id, group, of: batches.batch(at: place.offset, of: place.file))
            } else if found[id] != written[id] {
                recordViolation("WholeIsWhole", "\(id) is reported as complete, but is \(group)")
            }
        }
        model.begin(with: recovery.groups)
        begin(recovery)
        // Finishes the recovery at once. A crash before its end would find the same damage again,
        // and create replicas with other ids.
        while !logLane.isEmpty, violations.isEmpty { performOne(\.logLane) }
    }

    /// Makes all appended records durable, with a later batch that confirms them.
    private mutating func makeAllDurable() {
        while violations.isEmpty {
            while !logLane.isEmpty { performOne(\.logLane) }
            guard log?.hasQueued == true else { break }
            flush()
        }
        confirm()
        while !logLane.isEmpty, violations.isEmpty { performOne(\.logLane) }
    }

    /// Checks a group that recovery has rebuilt after damage.
    ///
    /// - Parameter lost: the damaged batch, if it is known to be the only one.
    private mutating func checkSaved(
        _ id: ReplicaGroupID, _ group: RecoveredGroup, of lost: StorageToken?
    ) {
        let history = histories[id] ?? ReplicaHistory()
        if history.ids.contains(group.replica) || group.vote != nil {
            recordViolation("SavedIsAnotherVoter", "\(id) continues as \(group.replica)")
        }
        if !history.allows(group) { recordViolation("SavedWasOnceSo", "\(id) was never \(group)") }
        guard let lost, let term = leastTerm(of: id, without: lost), group.term < term else {
            return
        }
        recordViolation("SavedTermIsKept", "\(id) had \(term) and returns in \(group.term)")
    }

    /// The greatest term in the records of the current process, without the lost batch. Nil if a
    /// replica was created or removed meanwhile.
    private func leastTerm(of id: ReplicaGroupID, without lost: StorageToken) -> Term? {
        var term = Term.zero
        for written in model.records where written.record.group == id && written.token != lost {
            switch written.record {
            case .hardState(_, let own, _): term = max(term, own)
            case .entries(_, let entries): for entry in entries { term = max(term, entry.term) }
            case .snapshotInstalled, .compacted: break
            case .replicaCreated, .replicaRemoved: return nil
            }
        }
        let isMade = model.records.contains {
            guard $0.record.group == id, $0.token == lost else { return false }
            switch $0.record {
            case .replicaCreated, .replicaRemoved: return true
            case .hardState, .entries, .snapshotInstalled, .compacted: return false
            }
        }
        return isMade ? nil : term
    }
}
