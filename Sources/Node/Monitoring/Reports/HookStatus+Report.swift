import AdminWire
import Base
import ClusterRequests
import Gateway
import Hooks
import Membership
import MembershipWire
import MessageWire
import NodeReplicas
import Settings

extension HookStatus {
    /// The status of a webhook, for operators. A hook gets three kinds of request from separate
    /// senders: the events that `queue` describes, codes and security notices for accounts, and
    /// checks of messages. The hook counts as failing if the last request of any kind has failed.
    /// It is *parked* if all requests for its events have failed for a long time.
    init(_ queue: HookState, _ readings: NodeReadings) {
        self.init(name: queue.hook.name, events: queue.hook.events)
        waitingCount = UInt64(readings.hooks.entriesWaiting(for: name, in: readings.replicas))
        if events.contains(HookSettings.report) {
            waitingCount += UInt64(readings.hooks.reportsWaiting(for: name, in: readings.replicas))
        }
        let checkFailure = queue.hook.check == nil ? nil : readings.checks.failure
        var failures: [HookFailure] = [readings.noticeFailures[name], checkFailure]
            .compactMap { $0 }
        if queue.isFailing || !failures.allSatisfy(\.isFollowedBySuccess) { state = .failing }
        if let failure = queue.failure { failures.append(failure) }
        if queue.isParked { state = .parked }
        guard let last = failures.max(by: { $0.time < $1.time }) else { return }
        let ageMilliseconds = (readings.moment.monotonic - last.time).nanoseconds / 1_000_000
        lastError = last.reason
        lastErrorTime = WallTime(
            milliseconds: max(0, readings.moment.wall.milliseconds - ageMilliseconds))
    }
}

extension HookDispatcher {
    /// The number of users' reports of abuse that wait for the hook. It counts at most as many as
    /// one query returns, and only on the leader of the group that has the reports.
    fileprivate func reportsWaiting(for hook: String, in replicas: ReplicaSet) -> Int {
        guard let group = reportsGroup, replicas.isLeader(of: group) else { return 0 }
        let query = MembershipQuery.app(.backlog(hook: hook))
        let answer: MembershipAnswer? = replicas.withMembership(of: group) { $0.answer(query) }
        guard case .app(.reports(let reports))? = answer else { return 0 }
        return reports.count
    }

    /// The number of entries that wait for a hook or a push service, in the groups that this node
    /// leads. A destination may read a group's entries with several cursors (readers), of which the
    /// slowest counts.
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
