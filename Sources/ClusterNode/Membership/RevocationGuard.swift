import Base
import Membership
import Replication

/// Makes sure that no node accepts a token once the call that revoked it is answered.
///
/// Every node gets the revocations in the stream of the membership group, and acknowledges them to
/// its leader. The leader answers the call when all registered nodes have done so:
///
///     committed ──read who is registered──▶ waiting ──all of them acknowledged──▶ answered
///
/// - A node registers first and reads the list afterwards, and serves nobody in between. The leader
///   commits first and reads the registrations afterwards. One of the two sees the other.
/// - A node that is cut off rejects clients before its registration ends, so nobody waits for it
///   for longer than its session lasts.
package struct RevocationGuard: Sendable {
    package enum Directive: Sendable {
        /// Ask the membership group for the revocations after this index, and report to `read`.
        case read(after: LogIndex)
        case revoke([Revocation])
        /// The list is complete, after a recovery or in a new epoch of tokens.
        case confirm(TokenEpoch)
        /// This node may serve clients now.
        case serve
        /// Tell the leader of the membership group.
        case acknowledge(LogIndex)
        /// Find the log index of the coordination tree to read, and report to `mustApply`.
        case askTreeIndex(Requester)
        case reply(RequestResult, to: Requester)
    }

    /// A call whose revocation is committed.
    private struct Call: Sendable {
        let requester: Requester
        let index: LogIndex
        let result: RequestResult
        let since: Instant
        /// The tree must be applied up to here to say who is registered; nil as long as the
        /// leader has not named it.
        var treeIndex: LogIndex?
    }

    private static let retryDelay: Duration = .milliseconds(250)
    private static let settleInterval: Duration = .milliseconds(100)
    private static let acknowledgementInterval: Duration = .seconds(1)
    /// After this time the caller is told that nobody knows. A repetition waits again.
    private static let callTimeout: Duration = .seconds(20)

    private var directives = DirectiveQueue<Directive>()

    // On every node.

    /// Everything up to here is known.
    private var known = LogIndex.zero
    /// Whether the list has been read since the fence came down last.
    private(set) package var mayServe = false
    private var mustRead = true
    private var isReading = false
    /// The read under way began before the group was recovered.
    private var isReadStale = false
    /// As the gateway was told; nil after a recovery.
    private var epoch: TokenEpoch? = .first
    private var retryAt: Instant
    /// How far the stream has come since it was interrupted last.
    private var streamed = LogIndex.zero
    private var acknowledgeAt: Instant

    // On the leader of the membership group.

    private var calls: [Call] = []
    private var settledAt: Instant
    private var acknowledged: SortedMap<NodeID, LogIndex> = SortedMap()

    package init(at now: Instant) {
        retryAt = now
        acknowledgeAt = now
        settledAt = now
    }

    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }
    package mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: What this node knows

    /// The node cannot confirm its registration. Before it serves again, it must read the list.
    package mutating func fenced() {
        mayServe = false
        mustRead = true
    }

    /// Reads the list if that is due. The node is not fenced now.
    package mutating func readIfDue(at now: Instant) {
        guard mustRead, !isReading, retryAt <= now else { return }
        mustRead = false
        isReading = true
        directives.append(.read(after: known))
    }

    /// A part of the list has arrived; nil if it has not.
    package mutating func read(_ answer: MembershipAnswer?, at now: Instant) {
        let isStale = isReadStale
        (isReading, isReadStale) = (false, false)
        guard !isStale else { return readIfDue(at: now) }
        guard let (through, list, epoch) = answer?.revocationsPart else {
            mustRead = true
            retryAt = now + Self.retryDelay
            return
        }
        if !list.isEmpty { directives.append(.revoke(list)) }
        // A group that was recovered may have begun again further down.
        let isBehind = through < known
        known = isBehind ? .zero : through
        guard let epoch, !isBehind else {
            mustRead = true
            return readIfDue(at: now)
        }
        if epoch != self.epoch { directives.append(.confirm(epoch)) }
        self.epoch = epoch
        guard !mustRead else { return readIfDue(at: now) }
        known = max(known, streamed)
        directives.append(.acknowledge(known))
        if !mayServe {
            mayServe = true
            directives.append(.serve)
        }
    }

    /// The stream has started again: something may be missing before its first part.
    package mutating func streamInterrupted() {
        mustRead = true
        streamed = .zero
    }

    /// The membership group was recovered: what this node knows is of a lost history.
    package mutating func groupRecovered() {
        streamInterrupted()
        (known, epoch, isReadStale) = (.zero, nil, isReading)
    }

    /// The next read brings the new epoch. Nothing is acknowledged before.
    package mutating func tokensVoided() { mustRead = true }

    package mutating func arrived(_ revocation: Revocation, at now: Instant) {
        directives.append(.revoke([revocation]))
        acknowledgeAt = now
    }

    /// The stream has come to `index`.
    package mutating func advanced(through index: LogIndex, at now: Instant) {
        streamed = index
        guard !mustRead, !isReading else { return }
        known = max(known, index)
        guard acknowledgeAt <= now else { return }
        acknowledgeAt = now + Self.acknowledgementInterval
        directives.append(.acknowledge(known))
    }

    // MARK: Calls on the leader

    /// A caller waits until all nodes know of the revocation at `index`.
    package mutating func await(
        _ index: LogIndex, _ result: RequestResult, for requester: Requester, at now: Instant
    ) {
        calls.append(Call(requester: requester, index: index, result: result, since: now))
        directives.append(.askTreeIndex(requester))
    }

    /// The coordination tree as of `index` says who must know of the call; nil if nobody could
    /// tell.
    package mutating func mustApply(_ index: LogIndex?, for requester: Requester) {
        guard let place = calls.firstIndex(where: { $0.requester == requester }) else { return }
        if let index {
            calls[place].treeIndex = index
        } else {
            calls.remove(at: place)
            directives.append(.reply(.unknown, to: requester))
        }
    }

    package mutating func acknowledged(_ index: LogIndex, by node: NodeID) {
        acknowledged[node] = max(acknowledged[node] ?? .zero, index)
    }

    package var hasCalls: Bool { !calls.isEmpty }

    /// Answers the calls of which all registered nodes know.
    ///
    /// - Parameter applied: how far this node has applied the coordination tree.
    package mutating func settle(registered: [NodeID], applied: LogIndex, at now: Instant) {
        settledAt = now
        calls.removeAll { call in
            if let treeIndex = call.treeIndex, treeIndex <= applied,
                registered.allSatisfy({ acknowledged[$0] ?? .zero >= call.index })
            {
                directives.append(.reply(call.result, to: call.requester))
                return true
            }
            guard now - call.since >= Self.callTimeout else { return false }
            directives.append(.reply(.unknown, to: call.requester))
            return true
        }
    }

    package mutating func leadershipEnded() {
        for call in calls { directives.append(.reply(.unknown, to: call.requester)) }
        calls = []
        acknowledged = SortedMap()
    }

    // MARK: Time

    package var nextDeadline: Instant? {
        let readAt = mustRead && !isReading ? retryAt : nil
        guard !calls.isEmpty else { return readAt }
        let settleAt = settledAt + Self.settleInterval
        return min(readAt ?? settleAt, settleAt)
    }
}

extension MembershipAnswer {
    /// A part of the list of revocations. Only the last one has an epoch.
    var revocationsPart: (through: LogIndex, list: [Revocation], epoch: TokenEpoch?)? {
        if case .lastRevocations(let through, let epoch, let list) = self {
            return (through, list, epoch)
        }
        guard case .revocations(let through, let isDone, let list) = self else { return nil }
        return (through, list, isDone ? .first : nil)
    }
}
