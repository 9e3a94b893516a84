import Base
import Raft
import Settings

/// A recovery or a restore can lose committed entries, and other groups and clients must be able to
/// notice that. So the rules list a group's timelines: stretches of its history in which nothing
/// committed was lost. A group that is new, recovered or restored begins a timeline, with a log
/// entry that changes the rules.
///
/// The leader proposes no command and answers no query before it has applied that entry. Whether a
/// timeline is due follows from the replicated state and the term alone. So if the leader crashes,
/// the next one comes to the same conclusion.
///
/// The ordinary timelines that follow each election need no such wait. Every replica derives them
/// while it applies the log (see `Timelines`).
extension ReplicaInstance {
    /// Call it whenever `loggedRules` have been replaced.
    mutating func followRules() {
        let inForce: MachineRules = rules
        machine.follow(inForce)
        raft.marksTransfers = inForce.has(.electionTimelines)
    }

    /// Applies the empty entry with which an elected leader starts its term.
    mutating func recordElection(at index: LogIndex) {
        guard loggedRules?.has(.electionTimelines) == true, loggedRules?.end == nil else { return }
        loggedRules?.timelines.recordElection(at: index)
        machine.follow(rules)
    }

    /// Begins a timeline with the command at `position`, which is the first after an election.
    mutating func recordFirstCommand(at position: AppliedPosition) {
        loggedRules?.timelines.recordFirstCommand(at: position.index, time: position.time)
        machine.follow(rules)
        if isPlanted(.electionSkipsNoNumbers) { return }
        machine.skipNumbers(before: position)
    }

    /// Adds this replica's ordinary timelines to the rules from the log entry at `index`.
    func continuingTimelines(in next: MachineRules, at index: LogIndex) -> MachineRules {
        guard let earlier = loggedRules else { return next }
        var adopted: MachineRules = next
        adopted.timelines.takeOrdinary(from: earlier.timelines)
        // A restore from an older backup has its election under older rules, and no `Timeline`
        // tells the coordination group of the loss. So its upgrade counts as an election.
        if !Machine.followsTimelines, next.has(.electionTimelines), !earlier.has(.electionTimelines)
        {
            adopted.timelines.recordElection(at: index)
        }
        return adopted
    }

    /// Whether commands and queries wait for a new timeline. `loggedRules` are the rules in force.
    /// `newerRules` are those that the cluster's tables ask for, if they are newer.
    var awaitsTimeline: Bool {
        guard Machine.followsTimelines, isLeader, !isCurrent(loggedRules), loggedRules?.end == nil
        else { return false }
        return (newerRules ?? loggedRules)?.has(.timelines) == true
    }

    /// Whether the group is new, as opposed to upgraded from a format without timelines. Only
    /// commands move log time, so a log time of 0 means that the group has had none.
    var isNew: Bool { logTime.milliseconds == 0 && loggedRules?.has(.timelines) != false }

    /// Whether this leader has proposed a timeline and not applied it yet.
    var isBeginningTimeline: Bool {
        proposedRules?.term == term && isCurrent(proposedRules?.rules) && !isCurrent(loggedRules)
    }

    /// - Precondition: `awaitsTimeline`.
    mutating func proposeTimeline(
        clock: GroupClock, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        guard appliedTerm == term, !isBeginningTimeline, var next = newerRules ?? loggedRules
        else { return }
        // A backup may have older rules than the new cluster. A timeline under those rules would
        // not end the backup's tokens, so wait until the tables name the cluster's rules.
        guard wantedRules != nil || next.timelines.restoredAt == nil else { return }
        next.timelines.begin(timeline(after: next.timelines, at: clock.time))
        propose(next, at: now, into: &directives)
    }

    private var timelineEra: Era {
        if isPlanted(.recoveryKeepsTimeline) { return .first }
        return term.era
    }

    /// Whether the rules have a timeline that began after the last recovery or restore.
    private func isCurrent(_ rules: MachineRules?) -> Bool {
        rules?.timelines.isCurrent(in: timelineEra) == true
    }

    /// The timeline to begin. Its id is a hash that is as good as random, and never 0.
    private func timeline(after earlier: Timelines, at time: WallTime) -> Timeline {
        let words = [term.rawValue, raft.lastIndex.rawValue, UInt64(bitPattern: time.milliseconds)]
        let hash = words.reduce(raft.identity.replica.rawValue) { XXH64.hash($1, seed: $0) }
        let (cause, shared) = origin(after: earlier)
        return Timeline(
            id: TimelineID(max(1, UInt32(truncatingIfNeeded: hash))), cause: cause,
            era: timelineEra, shared: shared, time: time)
    }

    /// Why the new timeline begins, and the last log index that it shares with the one before.
    private func origin(after earlier: Timelines) -> (Timeline.Cause, shared: LogIndex) {
        if let index = earlier.restoredAt { return (.restore, index) }
        guard earlier.current == nil else { return (.recovery, lastIndexOfEarlierEras) }
        // The group has no timeline yet. If its era is not the first, it was recovered: either in
        // format 2, which had no timelines, or with the loss of its first timeline. Both recoveries
        // may have lost entries.
        guard term.era == .first else { return (.recovery, raft.lastIndex) }
        return isNew ? (.creation, .zero) : (.upgrade, raft.lastIndex)
    }

    /// The last index from before the recovery. No command has been logged since, so the search is
    /// short.
    private var lastIndexOfEarlierEras: LogIndex {
        var index = raft.lastIndex
        while index > .zero, raft.term(at: index)?.era == term.era { index = index.previous }
        return index
    }
}
