public import Base
public import ClusterRequests
public import MessageWire
import Messages
public import NodeReplicas
public import Placement
public import Settings

/// Removes what nothing needs any more in the groups that this node leads: unused attachments, and
/// deleted or expired texts.
///
/// A claim is a reference that keeps an attachment alive, for a chat's messages or as the picture
/// of a user or a chat. Checking whether a claim is still used costs a query to another group, and
/// old claims are many and seldom end. So with the default settings, a round asks each hour about
/// the claims that are one to two days old, and once a day also about all older ones (a full
/// round). A sweep checks one page of a group's claims, and releases the unused ones.
public struct SweepRound: Sendable {
    public enum Directive: Sendable {
        /// Report the response to `answered`.
        case ask(ClusterRequest)
        /// No reply is awaited: if the command fails, a later round finds the same work again.
        case propose(MessageCommand, ReplicaGroupID)
    }

    /// How far a round has come in one group.
    private struct Progress: Sendable {
        let group: ReplicaGroupID
        /// The round asks only about claims from before this time.
        let madeBefore: WallTime
        /// Nil if the round asks about claims of any age.
        let since: WallTime?
        /// The attachment at which the round continues; nil after the last one.
        var cursor: AttachmentID? = AttachmentID(0)
    }

    private var nextStart: Instant?
    private var nextFullRound: Instant?
    /// The groups that need no further full round before `nextFullRound`. Only used for look-ups.
    private var fullySwept: Set<ReplicaGroupID> = []
    /// The groups that this round has not finished. The first one is being swept.
    private var groups: [Progress] = []
    /// The current sweep. Whenever it is not nil, it is waiting for an answer.
    @OnHeap private var sweep: AttachmentSweep?
    /// The notices to send before the next sweep, which tell other groups what they must erase. The
    /// first one is waiting for an answer.
    private var notices: [ErasureNotice] = []

    public init() {}

    /// Call it about once a second, with the time on which the nodes agree.
    ///
    /// - Parameter reached: the time that the clocks of most nodes have reached; nil if too few of
    ///   them are known. It decides what has expired, so that one wrong clock destroys no message.
    public mutating func timeDidAdvance(
        to now: Moment, reached: WallTime?, _ replicas: ReplicaSet, _ partitions: PartitionMap,
        _ settings: HistorySettings
    ) -> [Directive] {
        let led = partitions.messageGroups.filter { replicas.isCaughtUpLeader(of: $0) }
        let orders = PurgeOrders(now: now.wall, reached: reached, purgeDelay: settings.purgeDelay)
        let purges = led.flatMap {
            replicas.withMachine(of: $0) { orders.directives(for: $0) } ?? []
        }
        guard sweep == nil, notices.isEmpty else { return purges }
        // An unused attachment is kept for a day by default, so this is an hour.
        let interval = settings.unusedAttachmentLifetime / 24
        // The first round comes soon, or a node that restarts often would never have one.
        let due = nextStart ?? now.monotonic + min(interval, .seconds(60))
        nextStart = due
        if groups.isEmpty, due <= now.monotonic {
            nextStart = now.monotonic + interval
            beginRound(in: led, at: now, lifetime: settings.unusedAttachmentLifetime)
        }
        notices = led.flatMap { group in
            replicas.withMachine(of: group) {
                [
                    ErasureNotice(ofFilesIn: $0, partitions), ErasureNotice(ofFreedChatsIn: $0),
                    ErasureNotice(ofChatsIn: $0),
                ]
            } ?? []
        }.compactMap(\.self)
        return purges + continueNotices(replicas, partitions)
    }

    public mutating func answered(
        _ response: ClusterResponse, _ replicas: ReplicaSet, _ partitions: PartitionMap
    ) -> [Directive] {
        guard notices.isEmpty else {
            notices[0].take(response)
            return continueNotices(replicas, partitions)
        }
        sweep?.take(response)
        let directives = continueSweep(partitions)
        return sweep == nil ? directives + beginSweep(replicas, partitions) : directives
    }

    private mutating func beginRound(in led: [ReplicaGroupID], at now: Moment, lifetime: Duration) {
        if nextFullRound ?? now.monotonic <= now.monotonic {
            (nextFullRound, fullySwept) = (now.monotonic + lifetime, [])
        }
        let end = now.wall.earlier(by: lifetime)
        groups = led.map { group in
            let since = fullySwept.contains(group) ? end.earlier(by: lifetime) : nil
            return Progress(group: group, madeBefore: end, since: since)
        }
    }

    private mutating func continueNotices(_ replicas: ReplicaSet, _ partitions: PartitionMap)
        -> [Directive]
    {
        var directives: [Directive] = []
        while !notices.isEmpty {
            if let request = notices[0].nextRequest() { return directives + [.ask(request)] }
            directives.append(notices.removeFirst().conclusion)
        }
        return directives + beginSweep(replicas, partitions)
    }

    /// Begins a sweep of the next attachments. It takes at most one step for each group, so that it
    /// does not hold up the event loop.
    private mutating func beginSweep(_ replicas: ReplicaSet, _ partitions: PartitionMap)
        -> [Directive]
    {
        while let first = groups.first {
            let (group, end) = (first.group, first.madeBefore)
            guard let start = first.cursor, replicas.isCaughtUpLeader(of: group),
                let found = replicas.withMachine(
                    of: group, { $0.claims(madeBefore: end, since: first.since, from: start) })
            else {
                groups.removeFirst()
                continue
            }
            groups[0].cursor = found.next
            if found.next == nil { fullySwept.insert(group) }
            if found.claims.isEmpty, found.next == nil { continue }
            sweep = AttachmentSweep(found.claims)
            return continueSweep(partitions)
        }
        return []
    }

    private mutating func continueSweep(_ partitions: PartitionMap) -> [Directive] {
        guard var current = sweep.take(), let own = groups.first else { return [] }
        if let question = current.nextQuestion(groupOf: { partitions.group(of: $0) }) {
            sweep = current
            return [.ask(question)]
        }
        guard !current.unused.isEmpty else { return [] }
        let release = AttachmentCommand.release(current.unused, madeBefore: own.madeBefore)
        return [.propose(.attachment(release), own.group)]
    }
}

extension WallTime {
    func earlier(by duration: Duration) -> WallTime {
        WallTime(milliseconds: milliseconds &- duration.nanoseconds / 1_000_000)
    }
}
