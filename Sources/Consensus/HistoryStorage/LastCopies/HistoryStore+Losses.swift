public import Base

/// Handles files that the whole group has lost. A file counts as lost when a replica that needs it
/// has asked all others in vain. That replica says so to those that ask it for the file.
///
/// A received snapshot does not wait for lost files. Otherwise one lost file would keep the group
/// from ever getting a new replica. The new replica begins without the file, and goes on asking for
/// it. Taking a file for lost by mistake costs no data, because nothing is removed for that reason.
///
/// A *run* is a history file, and a *hole* is a range of flushes without an intact one. A received
/// snapshot is *awaited* while the replica fetches its files.
extension HistoryStore {
    /// - Parameter hasOneHistory: the group was never recovered from a lost majority. So none of
    ///   its history files can contain messages that a recovery gave up.
    public mutating func record(hasOneHistory: Bool, of group: ReplicaGroupID) {
        groups.update(group) { $0.hasOneHistory = hasOneHistory && $0.isOpen }
    }

    /// Whether a replica here needs a file that no other has supplied.
    public var hasLostFiles: Bool { groups.values.contains(where: \.isUnsupplied) }

    /// The answer to another replica that asks for a flush which this replica has in no file:
    /// `lost` if this replica has asked all others for it in vain, and otherwise `nothing`.
    func denial(ofFlush flush: UInt64, in group: ReplicaGroupID) -> HistoryMessage.Content {
        guard let last = groups[group]?.runs.flush.number, flush <= last,
            let flushes = shortfall(of: group)?.unsuppliedFlushes.first(where: {
                $0.contains(flush)
            })
        else { return .nothing }
        return .lost(flushes.lowerBound...min(flushes.upperBound, last))
    }

    func isLost(_ part: AttachmentPart, in group: ReplicaGroupID) -> Bool {
        guard let parts = groups[group]?.parts else { return false }
        return parts.missing.contains(part) && parts.unsupplied.contains(part)
    }

    /// The *last copies*: history files that an earlier replica has left on this node, and that
    /// have flushes which the rest of the group has lost. No other replica can confirm that they
    /// belong to the group's history, so installing the awaited snapshot would remove them.
    func unconfirmedLastCopies(of group: ReplicaGroupID) -> [Run] {
        guard let state = groups[group], state.runs.awaited != nil, state.lacksOnlyLostRuns
        else { return [] }
        let (holes, history) = (state.runs.holes, wantedHistory(of: group))
        return state.runs.ahead.filter { run in
            [.belongs, .ahead].contains(history.verdict(on: run.name))
                && holes.contains { $0.overlaps(run.name.flushes) }
        }
    }

    /// Takes the `unconfirmedLastCopies` into use, if the group was never recovered. After a
    /// recovery, only an operator can tell whether they belong to the present history, and the
    /// snapshot waits until then.
    mutating func adoptLastCopies(of group: ReplicaGroupID) {
        guard groups[group]?.hasOneHistory == true else { return }
        for run in unconfirmedLastCopies(of: group) {
            switch wantedHistory(of: group).verdict(on: run.name) {
            case .belongs: groups.update(group) { $0.runs.add(run, isConfirmed: true) }
            // The file has flushes beyond the snapshot, so the replica needs a newer snapshot.
            case .ahead: return directives.append(.outdated(group))
            // The file contradicts one that this loop has just taken.
            case .foreign, .unrelated: break
            }
        }
    }

    /// Whether all files of the awaited snapshot are here, except those that the group has lost.
    func hasAllObtainableFiles(_ group: ReplicaGroupID) -> Bool {
        guard let state = groups[group], state.runs.awaited != nil else { return false }
        return state.lacksOnlyLostRuns && state.parts.lacksOnlyLostParts
            && unconfirmedLastCopies(of: group).isEmpty
    }
}

extension HistoryStore.Group {
    /// Another replica has asked in vain for these flushes.
    mutating func recordLost(_ flushes: ClosedRange<UInt64>) {
        runs.recordEdges(of: flushes)
        if !lostFlushes.contains(flushes) { lostFlushes.append(flushes) }
    }

    /// Whether both this replica and another one have asked in vain for each missing flush.
    fileprivate var lacksOnlyLostRuns: Bool {
        runs.flushesToAskFor.allSatisfy { flush in
            unsupplied.contains(flush) && lostFlushes.contains { $0.contains(flush) }
        }
    }
}
