import Base
import Raft
import Settings

/// Changes of the rules and corrections of log time.
///
/// The rules (`MachineRules`) are the version and the limits that `apply` follows. Replicas with
/// different rules would diverge. So the rules change by a log entry, and all replicas switch at
/// the same index.
///
/// - Until the log has rules, each replica follows version 1 with the limits of its own
///   configuration file. A log that was written in cluster format 1 has no rules.
/// - The node says which rules the cluster wants. A leader that has applied all entries of earlier
///   terms proposes them, if they supersede those in its log. The first commands of a new group
///   wait for that.
/// - A replica that does not know the rules at an index applies nothing from there on and neither
///   sends nor accepts anything, until a newer program opens its log.
/// - A split ends a group with an entry of the same kind, which sets `end` (`GroupEnd`). The rules
///   never change after that.
extension ReplicaInstance {
    /// The rules that `apply` follows at the next index.
    var rules: MachineRules {
        if isPlanted(.limitsTakenFromFile) { return MachineRules(limits: limits) }
        return loggedRules ?? MachineRules(limits: limits.withoutLoggedRules)
    }

    /// Whether this leader of a new group has yet to propose its first rules. Commands wait for
    /// that.
    var awaitsFirstRules: Bool {
        guard case nil = loggedRules, case .some = wantedRules else { return false }
        return isLeader && proposedRules?.term != term
    }

    /// Whether commands and queries wait until the log has rules of `oldestServed` or later. That
    /// is the cluster format of the previous release, the oldest in which this program serves
    /// clients.
    ///
    /// Nodes build commands for that format or a later one. After an upgrade from older data, the
    /// log still has old rules, which would ignore the newer fields of such a command.
    var awaitsServedRules: Bool {
        // Nothing waits if no new rules will come: the log has the wanted ones already
        // (`hasWantedRules`), or a split has ended the group.
        !hasWantedRules && isLeader && loggedRules?.format ?? .first < .oldestServed
            && wantedRules?.format ?? .first >= .oldestServed && loggedRules?.end == nil
    }

    /// Records the rules that the cluster's tables ask for. A leader proposes them if they are
    /// newer than those in its log.
    mutating func wantRules(
        _ wanted: MachineRules, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        guard wanted.supersede(wantedRules) else { return }
        (wantedRules, hasWantedRules) = (wanted, false)
        proposeRulesIfDue(at: now, into: &directives)
    }

    /// The cluster's wanted rules, completed with the group's own fields such as its timelines; nil
    /// unless they supersede the rules in the log.
    var newerRules: MachineRules? {
        guard var next = wantedRules, loggedRules?.end == nil else { return nil }
        if let loggedRules {
            (next.timelines, next.descent) = (loggedRules.timelines, loggedRules.descent)
            if loggedRules.shardsCount > 0 { next.shardsCount = loggedRules.shardsCount }
            next.limits.retentionSeconds = next.retentionSeconds(after: loggedRules)
            // Rules with an older revision of the cluster's settings cannot supersede those in the
            // log. That must not keep the group in a format that this program does not serve, so
            // only the format changes, and the settings stay.
            if loggedRules.format < .oldestServed, next.format >= .oldestServed,
                next.revision < loggedRules.revision
            {
                (next.revision, next.limits) = (loggedRules.revision, loggedRules.limits)
            }
        }
        return next.supersede(loggedRules) ? next : nil
    }

    mutating func proposeRulesIfDue(at now: Instant, into directives: inout [ReplicaDirective]) {
        guard !hasWantedRules, isLeader else { return }
        guard let next = newerRules else { return hasWantedRules = true }
        guard appliedTerm == term, !isBeginningTimeline,
            proposedRules?.term != term || proposedRules?.rules != next
        else { return }
        if awaitsTimeline, !isNew, term.era == .first, loggedRules?.has(.timelines) != true {
            // The group was upgraded from a format without timelines. Begin its first timeline
            // together with the new rules, and not at the next request, for two reasons. Flushes
            // wait for the timeline, and a group from format 1 has never flushed, so all its
            // entries are in memory. And once the log has the new rules, `isNew` could no longer
            // tell an upgraded group that has had no command from a new group.
            let clock = GroupClock(time: stamped, majority: nil)
            return proposeTimeline(clock: clock, at: now, into: &directives)
        }
        propose(next, at: now, into: &directives)
    }

    mutating func propose(
        _ next: MachineRules, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        guard propose(RulesEntry(next), at: now) else { return }
        proposedRules = (term, next)
        // Carry out the directives that Raft has returned, such as writing and sending the entry.
        translate(at: now, into: &directives)
    }

    /// Returns false if Raft refuses the entry, for example during a leadership transfer. The
    /// caller then proposes it again later.
    mutating func propose(_ entry: RulesEntry, at now: Instant) -> Bool {
        let outcome = raft.propose([entry.encoded()], as: .rules, at: now, into: &raftDirectives)
        if case .accepted = outcome { return true } else { return false }
    }

    /// Follows the rules in `entry`; false if this program does not know them.
    mutating func adoptRules(
        of entry: LogEntry, into directives: inout [ReplicaDirective]
    ) -> Bool {
        do throws(DecodeFailure) {
            let next = try RulesEntry(decoding: entry.payload)
            guard loggedRules?.end == nil else { return true }
            if let end = next.rules.end {
                // This entry ends the group for a split. Take only `end` from it: its other fields
                // may be older than rules that were still uncommitted when the leader proposed it.
                loggedRules?.end = end
                return true
            }
            if let time = next.time {
                // The entry sets log time back: see `stamp`.
                directives.append(.observeCorrectedTime(from: logTime, to: time))
                logTime = time
            }
            guard next.rules.supersede(loggedRules) else { return true }
            // A restart would replay the earlier entries with the limits of the configuration file,
            // which may have changed by then. A snapshot avoids that replay.
            if loggedRules == nil, hasFollowedFile { snapshots.isWanted = true }
            let adopted: MachineRules = continuingTimelines(in: next.rules, at: entry.index)
            (loggedRules, hasWantedRules) = (adopted, false)
            followRules()
            return true
        } catch {
            isStopped = true
            directives.append(.observeUnknownRules(at: entry.index, error))
            abandon(into: &directives)
            return false
        }
    }

    // MARK: Log time

    /// The log time for the commands that are proposed now. It is never earlier than the time of
    /// the entry before, which is `stamped`.
    ///
    /// Log time that ran ahead while clocks were wrong would keep people from writing until the
    /// clocks have caught up. So an entry sets it back when the clocks of a majority are behind it.
    mutating func stamp(_ clock: GroupClock, at now: Instant) -> WallTime {
        if isPlanted(.logTimeNeverSetBack) { return max(stamped, clock.time) }
        if let majority = clock.correction(of: stamped), let loggedRules,
            propose(RulesEntry(loggedRules, time: majority), at: now)
        {
            stamped = majority
        }
        return max(stamped, clock.time)
    }

    /// The time of the newest entry, applied or not. A new leader continues from it, so that a
    /// slower clock does not set log time back.
    public func lastTimeInLog() -> WallTime {
        // A follower's log may begin after a snapshot that its state machine does not have yet.
        let known = max(applied, raft.firstIndex.previous)
        var last = raft.lastIndex
        while last > known {
            // Search backwards, 16 entries at a time. Nearly always, the last entry or the one
            // before it has a time.
            let first = max(known.next, LogIndex(last.rawValue - min(last.rawValue, 15)))
            for entry in raft.entries(from: first, through: last).reversed() {
                do throws(DecodeFailure) {
                    if let time = try Self.time(of: entry) { return time }
                } catch {
                    // Applying the entry reports it.
                    continue
                }
            }
            last = first.previous
        }
        return logTime
    }

    private static func time(of entry: LogEntry) throws(DecodeFailure) -> WallTime? {
        switch entry.kind {
        case .command: try CommandEnvelope.unwrap(entry.payload).time
        case .rules: try RulesEntry(decoding: entry.payload).time
        case .noop, .configuration: nil
        }
    }
}
