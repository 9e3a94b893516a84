public import Base
import Settings

// Snapshots (Raft §7). The state machine's own snapshots allow the log to be compacted. A leader's
// snapshot replaces a log that is too far behind. The caller stores and transfers the bytes.
extension RaftInstance {
    /// The state machine's snapshot through `position` is durable. The log keeps its entries until
    /// `compact(through:)`, for followers that still need them.
    public mutating func snapshotDidSave(
        _ position: SnapshotPosition, at now: Instant, into directives: inout [RaftDirective]
    ) {
        invariant(
            position.index <= appliedIndex,
            "a snapshot at \(position), applied is \(appliedIndex)")
        guard position.index > snapshotPosition?.index ?? .zero else { return }
        snapshotPosition = position
        configurations.forget(before: position.index)
    }

    /// Drops the entries up to `index` from memory, but only those that are in the saved snapshot.
    /// Freeing many entries at once would stall the node, so this and each later call of the
    /// instance drop at most 1,024.
    public mutating func compact(through index: LogIndex) {
        compactsThrough = max(compactsThrough, min(index, snapshotPosition?.index ?? .zero))
        dropCovered()
    }

    /// Drops the next batch of the entries that `compact(through:)` has asked to drop.
    mutating func dropCovered() {
        guard compactsThrough > log.base.index else { return }
        let next = log.base.index.advanced(by: Self.droppedEntriesMaximum)
        log.dropPrefix(through: min(compactsThrough, next))
    }

    private static var droppedEntriesMaximum: Int { 1_024 }

    /// The index up to which the log can be compacted so that no follower needs a snapshot, unless
    /// it is more than `entriesMaximum` entries behind.
    public func compactionIndex(keeping entriesMaximum: Int) -> LogIndex {
        guard let snapshot = snapshotPosition?.index else { return .zero }
        var index = snapshot
        for follower in followers { index = min(index, follower.match) }
        // A follower does not know how far the others are, and may be their next leader.
        if !isLeader { index = .zero }
        let keep = UInt64(max(0, entriesMaximum))
        let floor = LogIndex(snapshot.rawValue - min(keep, snapshot.rawValue))
        return max(index, floor)
    }

    /// Makes the log continue after a snapshot from the leader. The caller has already made that
    /// snapshot durable, and has loaded it into the state machine.
    ///
    /// - Parameter configuration: the configuration at `position`, stored with the snapshot.
    /// - Returns: false, with nothing changed, if everything in the snapshot is already committed
    ///   here.
    public mutating func installSnapshot(
        _ position: SnapshotPosition, configuration: RaftConfiguration, at now: Instant,
        into directives: inout [RaftDirective]
    ) -> Bool {
        guard position.index > commitIndex else { return false }
        let inForce = configurations.inForce.configuration
        var configuration = configuration
        if isPlanted(.snapshotWithoutConfiguration) {
            configuration = configurations.committed.configuration
        }
        if log.term(at: position.index) == position.term {
            // Keep the log entries that follow the snapshot (Raft Fig. 13, step 6).
            snapshotPosition = position
            log.dropPrefix(through: position.index)
            configurations.rebase(on: configuration, at: position.index)
        } else {
            if log.lastIndex > position.index {
                directives.append(.observe(.truncated(from: position.index.next)))
            }
            log.reset(to: position)
            configurations = ConfigurationStack(base: configuration, at: position.index)
            barrier.entriesWereTruncated(from: position.index.next)
            snapshotPosition = position
        }
        commitIndex = position.index
        appliedIndex = position.index
        appliesSince = nil
        if configurations.inForce.configuration != inForce {
            configurationDidChange(at: now, into: &directives)
        }
        checkForRemoval(in: configuration, into: &directives)
        if let leader = leaderMember, role == .follower {
            // Round 0 confirms no heartbeat of the leader.
            let response = RaftMessage.AppendResponse(
                term: term, round: 0, outcome: .matched(position.index))
            sendWhenDurable(.appendResponse(response), to: leader, into: &directives)
        }
        finishStep(at: now, into: &directives)
        return true
    }

    /// The transfer that `sendSnapshot` asked for has ended. `succeeded` means that the follower
    /// has the whole snapshot on disk.
    public mutating func snapshotSendDidEnd(
        to member: RaftMember, position: SnapshotPosition, succeeded: Bool,
        at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard let place = electorate.position(of: member), place != electorate.ownPosition else {
            return
        }
        leadership?.followers[place].snapshotDidEnd(at: succeeded ? position.index : nil)
        guard leadership != nil else { return }
        sendAppends(to: place, into: &directives)
        finishStep(at: now, into: &directives)
    }
}
