import Base
import Placement
import Replication

/// A summary (`ReplicaPulse`) of each replica: its role, its next deadline and whether it has
/// requests. The summary is updated when the replica changes. So an iteration of the event loop
/// visits only the replicas that have work, however many others there are.
struct ReplicaPulses: Sendable {
    /// How often all replicas are told the time, whether or not they have a deadline. A replica
    /// needs this to drop the remains of a snapshot transfer, for which it sets no deadline.
    private static let sweepInterval: Duration = .seconds(1)

    private var pulses: SortedMap<ReplicaGroupID, ReplicaPulse> = SortedMap()
    /// In the order of `pulses`.
    private var deadlines = DeadlineTree([])
    private var nextSweep = Instant(nanoseconds: 0)
    /// The groups whose replicas have requests to handle at the end of this loop iteration. This
    /// list, `led` and `served` are in ascending order.
    private(set) var queued: [ReplicaGroupID] = []
    /// The groups that this node leads.
    private(set) var led: [ReplicaGroupID] = []
    /// The membership and message groups that this node leads and that have not been split.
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
    /// among them, because the node's other components update themselves after each event of that
    /// replica.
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
