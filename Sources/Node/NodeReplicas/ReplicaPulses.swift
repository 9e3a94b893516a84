import Base
import Placement
import Replication

/// What each turn asks about the replicas. It is kept up to date when a replica changes, so a turn
/// visits only the replicas that have work, however many others there are.
struct ReplicaPulses: Sendable {
    /// A replica drops what a snapshot transfer has left behind without a deadline for that.
    private static let sweepInterval: Duration = .seconds(1)

    private var pulses: SortedMap<ReplicaGroupID, ReplicaPulse> = SortedMap()
    /// In the order of `pulses`.
    private var deadlines = DeadlineTree([])
    private var nextSweep = Instant(nanoseconds: 0)
    /// The groups whose replicas wait for the end of the turn. All three lists are ascending.
    private(set) var queued: [ReplicaGroupID] = []
    private(set) var led: [ReplicaGroupID] = []
    /// The led membership and message groups that have not ended.
    private(set) var served: [ReplicaGroupID] = []

    subscript(group: ReplicaGroupID) -> ReplicaPulse? { pulses[group] }

    var nextDeadline: Instant? { deadlines.earliest }

    /// - Parameter pulse: nil if the replica is gone.
    mutating func set(_ pulse: ReplicaPulse?, of group: ReplicaGroupID) {
        queued.list(group, pulse?.hasQueued == true)
        if let pulse, let before = pulses.update(group, { exchange(&$0, with: pulse) }) {
            if pulse.nextDeadline != before.nextDeadline {
                deadlines.set(pulse.nextDeadline, at: pulses.lowerBound(of: group))
            }
            if pulse.isLeader == before.isLeader, pulse.endIndex == before.endIndex { return }
        } else if pulse != nil || pulses[group] != nil {
            pulses[group] = pulse
            deadlines = DeadlineTree(pulses.values.map(\.nextDeadline))
        }
        let isLeader = pulse?.isLeader == true
        let isServed = isLeader && pulse?.endIndex == nil && group != GroupNumbers.coordination
        led.list(group, isLeader)
        served.list(group, isServed)
    }

    /// - Precondition: the group has a replica here.
    mutating func recordRequest(to group: ReplicaGroupID) { queued.list(group, true) }

    /// The groups whose replicas must learn the time, ascending. The coordination group is always
    /// among them, because the node's services follow that replica after each of its events.
    mutating func takeDue(at now: Instant) -> [ReplicaGroupID] {
        guard now < nextSweep else {
            nextSweep = now + Self.sweepInterval
            return pulses.keys
        }
        var due = deadlines.places(dueAt: now).map { pulses.keys[$0] }
        if pulses[GroupNumbers.coordination] != nil { due.list(GroupNumbers.coordination, true) }
        return due
    }
}

extension [ReplicaGroupID] {
    /// Adds the group to an ascending list, or takes it out.
    fileprivate mutating func list(_ group: ReplicaGroupID, _ isListed: Bool) {
        let place = indices.lowerBound { self[$0] < group }
        guard isListed != (place < count && self[place] == group) else { return }
        if isListed { insert(group, at: place) } else { remove(at: place) }
    }
}
