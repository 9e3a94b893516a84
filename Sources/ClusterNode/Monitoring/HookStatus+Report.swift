import AdminWire
import Base
import ClusterRequests
import Gateway
import Hooks
import MessageWire
import NodeReplicas
import Settings

extension HookStatus {
    /// Events, notices about accounts and checks of messages reach a hook on separate paths. It
    /// counts as failing if the last request on any of them has failed.
    init(_ queue: HookState, _ readings: NodeReadings, replicas: ReplicaSet) {
        self.init(name: queue.hook.name, events: queue.hook.events)
        // Queued messages are among the entries, but reports and friend requests are not.
        let entriesCount = readings.hooks.entriesWaiting(for: name, in: replicas)
        waitingCount = UInt64(max(entriesCount, queue.queuedCount))
        let ofCheck = queue.hook.check == nil ? nil : readings.checks.failure
        let failures = [queue.failure, readings.noticeFailures[name], ofCheck].compactMap { $0 }
        // A node that has lost its groups has no events left with which it could succeed.
        let current = [
            queue.queuedCount > 0 ? queue.failure : nil, readings.noticeFailures[name], ofCheck,
        ]
        if current.contains(where: { $0?.isFollowedBySuccess == false }) { state = .failing }
        if queue.isParked { state = .parked }
        guard let last = failures.max(by: { $0.time < $1.time }) else { return }
        let ageMilliseconds = (readings.moment.monotonic - last.time).nanoseconds / 1_000_000
        lastError = last.reason
        lastErrorTime = WallTime(
            milliseconds: max(0, readings.moment.wall.milliseconds - ageMilliseconds))
    }
}

extension HookDispatcher {
    /// For a hook or a push service: in the groups that this node leads, for the slowest reader of
    /// each.
    func entriesWaiting(for destination: String, in replicas: ReplicaSet) -> Int {
        var counts = SortedMap<ReplicaGroupID, Int>()
        for (group, reader) in positions(of: destination) {
            let query = MessageQuery.backlog(reader: reader, after: ChatID(0), except: [])
            guard case .backlog(let spans)? = replicas.answer(query, of: group) else { continue }
            let count = spans.reduce(0) { $0 + Int($1.through.rawValue) - Int($1.after.rawValue) }
            counts[group] = max(count, counts[group] ?? 0)
        }
        return counts.values.reduce(0, +)
    }
}
