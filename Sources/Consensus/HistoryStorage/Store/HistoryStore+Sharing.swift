public import Base
import LogStorage
import Settings

/// After a split, several replicas of a node read the same history files (runs). Both successors
/// use the parent's files where they are, because dividing them would make clients wait (see
/// `RunScope`). Later each successor *trims* such a file: it copies its own chats to a new file.
///
/// If each replica removed the files that it no longer needs, the first successor to trim a file
/// would destroy the other's history. So the store keeps, for each group, a list of the files that
/// the group needs. A file is removed only when no group of this node lists it. The lists are not
/// stored: after a start they follow from the file names and the replicas' snapshots.
///
/// - While the parent's replica is on this node, neither the parent nor its successors merge, purge
///   or trim anything. The successors still write new files. Their leaders also still order purges
///   through the log; only the rewriting of this node's files waits.
/// - When that replica is gone, the parent still lists its files, as an orphan: a group without a
///   replica here. So a successor finds them, however late it is opened. The successors merge and
///   purge only their own files meanwhile, because rewriting an inherited one would free no space.
/// - The node discards the orphan when each successor that it has or will get has loaded its
///   initial state, and so lists its inherited files. Then the trims begin. A file that one
///   successor has trimmed comes next for the other, so that the shared file goes soon and the disk
///   needs spare room for only one.
/// - A purge is finished on this node only when no shared file can have the texts to be removed,
///   even if only the other successor still lists that file.
extension HistoryStore {
    /// The group has ended in a split. Its files and its successors' stay as they are until its
    /// replica is closed.
    public mutating func end(_ group: ReplicaGroupID) {
        groups.update(group) { $0.isEnded = $0.isOpen }
    }

    /// Whether the group's files must not change, because the group or an ancestor has ended in a
    /// split and its replica is still here.
    func isFrozen(_ state: Group) -> Bool {
        state.isEnded
            || state.descent?.ancestors.contains { groups[$0.share.group]?.isOpen == true } == true
    }

    // MARK: Taking files

    /// Adds to the group's lists the files that its state needs and that other groups have here.
    /// The history files count as unconfirmed: they are not read until they are known to belong to
    /// the group's history, and not to one that a recovery or a restore gave up.
    ///
    /// - Parameter flush: history files that end at or before this flush are left out, because the
    ///   replica has them already or fetches them.
    mutating func inherit(
        _ contents: FlushedContents, after flush: HistoryFlush, by group: ReplicaGroupID
    ) {
        guard var state = groups[group] else { return }
        for part in contents.parts where !state.parts.has(part) {
            if groups.values.contains(where: { $0.parts.has(part) }) { state.parts.add(part) }
        }
        defer { groups[group] = state }
        guard let descent = contents.descent else { return }
        state.descent = descent
        let scope = RunScope(of: group, descent: descent)
        for run in groups.values.flatMap(\.runs.all)
        where scope.includes(run.name) && run.name.last.number > flush.number {
            if !state.runs.lists(run.name) { state.runs.add(run, isConfirmed: false) }
        }
        for ancestor in descent.ancestors {
            groups.update(ancestor.share.group) { other in
                other.isEnded = other.isOpen
                guard !other.isOpen, state.partial == nil, let name = other.partial?.name else {
                    return
                }
                if scope.includes(name) { state.partial = other.partial.take() }
            }
        }
    }

    /// Whether a history file that `group` is about to fetch is on this disk already. A copy counts
    /// if another group reads it, or if it is not in use yet (`RunSet.ahead`). Another group's
    /// unused copy does not count if `group` has found the file damaged.
    func isAtHand(_ run: Run, for group: ReplicaGroupID) -> Bool {
        let isDamaged = groups[group]?.runs.damaged.contains(run) == true
        return groups.contains { id, state in
            id != group && state.runs.intact.contains(run)
                || (id == group || !isDamaged) && state.runs.ahead.contains(run)
        }
    }

    /// Two groups of this node must not fetch the same history file at the same time, because both
    /// would write to the same temporary file.
    func isFetched(_ name: RunName, byOtherThan group: ReplicaGroupID) -> Bool {
        groups.contains { $0.key != group && $0.value.fetching.flatMap(output)?.name == name }
    }

    /// If two successors share a fetched file, adds it to their ancestor's list too. The file may
    /// become the last copy of the other successor's chats, so no trim begins until that
    /// successor's leader has confirmed that it does not need the file.
    mutating func listUnderAncestor(_ run: Run, fetchedBy group: ReplicaGroupID) {
        let ancestor = run.name.group
        guard scope(of: group).shares(run.name), groups[ancestor]?.isOpen != true else { return }
        groups[ancestor, default: Group()].runs.add(run, isConfirmed: false)
    }

    // MARK: Letting files go

    /// Removes each of these history files unless a group lists it, or a job is just renaming a new
    /// file to that name.
    mutating func release(_ runs: [Run]) {
        guard !runs.isEmpty else { return }
        let named = jobs.keys.compactMap(output).filter(\.isNamed).map(\.name)
        let names = runs.map(\.name).filter { name in
            !named.contains(name) && !groups.values.contains { $0.runs.lists(name) }
        }
        // Remove the search index too. It has the file's words, including those that a purge has
        // removed since.
        for name in names { dropIndex(of: name) }
        remove(names.map(\.file))
    }

    /// Removes each of these parts of attachments unless a group lists it or is writing it.
    mutating func release(_ parts: [AttachmentPart]) {
        guard !parts.isEmpty else { return }
        let inFlight = Set(groups.values.flatMap(partsInFlight) + returnsInFlight)
        let unlisted = parts.filter { part in
            !inFlight.contains(part) && !groups.values.contains { $0.parts.lists(part) }
        }
        remove(unlisted.map(\.file))
    }

    /// The group's replica has dropped `runs`, which no other replica has confirmed to be of its
    /// history. This makes the other groups of this node drop them too. Such a file may have
    /// messages that were lost in a recovery. If it stayed on the disk, the replica would trust it
    /// by its name after a restart.
    ///
    /// There are two exceptions. No group drops a file whose last flush the replica knows to be of
    /// its own history, as all flushes are if there was no recovery. And a group keeps a file that
    /// it reads, or that is confirmed for it.
    mutating func distrust(_ runs: [Run], of group: ReplicaGroupID) {
        guard let own = groups[group]?.runs, groups[group]?.hasOneHistory == false else { return }
        let scope = scope(of: group)
        for run in runs where scope.includes(run.name) && !own.knows(run.name.last) {
            for other in groups.keys where other != suppliedGroup {
                groups.update(other) { $0.runs.dropUnconfirmed(run.name) }
            }
        }
    }

    // MARK: Trims

    /// Whether another successor has replaced this inherited history file already. Then `group`
    /// trims it next, so that the disk needs spare room for only one file.
    func isPartlyTrimmed(_ run: Run, besides group: ReplicaGroupID) -> Bool {
        run.name.group != group
            && groups.contains { id, state in
                state.descent != nil && scope(of: id).includes(run.name)
                    && !state.runs.intact.contains(run)
            }
    }

    /// Whether an ancestor still lists the history file. While it does, a trim would free no space.
    func isListed(_ run: Run, byAncestorOf state: Group) -> Bool {
        let ancestors = state.descent?.ancestors ?? []
        return ancestors.contains { groups[$0.share.group]?.runs.lists(run.name) == true }
    }

    /// The history files on this disk that may still have texts which the group's last purge must
    /// remove. That includes shared files that only other groups still list.
    func unpurged(of group: ReplicaGroupID) -> [Run] {
        guard let state = groups[group] else { return [] }
        var runs = state.unpurged
        guard state.descent != nil, state.purgeGeneration > 0 else { return runs }
        let scope = scope(of: group)
        for (id, other) in groups where id != group {
            runs += other.runs.all.filter {
                scope.includes($0.name) && $0.name.awaitsPurge(state.purge)
                    && !runs.contains($0)
            }
        }
        return runs
    }
}
