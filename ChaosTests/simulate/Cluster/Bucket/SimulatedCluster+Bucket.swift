import Admin
import Base
import ClusterNode
import FaultTesting
import Settings

extension SimulatedBucket {
    fileprivate static let requestTimeout: Duration = .milliseconds(500)
    /// The product waits a day between the two deletions of an object. At this scale, a write that
    /// lands a second late is eight hours late.
    private static let secondDeletionDelay: Duration = .seconds(3)
    /// How late a write may land. The product assumes that none is as late as the second deletion.
    static let latenessMaximum = 2 * Nanoseconds.second

    /// Lets files turn cold, expire and lose their objects within seconds.
    static func prepare(_ settings: inout NodeSettings, _ chance: Chance) {
        var random = chance.stream(.nemesis, member: 51)
        settings.bucket.after = .seconds(random.choice(of: [0, 0, 1]))
        settings.bucket.coolingInterval = .milliseconds(random.choice(of: [200, 900]))
        settings.bucket.probeInterval = .seconds(2)
        settings.bucket.requestTimeout = requestTimeout
        settings.bucket.secondDeletionDelay = secondDeletionDelay
        settings.bucket.cacheBytesMaximum = random.choice(of: [0, 2 << 10, 1 << 20])
        settings.history.purgeDelay = .seconds(2)
        // Unused uploads keep their long default lifetime, because `ColdFiles` must know of each
        // attachment that is deleted.
        settings.history.unusedAttachmentLifetime = HistorySettings().unusedAttachmentLifetime
    }
}

/// The requests of nodes to the bucket.
extension SimulatedCluster {
    mutating func askBucket(_ request: ObjectRequest, from node: Int) -> (WorkResult, at: WorldTime)
    {
        landLateChanges()
        check(request, from: node)
        let fault = bucket.drawFault(for: request.action)
        let answer = answer(request, with: fault)
        let timeout = SimulatedBucket.requestTimeout.nanoseconds
        let delay = 1 + bucket.random.delay(around: 10 * Nanoseconds.millisecond)
        let end = now.advanced(by: answer == nil || fault == .throttles ? timeout : delay)
        let result = answer ?? .failure("no answer in time")
        count(.bucketRequests)
        if let fault { count(fault.counted) }
        transcript.mix(XXH64.hash(Bytes(request.text)), UInt64(node))
        transcript.record(
            now,
            "bucket: n\(node + 1) \(request.text) -> \(result.text) at \(end)"
                + (fault.map { " (\($0))" } ?? ""))
        let expiry = bucket[request.address].expiry(for: request.action)
        return (.bucket(result, ObjectLifecycle(expiry: expiry)), end)
    }

    /// Returns nil if the node gets no answer.
    private mutating func answer(_ request: ObjectRequest, with fault: SimulatedBucket.Fault?)
        -> ObjectResult?
    {
        switch fault {
        case nil, .throttles: return land(request)
        case .refuses: return .failure("503 SlowDown")
        case .hangs: return nil
        case .dropsWrite: return .done
        case .returnsWrongBytes:
            let right = land(request)
            return bucket.falsify(right)
        case .actsWithoutAnswer:
            _ = land(request)
            return nil
        case .landsLate:
            let longest = SimulatedBucket.latenessMaximum
            let time = now.advanced(by: bucket.random.within(longest / 4...longest))
            bucket.lateChanges.append(.init(request: request, time: time))
            return .failure("the connection was reset")
        }
    }

    mutating func landLateChanges() {
        for change in exchange(&bucket.lateChanges, with: []) {
            guard change.time <= now else {
                bucket.lateChanges.append(change)
                continue
            }
            let result = land(change.request)
            transcript.record(now, "bucket: late \(change.request.text) -> \(result.text)")
            if case .delete = change.request.action { count(.lateDeletions) }
        }
    }

    private mutating func land(_ request: ObjectRequest) -> ObjectResult {
        if let part = request.writtenPart, let deleted = bucketWatch.firstDeletions[part] {
            // Refuses a write that is too late. At the simulator's scale, a pause of seconds would
            // otherwise let an old leader write days after the deletion.
            guard isRestored || now <= deleted.advanced(by: SimulatedBucket.latenessMaximum) else {
                return .failure("403 RequestTimeTooSkewed")
            }
            count(.writesAfterDeletion)
        }
        return bucket.perform(request, for: bucketWatch.identity)
    }
}
