public import Base

/// Decides whether a history file (run) belongs to a group's present history. `verdict(on:)` judges
/// the files that a node finds at its start, fetches from a peer or gets from an operator, and
/// those of a backup.
///
/// The numbers in a file's name prove nothing. Suppose that a backup with 3 flushes is restored on
/// a cluster that had 8. The group then makes the flushes 4 to 8 again, with other messages, and
/// may order another purge at flush 6. A recovery, or a return to copied data directories, does the
/// same. Only a flush's stamp differs: a random id that stands for the whole history up to that
/// flush. So a file belongs to the history if the group has both stamps in its name: that of the
/// file's last flush, and that of the flush at which it was purged. The number of the latter is the
/// file's `generation`. The name also has the `lineage`, which is the stamp of the group's first
/// flush.
///
/// The state has no stamps of flushes from before format 7. A file of such flushes is accepted
/// unless another file of the group ends at the same flush number with a different stamp.
///
/// A node refuses to start, and changes nothing, if a file has another lineage than its group, or
/// if two files disagree about a flush whose stamp the state lacks.
public struct KnownHistory: Sendable {
    public enum Verdict: Hashable, Sendable {
        case belongs
        /// The file depends on a flush that the group has not reached, so nothing can be said yet.
        case ahead
        /// The file is neither the group's own nor inherited in a split (`RunScope`). Another group
        /// may need it.
        case unrelated
        /// The file is of another history, such as the one that a restore gave up.
        case foreign(reason: String)
    }

    public let scope: RunScope
    /// The group's last flush.
    public let flush: HistoryFlush
    private let stamps: FlushStamps?
    /// The files that are taken to be of this history.
    public var runs: [RunName]

    /// - Parameter stamps: those in the group's state at `flush`; nil if the state is not at hand.
    public init(
        in scope: RunScope, through flush: HistoryFlush, stamps: FlushStamps?, runs: [RunName] = []
    ) {
        self.scope = scope
        self.flush = flush
        self.stamps = stamps
        self.runs = runs
    }

    public func verdict(on name: RunName) -> Verdict {
        guard name.last.lineage == flush.lineage else {
            return .foreign(reason: "its lineage is not that of \(scope.group)")
        }
        guard scope.includes(name) else { return .unrelated }
        guard name.last.number <= flush.number else { return .ahead }
        if let reason = objection(to: name.last) { return .foreign(reason: reason) }
        guard hasOwnPurge(name) else {
            return .foreign(
                reason: "it was purged at a flush \(name.generation) of another history than that"
                    + " of \(scope.group)")
        }
        // `reach` is the newest flush whose stamp is in the name, which may be that of the purge.
        return name.reach <= flush.number ? .belongs : .ahead
    }

    /// Whether the stamps prove that the file belongs to this history. `verdict(on:)` asks less: it
    /// also accepts a file from before format 7, for which there is no stamp to compare.
    func proves(_ name: RunName) -> Bool {
        // `generation` exceeds `reach` only if the purge came after the file's last flush and has
        // no stamp. Nothing then shows which history has ordered that purge.
        guard let stamps, stamps[name.reach] != nil, name.generation <= name.reach else {
            return false
        }
        return verdict(on: name) == .belongs
    }

    /// Whether the group has made this flush, as far as is known.
    public func includes(_ other: HistoryFlush) -> Bool {
        other.lineage == flush.lineage && other.number <= flush.number
            && objection(to: other) == nil
    }

    /// Why the group cannot take the history file from an operator; nil if it can.
    func refusal(of name: RunName) -> String? {
        switch verdict(on: name) {
        case .belongs where name.generation > flush.number:
            // The group's own purges up to that number would skip the file, and leave deleted texts
            // in it.
            "it was purged at flush \(name.generation), and \(scope.group) has only \(flush.number)"
        case .belongs where name.purgeStamp == nil && stamps?[name.generation] != nil:
            "it was purged at a flush \(name.generation) of another history"
        case .belongs: nil
        case .ahead:
            "it needs flush \(name.reach), and \(scope.group) has only \(flush.number) here"
        case .unrelated: "it is from another split than that which made \(scope.group)"
        case .foreign(let reason): reason
        }
    }

    private func objection(to other: HistoryFlush) -> String? {
        if let stamp = other.number == flush.number ? flush.stamp : stamps?[other.number] {
            guard stamp != other.stamp else { return nil }
            return "its flush \(other.number) is of another history than that of \(scope.group)"
        }
        return runs.first { $0.last.number == other.number && $0.last != other }
            .map { "its flush \(other.number) is of another history than that in \($0)" }
    }

    /// Whether the file's purge was ordered in this history. A history file that was purged before
    /// format 7 has no stamp to compare. It passes, because the group may have accepted it earlier,
    /// and it may be the only copy.
    private func hasOwnPurge(_ name: RunName) -> Bool {
        guard let stamps, name.purgeStamp != nil, name.generation <= flush.number else {
            return true
        }
        return name.purgeStamp == stamps[name.generation]
    }
}

extension HistoryStore {
    /// The group's history up to the replica's last flush.
    public func history(of group: ReplicaGroupID) -> KnownHistory {
        let state = groups[group] ?? Group()
        return KnownHistory(
            in: scope(of: group), through: state.runs.flush, stamps: state.stamps,
            runs: state.runs.readable.map(\.name))
    }

    /// Like `history(of:)`, but up to the last flush of a received snapshot, if one waits for its
    /// files.
    func wantedHistory(of group: ReplicaGroupID) -> KnownHistory {
        let own = history(of: group)
        guard let state = groups[group], state.runs.wanted != own.flush else { return own }
        return KnownHistory(
            in: own.scope, through: state.runs.wanted, stamps: state.awaited.stamps, runs: own.runs)
    }
}
