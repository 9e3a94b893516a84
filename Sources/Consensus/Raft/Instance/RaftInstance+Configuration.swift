public import Base
import Settings

// Keeps track of the group's configuration, that is, its voters and learners. The configuration in
// force is the last one in the log, committed or not (Ongaro's thesis, §4.1).
extension RaftInstance {
    /// The configuration in force: the last one in the log.
    public var configuration: RaftConfiguration { configurations.inForce.configuration }

    /// The configuration after the entry at `index`, which must be applied and not before the
    /// newest snapshot. A snapshot through `index` stores this configuration.
    public func configuration(at index: LogIndex) -> RaftConfiguration {
        configurations.configuration(at: index)
    }

    /// The index of the entry with the configuration in force.
    public var configurationIndex: LogIndex { configurations.inForce.index }

    /// True if neither the last committed configuration nor a later one contains this replica. The
    /// replica then waits until the leader adds it, or tells it that it is removed.
    public var isOutside: Bool { !configurations.mayContain(identity.member) }

    /// On a leader: the replicas that keep up. These are the leader, and each follower that has
    /// responded within `responseTimeout` and lacks at most `windowEntriesMaximum` entries.
    public func membersInStep(at now: Instant) -> [RaftMember] {
        guard let leadership else { return [] }
        return electorate.members.indices.filter { position in
            if position == electorate.ownPosition { return true }
            let follower = leadership.followers[position]
            return responds(position, within: responseTimeout, at: now) && follower.hasResponded
                && follower.mode == .replicate
                && follower.match.distance(to: log.lastIndex) <= settings.windowEntriesMaximum
        }.map { electorate.members[$0] }
    }

    /// On a leader: the replicas that lack committed entries and take longer than `catchUpLimit` to
    /// store new ones, ascending. Under load, even a healthy follower always trails by a few
    /// entries, so that alone does not count.
    public func laggingMembers(at now: Instant) -> [RaftMember] {
        guard let leadership else { return [] }
        return electorate.members.indices.filter { position in
            if position == electorate.ownPosition {
                return log.durableIndex < commitIndex
                    && now - (barrier.waitingSince ?? now) > catchUpLimit
            }
            let follower = leadership.followers[position]
            return follower.match < commitIndex && !follower.isCaughtUp
        }.map { electorate.members[$0] }
    }

    static func configurations(
        of recovery: RaftRecovery, after base: LogIndex
    ) -> ConfigurationStack {
        var stack = ConfigurationStack(base: recovery.configuration, at: base)
        let entries = recovery.entries.drop { $0.index <= base }
        // This cannot fail, because a follower decodes each configuration before it writes it.
        guard let places = configurations(in: entries) else {
            unreachable("a configuration on disk cannot be decoded")
        }
        for place in places { stack.append(place.configuration, at: place.index) }
        return stack
    }

    /// Returns nil if a configuration cannot be decoded.
    static func configurations(
        in entries: ArraySlice<LogEntry>
    ) -> [ConfigurationStack.Place]? {
        var places: [ConfigurationStack.Place] = []
        for position in entries.indices where entries[position].kind == .configuration {
            let entry = entries[position]
            do {
                let configuration = try RaftConfiguration(decoding: entry.payload)
                if configuration.isEmpty { return nil }
                places.append(.init(index: entry.index, configuration: configuration))
            } catch {
                return nil
            }
        }
        return places
    }

    /// Appends a configuration as the leader, or as the node that bootstraps the group.
    mutating func append(
        _ configuration: RaftConfiguration, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        let entry = LogEntry(
            index: log.lastIndex.next, term: term, kind: .configuration,
            payload: configuration.encoded())
        log.append(CollectionOfOne(entry))
        leadership?.uncommittedBytes += entry.payload.count
        configurations.append(configuration, at: entry.index)
        configurationDidChange(at: now, into: &directives)
        guard leadership != nil else { return }
        sendAppendsToAll(into: &directives)
    }

    /// True for a voter, and for a former voter until the entry that removed it is committed: its
    /// log may be the only one that can win an election (thesis §4.2.2).
    var canCampaign: Bool {
        guard mayLead, !isSuperseded, haltIndex == nil else { return false }
        return electorate.isOwnVoter
            || !isRemoved && configurations.mayStillVote(identity.member)
    }

    /// The replicas among which quorums are counted, made anew from the configuration in force.
    var countedElectorate: Electorate {
        if isPlanted(.configurationInForceWhenCommittedOnly) {
            return Electorate(configurations.committed.configuration, own: identity.member)
        }
        return Electorate(configuration, own: identity.member)
    }

    /// Adapts to a new configuration. The followers' progress and the votes are stored by each
    /// replica's position in `electorate.members`, so they must move to the new positions.
    mutating func configurationDidChange(
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        let old = electorate
        electorate = countedElectorate
        directives.append(.observe(.configurationChanged(configuration, at: configurationIndex)))
        ballot = ballot?.moved(from: old, to: electorate)
        if var leadership {
            self.leadership = nil
            leadership.followers = electorate.members.map { member in
                old.position(of: member).map { leadership.followers[$0] }
                    ?? FollowerProgress(next: log.lastIndex, now: now)
            }
            self.leadership = leadership
        }
        if role == .candidate || role == .preCandidate, !canCampaign {
            follow(nil, because: .notAVoter, at: now, into: &directives)
        }
    }

    /// Reports each newly committed configuration. If it removes replicas, a leader also notifies
    /// them.
    mutating func handleCommittedConfigurations(into directives: inout [RaftDirective]) {
        guard !configurations.isCommitted else { return }
        var before = configurations.committed.configuration
        while let place = configurations.commitNext(through: commitIndex) {
            let committed = place.configuration
            directives.append(.observe(.configurationCommitted(committed, at: place.index)))
            if role == .leader {
                let notice = RaftMessage.RemovalNotice(term: term, index: place.index)
                for member in before.members
                where !committed.contains(member) && member != identity.member {
                    directives.append(.send(.removalNotice(notice), to: member))
                }
            }
            checkForRemoval(in: committed, into: &directives)
            before = committed
            if isPlanted(.configurationInForceWhenCommittedOnly) {
                configurationDidChange(at: Instant(nanoseconds: 0), into: &directives)
            }
        }
    }

    /// Notices when a committed configuration no longer contains this replica.
    mutating func checkForRemoval(
        in committed: RaftConfiguration, into directives: inout [RaftDirective]
    ) {
        if committed.contains(identity.member) {
            wasInConfiguration = true
        } else if wasInConfiguration, !isRemoved {
            isRemoved = true
            directives.append(.observe(.removedFromGroup))
        }
    }
}
