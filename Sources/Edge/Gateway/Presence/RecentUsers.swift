import Base
import MembershipWire

/// Users who still count as online although their sockets are gone, so that a short disconnection
/// or a node's death is no event.
struct RecentUsers: Sendable {
    /// The users of a node to which the link broke.
    private struct LostNode: Sendable {
        let users: HashTable<UserID, Bool>
        let at: Moment
    }

    private static let settlingDelay: Duration = .seconds(10)
    /// A dead node's registration ends after 6 s. Its clients have 30 s more to come back.
    private static let lostNodeDelay: Duration = .seconds(36)
    private static let turnUsersMaximum = 256

    /// When each user's socket closed. Only used for look-ups.
    private var closedAt = HashTable<UserID, WallTime>()
    private var deadlines = DeadlineQueue<UserID>()
    /// If links break more often than this within the delay, the oldest ones end early. It grows
    /// with the cluster, so that a whole zone fits.
    private var lostNodesMaximum = 32
    /// The oldest first.
    private var lostNodes: [LostNode] = []
    /// Users of a lost node whose time is over, and who are not taken yet.
    private var ending: (users: [UserID], lostAt: Moment)?

    func contains(_ user: UserID) -> Bool {
        closedAt[user] != nil || lostNodes.contains { $0.users[user] == true }
    }

    /// The user's last socket on some node has closed.
    mutating func add(_ user: UserID, at now: Moment) {
        closedAt[user] = now.wall
        // At a full second, so that the users of that second are recorded by one command.
        let due = (now.monotonic + Self.settlingDelay).nanoseconds
        deadlines.set(user, atNanoseconds: (due / 1_000_000_000 + 1) * 1_000_000_000)
    }

    mutating func add(ofLostNode users: HashTable<UserID, Bool>, linksCount: Int, at now: Moment) {
        lostNodesMaximum = max(lostNodesMaximum, linksCount)
        if !users.isEmpty { lostNodes.append(LostNode(users: users, at: now)) }
    }

    var nextDeadline: Instant? {
        if let ending { return ending.lostAt.monotonic }
        let closed = deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:))
        guard let lost = lostNodeDeadline else { return closed }
        return min(lost, closed ?? lost)
    }

    private var lostNodeDeadline: Instant? {
        guard let first = lostNodes.first?.at.monotonic else { return nil }
        return lostNodes.count > lostNodesMaximum ? first : first + Self.lostNodeDelay
    }

    /// Takes some users whose time is over. They may be connected again by now.
    mutating func takeSettled(at now: Instant) -> [LastSeen] {
        if ending == nil, let due = lostNodeDeadline, due <= now {
            let node = lostNodes.removeFirst()
            ending = (node.users.sortedKeys().filter { node.users[$0] == true }, node.at)
        }
        var settled: [LastSeen] = []
        while settled.count < Self.turnUsersMaximum {
            if let time = ending?.lostAt.wall, let user = ending?.users.popLast() {
                settled.append(LastSeen(user, at: time))
            } else if let user = deadlines.popDue(atNanoseconds: now.nanoseconds),
                let time = closedAt.removeValue(forKey: user)
            {
                settled.append(LastSeen(user, at: time))
            } else {
                break
            }
        }
        if ending?.users.isEmpty == true { ending = nil }
        return settled
    }
}
