public import Base
public import MembershipWire

/// How much this node knows of the revocations of one membership group.
///
/// The node reads the group's list of revocations, and gets new ones in a stream from the group's
/// leader. It acknowledges how far it knows them, because the leader answers a log-out only when
/// all nodes know of its revocation.
///
/// A fenced node begins no read of a list, and discards the answer to a read that it began earlier.
/// So a list counts only if the node was registered from the start of its read.
///
/// A recovered group gives its lost log indexes to new entries. Suppose that a node had streamed up
/// to index 90, and the group goes on from 40. If the node acknowledged 90, the leader would answer
/// the revocations at 41 to 90 without waiting for it. So as soon as the tables name the recovery,
/// a node forgets the group's indexes and reads the whole list again. It cannot wait for the new
/// stream, because a read may end first. The node refuses the group's users until it has read the
/// list.
///
/// A node may reach the new leader before it reads of the recovery in the tables. From format 8 on,
/// a recovery begins a new token epoch, which the list's last page and the acknowledgements name. A
/// node that finds another epoch there also reads the whole list again, unless it has just done so.
/// The leader ignores an acknowledgement that names another epoch than its own. In every format it
/// ignores one beyond its own log.
struct RevocationList: Sendable {
    typealias Directives = DirectiveQueue<RevocationGuard.Directive>

    private static let retryDelay: Duration = .milliseconds(250)
    private static let acknowledgementInterval: Duration = .seconds(1)

    /// The group and its partitions.
    private(set) var share: GroupShare
    /// Whether the list, or that of the group's parent, has been read since the node was last
    /// fenced.
    private(set) var isRead = false
    /// This node has all revocations up to this log index.
    private var known = LogIndex.zero
    private var mustRead = true
    private var isReading = false
    /// Whether the read in flight began before the group was recovered, its tokens were voided, or
    /// the node was fenced.
    private var isReadStale = false
    /// A token epoch is a number that goes into each token's signature, so that changing it
    /// invalidates all tokens. This is the one that the gateway was last told; nil after a
    /// recovery.
    private(set) var epoch: TokenEpoch? = .first
    /// Whether the stream has announced a new token epoch, and no page has come since. A recovery
    /// may follow at once, and a page does not tell its epoch from the announced one. So the next
    /// read begins at index zero, which is right in both cases.
    private var isVoided = false
    /// Whether the pages being read began at index zero, so that a new token epoch on the last one
    /// needs no second reading. A failed read or the fence clears this, because the group may be
    /// recovered meanwhile.
    private var isReadWhole = false
    private var retryAt: Instant
    /// The log index that the stream has reached since it was last interrupted.
    private var streamed = LogIndex.zero
    private var acknowledgeAt: Instant
    /// Whether the next acknowledgement is only the periodic one, and confirms no new revocation.
    private var isPeriodic = false

    init(of share: GroupShare, at now: Instant) {
        self.share = share
        retryAt = now
        acknowledgeAt = now
    }

    /// When to call `beginRead`.
    var readAt: Instant? { mustRead && !isReading ? retryAt : nil }

    /// The list for a successor after a split, which continues the indexes, the revocations and the
    /// token epoch of its parent. If a read of the parent is unanswered, the successor is asked.
    func continued(by successor: GroupShare, at now: Instant) -> RevocationList {
        var list = self
        (list.share, list.retryAt, list.acknowledgeAt) = (successor, now, now)
        (list.mustRead, list.isReading, list.isReadStale) = (mustRead || isReading, false, false)
        list.isPeriodic = false
        return list
    }

    mutating func fenced() {
        (isRead, mustRead, isReadStale, isReadWhole) = (false, true, isReading, false)
    }

    // MARK: Reading

    mutating func beginRead(into directives: inout Directives) {
        guard mustRead, !isReading else { return }
        (mustRead, isReading) = (false, true)
        if isVoided {
            known = .zero
            directives.append(.forgetIndexes(share.group))
        }
        if known == .zero { isReadWhole = true }
        directives.append(.read(share.group, after: known))
    }

    /// Takes a page of the list. `answer` is nil if the read has failed.
    mutating func read(
        _ answer: MembershipAnswer?, at now: Instant, into directives: inout Directives
    ) {
        let isStale = isReadStale
        (isReading, isReadStale) = (false, false)
        // The next read waits for `RevocationGuard.readIfDue`, which the node never calls while it
        // is fenced.
        guard !isStale else { return }
        guard let (through, list, epoch) = answer?.revocationsPage else {
            (mustRead, isReadWhole) = (true, false)
            retryAt = now + Self.retryDelay
            return
        }
        isVoided = false
        // A recovery begins a token epoch, and this node may reach the new leader before the tables
        // tell it of the recovery. The page then continues from an index of the lost history.
        if let epoch, let own = self.epoch, epoch != own, !isReadWhole {
            groupRecovered()
            directives.append(.forgetIndexes(share.group))
            return beginRead(into: &directives)
        }
        if !list.isEmpty { directives.append(.revoke(list)) }
        // A group that was recovered may continue from a lower log index.
        let isBehind = through < known
        known = isBehind ? .zero : through
        guard let epoch, !isBehind else {
            mustRead = true
            return beginRead(into: &directives)
        }
        if epoch != self.epoch { directives.append(.confirm(epoch, share.partitions)) }
        // If the new epoch is a recovery's, the stream's index is from the lost history, and must
        // not be acknowledged.
        if isRead, let own = self.epoch, own != epoch, streamed > through { streamInterrupted() }
        self.epoch = epoch
        isReadWhole = false
        guard !mustRead else { return beginRead(into: &directives) }
        known = max(known, streamed)
        directives.append(.acknowledge(known, share.group, isPeriodic: false))
        if !isRead {
            isRead = true
            directives.append(.serve)
        }
    }

    // MARK: The stream

    mutating func streamInterrupted() { (mustRead, streamed) = (true, .zero) }

    mutating func groupRecovered() {
        streamInterrupted()
        (known, epoch, isReadStale) = (.zero, nil, isReading)
    }

    /// All tokens were invalidated, so the new token epoch must be read.
    mutating func tokensVoided() { (mustRead, isVoided, isReadStale) = (true, true, isReading) }

    mutating func acknowledgeNextBatch(at now: Instant) {
        (acknowledgeAt, isPeriodic) = (now, false)
    }

    /// The stream has reached `index`. Even a node that has not read the list acknowledges that.
    /// This is safe, because it accepts no token of the group until it has read the list, which has
    /// all that the stream has left out.
    mutating func advanced(
        through index: LogIndex, at now: Instant, into directives: inout Directives
    ) {
        streamed = index
        if isRead {
            guard !mustRead, !isReading else { return }
            known = max(known, index)
        }
        guard acknowledgeAt <= now else { return }
        acknowledgeAt = now + Self.acknowledgementInterval
        directives.append(.acknowledge(isRead ? known : index, share.group, isPeriodic: isPeriodic))
        isPeriodic = true
    }
}

extension MembershipAnswer {
    /// A page of the list of revocations. Only the last page has a token epoch. If its answer names
    /// none, the epoch is `TokenEpoch.first`.
    public var revocationsPage: (through: LogIndex, list: [Revocation], epoch: TokenEpoch?)? {
        if case .lastRevocations(let through, let epoch, let list) = self {
            return (through, list, epoch)
        }
        guard case .revocations(let through, let isDone, let list) = self else { return nil }
        return (through, list, isDone ? .first : nil)
    }
}
