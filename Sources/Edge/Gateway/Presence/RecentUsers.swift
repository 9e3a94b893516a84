import Base
import ClusterRequests
import MembershipWire

/// Users who still count as online although their sockets are gone, so that a short disconnection
/// is no event. `ConnectedUsers` keeps the users of lost nodes for the same reason.
struct RecentUsers: Sendable {
    private struct Closing: Sendable {
        let user: UserID
        let number: UInt64
        let time: WallTime
        let due: Instant
    }

    private static let settlingDelay: Duration = .seconds(10)
    private static let turnUsersMaximum = 256

    /// The number of each user's last closing. Only used for look-ups.
    private var lastClosing = HashTable<UserID, UInt64>()
    private var closingsCount: UInt64 = 0
    /// All closings wait equally long, so a plain queue orders them. Each node notes those of the
    /// whole cluster, which would be slow with a heap. The one at `head` is its user's last.
    private var closings = ChunkedArray<Closing>()
    private var head = 0
    /// Users of a lost node whose time is over, and who are not taken yet.
    private var ending: (users: [LastSeen], since: Instant)?

    func contains(_ user: UserID) -> Bool { lastClosing.contains(user) }

    /// The user's last socket on some node has closed.
    mutating func add(_ user: UserID, at now: Moment) {
        closingsCount += 1
        lastClosing[user] = closingsCount
        // At a full second, so that the users of that second are recorded by one command.
        let second = (now.monotonic + Self.settlingDelay).nanoseconds / 1_000_000_000 + 1
        let due = Instant(nanoseconds: second * 1_000_000_000)
        closings.append(Closing(user: user, number: closingsCount, time: now.wall, due: due))
        skipOutdated()
    }

    private var firstClosing: Closing? { head < closings.count ? closings[head] : nil }

    private mutating func skipOutdated() {
        while let first = firstClosing, lastClosing[first.user] != first.number { head += 1 }
        head -= closings.removeChunks(before: head)
    }

    var nextDeadline: Instant? { ending?.since ?? firstClosing?.due }

    /// Takes some users whose time is over. They may be connected again by now.
    mutating func takeSettled(_ connected: inout ConnectedUsers, at now: Instant) -> [LastSeen] {
        if ending == nil, let due = connected.nextDeadline, due <= now {
            let lost = connected.takeLostUsers(at: now)
            let users = lost.sortedKeys().compactMap { user in
                lost[user].map { LastSeen(user, at: $0) }
            }
            ending = (users, due)
        }
        var settled: [LastSeen] = []
        while settled.count < Self.turnUsersMaximum {
            if let lost = ending?.users.popLast() {
                settled.append(lost)
            } else if let first = firstClosing, first.due <= now {
                settled.append(LastSeen(first.user, at: first.time))
                lastClosing[first.user] = nil
                skipOutdated()
            } else {
                break
            }
        }
        if ending?.users.isEmpty == true { ending = nil }
        return settled
    }
}
