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

    private struct Closing: Sendable {
        let user: UserID
        let number: UInt64
        let time: WallTime
        let due: Instant
    }

    private static let settlingDelay: Duration = .seconds(10)
    /// A dead node's registration ends after 6 s. Its clients have 30 s more to come back.
    private static let lostNodeDelay: Duration = .seconds(36)
    private static let turnUsersMaximum = 256

    /// The number of each user's last closing. Only used for look-ups.
    private var lastClosing = HashTable<UserID, UInt64>()
    private var closingsCount: UInt64 = 0
    /// All closings wait equally long, so a plain queue orders them. Each node notes those of the
    /// whole cluster, which would be slow with a heap. The one at `head` is its user's last.
    private var closings = ChunkedArray<Closing>()
    private var head = 0
    /// If links break more often than this within the delay, the oldest ones end early. It grows
    /// with the cluster, so that a whole zone fits.
    private var lostNodesMaximum = 32
    /// The oldest first.
    private var lostNodes: [LostNode] = []
    /// Users of a lost node whose time is over, and who are not taken yet.
    private var ending: (users: [UserID], lostAt: Moment)?

    func contains(_ user: UserID) -> Bool {
        lastClosing[user] != nil || lostNodes.contains { $0.users[user] == true }
    }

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

    mutating func add(ofLostNode users: HashTable<UserID, Bool>, linksCount: Int, at now: Moment) {
        lostNodesMaximum = max(lostNodesMaximum, linksCount)
        if !users.isEmpty { lostNodes.append(LostNode(users: users, at: now)) }
    }

    var nextDeadline: Instant? {
        if let ending { return ending.lostAt.monotonic }
        let closed = firstClosing?.due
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
