import Base
import LogStorage
import Settings

/// After most events the store looks for work in its groups: history files (runs) and attachment
/// parts to write, fetch or remove. It skips a group that had no work and has not changed since, so
/// that an event costs little more on a node with many groups.
///
/// The flag `mayHaveWork` is read through `update`, because a subscript would copy the whole
/// `Group`.
extension HistoryStore {
    /// Removes the files that a replica no longer needs, and begins its next flush and fetches.
    mutating func maintain(_ group: ReplicaGroupID, at now: Instant) {
        guard groups.update(group, { $0.isOpen && $0.mayHaveWork }) == true else { return }
        tidy(group, at: now)
        flushIfDue(group, at: now)
        fetchIfDue(group, at: now)
        fetchPartIfDue(group, at: now)
        let settings = settings
        groups.update(group) { $0.mayHaveWork = $0.hasWork(as: group, under: settings) }
    }

    /// The groups in which `mayHaveWork` is set, ascending.
    mutating func dirtyGroups() -> [ReplicaGroupID] {
        var dirty: [ReplicaGroupID] = []
        groups.updateEach { group, state in
            if state.mayHaveWork { dirty.append(group) }
        }
        return dirty
    }

    /// Removes the group's files that are no longer needed, and reports repairs. It also reports
    /// `arrived` once a received snapshot has the files that it awaits.
    ///
    /// A *hole* is a range of flushes without an intact file. A file is *ahead* while it is not
    /// known to belong to the replica's history, and *displaced* once another file has replaced it.
    /// Groups share files after a split, so `release` deletes a file only if no group has it.
    private mutating func tidy(_ group: ReplicaGroupID, at now: Instant) {
        // No part may be removed during a backup, or while a split is under way on this node.
        if !isMergingPaused, groups[group].map(isFrozen) == false {
            let parts = groups.update(group) {
                $0.parts.takeUseless(keptThrough: $0.runs.keptCount, awaited: $0.runs.awaited)
            }
            release(parts ?? [])
        }
        if groups[group]?.runs.awaited != nil {
            let history = wantedHistory(of: group)
            groups.update(group) { $0.runs.confirmFetched(by: history) }
        }
        // Use unconfirmed files that are the last copies of their flushes, where that is safe.
        adoptLastCopies(of: group)
        guard var state = groups[group] else { return }
        let holes = state.runs.holes
        state.unsupplied.removeAll { flush in !holes.contains { $0.contains(flush) } }
        state.lostFlushes.removeAll { flushes in !holes.contains { $0.overlaps(flushes) } }
        // Edges are where the files of other nodes begin. They only serve to fetch holes.
        if holes.isEmpty { state.runs.forgetEdges() }
        tidyPartial(of: &state, holes: holes)
        let awaited = hasAllObtainableFiles(group) ? state.runs.awaited : nil
        let repaired = state.runs.takeRepaired()
        let useless = state.runs.takeUselessAhead(
            at: awaited == nil ? state.runs.flush : state.runs.wanted,
            purge: state.purge)
        let displaced = state.runs.takeDisplaced(
            sparing: runsInUse(state, at: now) + runsAwaitingVerification(state))
        let arrived = state.hasArrived ? nil : awaited
        state.hasArrived = state.hasArrived || awaited != nil
        groups[group] = state
        if !useless.isEmpty {
            // These files may be from before a recovery, so other groups may have to drop them too.
            distrust(useless, of: group)
            reportRefusals(among: useless, of: group, holes: holes)
        }
        release(repaired + useless + displaced)
        for run in repaired where !groups.values.contains(where: { $0.runs.damaged.contains(run) })
        {
            recordRepair(of: run.name.file)
        }
        if let arrived { directives.append(.arrived(group, arrived)) }
    }

    /// Logs why the replica gives up files that it found at its start. An operator may have put
    /// them there, and should learn that they were not used.
    private mutating func reportRefusals(
        among runs: [Run], of group: ReplicaGroupID, holes: [ClosedRange<UInt64>]
    ) {
        let history = history(of: group)
        for name in runs.map(\.name)
        where name.last.number <= history.flush.number && history.scope.includes(name) {
            let isMissed = holes.contains(where: name.flushes.overlaps)
            let early = "it was here before the replica reached the flushes in it: copy it again"
            guard let reason = history.refusal(of: name) ?? (isMissed ? early : nil) else {
                continue
            }
            directives.append(.observe(.refused(name.file, reason: reason)))
        }
    }

    /// Removes a half-fetched history file when other files have all its flushes, when it is of
    /// another history (its lineage, the id of the group's first flush, differs), or when a purge
    /// would have to rewrite it.
    private mutating func tidyPartial(of state: inout Group, holes: [ClosedRange<UInt64>]) {
        guard let partial = state.partial else { return }
        let (name, wanted) = (partial.name, state.runs.wanted)
        let isCovered =
            name.last.number <= wanted.number && !holes.contains { $0.overlaps(name.flushes) }
        let isForeign = wanted.number > 0 && name.last.lineage != wanted.lineage
        guard isCovered || isForeign || name.awaitsPurge(state.purge) else {
            return
        }
        state.partial = nil
        remove([partial.file])
    }
}

extension HistoryStore.Group {
    /// Whether anything is left to flush, fetch, merge or remove. Work that has to wait counts too,
    /// so the answer does not depend on the time, the free space or other groups.
    func hasWork(as group: ReplicaGroupID, under settings: HistorySettings) -> Bool {
        guard unwritten.isEmpty, partial == nil, unsupplied.isEmpty, lostFlushes.isEmpty,
            runs.isTidy, parts.isTidy
        else { return true }
        return !merges(in: RunScope(of: group, descent: descent), under: settings).isEmpty
    }
}
