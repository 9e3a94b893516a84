import Base
import ClusterRequests
import MembershipWire

/// Users who still count as online although their sockets have closed, so that those who watch
/// their presence do not see a short disconnection. `ConnectedUsers` keeps the users of lost nodes
/// for the same reason.
struct RecentUsers: Sendable {
    private struct Closing: Sendable {
        let user: UserID
        let time: WallTime
        let due: Instant
    }

    /// The grace period: how long a user stays online after a socket has closed.
    private static let settlingNanoseconds: Int64 = 10_000_000_000
    /// The most users that one call of `takeSettled` handles.
    private static let turnUsersMaximum = 256

    /// How many elements of `closings` each user has. Only the last of them can make the user
    /// offline.
    private var waiting = UserCounts()
    /// The closed sockets, oldest first. All wait equally long, so a plain queue keeps them in
    /// order. A heap would be slow, because each node records the closings of the whole cluster.
    private var closings = ChunkedArray<Closing>()
    /// The index of the first element of `closings` that is not handled yet.
    private var head = 0
    /// Users of a lost node whose grace period is over, and whom `takeSettled` has not returned
    /// yet.
    private var ending: (users: [LastSeen], since: Instant)?

    func contains(_ user: UserID) -> Bool { waiting[user] > 0 }

    /// The user's last socket on some node has closed.
    mutating func add(_ user: UserID, at now: Moment) {
        // `add` returns the count before. A counter that was full cannot count another closing.
        guard waiting.add(1, to: user) < .max else { return }
        // Round up to a full second, so that one command stores "last seen" for many users.
        let second = (now.monotonic.nanoseconds + Self.settlingNanoseconds) / 1_000_000_000 + 1
        let due = Instant(nanoseconds: second * 1_000_000_000)
        closings.append(Closing(user: user, time: now.wall, due: due))
    }

    private var firstClosing: Closing? { head < closings.count ? closings[head] : nil }

    var nextDeadline: Instant? { ending?.since ?? firstClosing?.due }

    /// Takes some users whose grace period is over. They may be connected again by now.
    mutating func takeSettled(_ connected: inout ConnectedUsers, at now: Instant) -> [LastSeen] {
        if ending == nil, let due = connected.nextDeadline, due <= now {
            let lost = connected.takeLostUsers(at: now)
            let users = lost.sortedKeys().compactMap { user in
                lost[user].map { LastSeen(user, at: $0) }
            }
            ending = (users, due)
        }
        var settled: [LastSeen] = []
        for _ in 0..<Self.turnUsersMaximum {
            if let lost = ending?.users.popLast() {
                settled.append(lost)
            } else if let first = firstClosing, first.due <= now {
                head += 1
                let isLast = waiting.add(-1, to: first.user) == 1
                if isLast { settled.append(LastSeen(first.user, at: first.time)) }
            } else {
                break
            }
        }
        if ending?.users.isEmpty == true { ending = nil }
        // Removing chunks moves all the others, and a large cluster has thousands. So do it seldom.
        if head >= closings.count / 64 { head -= closings.removeChunks(before: head) }
        if connected.isLarge { connected.prefetch(settled.map(\.user)) }
        return settled
    }
}
