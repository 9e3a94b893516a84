import Base

// Rules that hold between any two events of the store. A job is one of its tasks, such as a merge.
//
// - Each job that the store or a group waits for exists, and `nextDeadline` misses no timer.
//   Otherwise flushes, merges or repairs would stop for good.
// - A group without a replica here writes and fetches nothing.
// - A group with work has `mayHaveWork` set, or the store would skip it.
// - Each group's history files (`RunSet`) and attachment parts (`PartSet`) pass their own checks.
extension HistoryStore {
    /// Stops the process if one of the rules above is broken. Slow; for simulations and tests.
    public func checkInvariants() {
        var awaited = [merging, supplying, scrub?.job] + indexing.map(Optional.some)
        awaited += (cold.queue + cold.returns).map(Optional.some)
        for (id, group) in groups {
            let own = [
                group.flushing, group.fetching, group.partFetching, group.searching,
                group.verifying,
            ]
            invariant(group.isOpen || own.allSatisfy { $0 == nil }, "the closed \(id) has a job")
            invariant(
                group.mayHaveWork || !group.hasWork(as: id, under: settings),
                "the work of \(id) is skipped")
            awaited += own
            group.runs.checkInvariants(of: id)
            group.parts.checkInvariants()
        }
        for case let job? in awaited { invariant(jobs[job] != nil, "\(job) has ended unnoticed") }
        for (job, timer) in timers {
            invariant(jobs[job] != nil, "\(job) has ended and has a timer")
            invariant(nextDeadline.map { $0 <= timer.at } == true, "nothing wakes \(job)")
        }
    }
}
