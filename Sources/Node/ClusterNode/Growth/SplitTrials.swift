import Base
import Controller

/// Decides when a group needs a `SplitTrial`, which splits a copy of its state to measure what a
/// real split would gain. It remembers the results. One trial runs at a time.
struct SplitTrials: Sendable {
    /// What the result of a trial depends on.
    struct Subject: Sendable {
        let group: ReplicaGroupID
        let size: GroupSize
        let format: ClusterFormat
    }

    /// A result stays valid until a size has changed by more than one part in this many.
    private static let changeDivisor = 16

    private var results = SortedMap<ReplicaGroupID, (subject: Subject, gain: GroupSize)>()
    private var running: Subject?
    /// Holds the trial of `running` until the node gives it to a worker.
    private var unsent: [SplitTrial] = []

    var hasWork: Bool { !unsent.isEmpty }

    /// By how much the larger successor would be smaller than the group. Nil before the group's
    /// first trial on this node has ended.
    func gain(of group: ReplicaGroupID) -> GroupSize? { results[group]?.gain }

    func isDue(_ subject: Subject) -> Bool {
        guard running == nil else { return false }
        guard let last = results[subject.group]?.subject, last.format == subject.format else {
            return true
        }
        let (new, old) = (subject.size, last.size)
        return abs(new.stateBytes - old.stateBytes) > old.stateBytes / Self.changeDivisor
            || abs(new.historyBytes - old.historyBytes) > old.historyBytes / Self.changeDivisor
    }

    mutating func begin(_ trial: SplitTrial, of subject: Subject) {
        (running, unsent) = (subject, [trial])
    }

    mutating func takeTrial() -> SplitTrial? { unsent.popLast() }

    /// - Parameter groups: the groups with a replica on this node. The results of all others are
    ///   dropped.
    mutating func end(with gain: GroupSize, keeping groups: [ReplicaGroupID]) {
        if let subject = running.take() { results[subject.group] = (subject, gain) }
        for group in results.keys where !groups.contains(group) { results[group] = nil }
    }
}
