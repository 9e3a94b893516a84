import Base
import FaultTesting
import Raft

/// No group has more elections than timeouts and faults can cause.
///
/// It counts the terms in which a replica campaigned, whether it won or not. The number of a term
/// says nothing, because a restarted voter skips up to `termsSkippedMaximum` of them.
struct ElectionsAreRare: Sendable {
    private struct Election: Sendable {
        let term: Term
        let time: WorldTime
    }

    private static let windowSeconds: Int64 = 10
    /// The shortest election timeout, 400 ms, passes 25 times in a window, and split votes add a
    /// few. Each fault allows one more, since some plans order several transfers a second.
    private static let electionsMaximum: Int = 30

    /// Each group's elections in the window that ends with its last election, the oldest first.
    private var recent: SortedMap<ReplicaGroupID, [Election]> = SortedMap()
    private var faults: [WorldTime] = []

    mutating func faultBegan(at now: WorldTime) { faults.append(now) }

    mutating func observe(
        _ replica: some ObservedReplica, at now: WorldTime, into violations: inout [Violation]
    ) {
        guard replica.role == .candidate || replica.role == .leader,
            replica.term > recent[replica.group]?.last?.term ?? .zero
        else { return }
        let start: WorldTime = now.advanced(by: -Self.windowSeconds * 1_000_000_000)
        var elections: [Election] = recent[replica.group]?.filter { $0.time > start } ?? []
        elections.append(Election(term: replica.term, time: now))
        recent[replica.group] = elections
        faults.removeAll { $0 <= start }
        guard elections.count > Self.electionsMaximum + faults.count else { return }
        violations.append(
            Violation(
                "ElectionsAreRare",
                "\(replica.group) had \(elections.count) elections within \(Self.windowSeconds) s"
                    + " with \(faults.count) faults, the last for \(replica.term)"))
    }
}
