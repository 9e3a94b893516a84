import Base
import ChatWire
import ClusterRequests
import MembershipWire

/// Tracks who is online, and tells the sessions that watch those users.
///
/// A user's devices and their watchers can be on any nodes, and a phone often loses its connection
/// for a few seconds. Every node already knows which users have a socket on which node
/// (`ConnectedUsers`), so it informs its own sessions without asking other nodes. A user is online
/// with a socket on any node, and for about 10 s after the last one has closed.
///
/// For example, Ben on n1 watches Anna, whose phone is connected to n2. Her socket closes, and n2
/// announces that to n1. If she connects to n3 after 4 s, Ben is told nothing. Otherwise n1 tells
/// him after 10 to 11 s that she is offline, and when she was last seen.
///
/// This type also remembers which nodes wait for a user's answer to a WebSocket ping. Such a ping
/// is a *probe*: it tests whether the user is still at the device, which decides whether the
/// user gets a push notification.
///
/// The user's home node stores "last seen", since the node with the socket may be dead.
struct PresenceTracker: Sendable {
    private var recent = RecentUsers()
    private var watches = PresenceWatches()
    /// The nodes that want to know when a user answers a ping.
    private var probes = HashTable<UserID, [NodeID]>()

    var nextDeadline: Instant? { Instant.earliest(recent.nextDeadline, watches.nextDeadline) }

    // MARK: - Who is online

    /// A user's first socket on some node has opened, or the last one there has closed.
    mutating func socketChanged(of user: UserID, isOpen: Bool, at now: Moment) {
        if isOpen {
            watches.changed(Presence(user, .online))
        } else {
            recent.add(user, at: now)
        }
    }

    /// Returns the users who have not reconnected in time, and tells their watchers. One call
    /// handles a limited number of users, so that it does not stall the event loop.
    mutating func takeOffline(_ connected: inout ConnectedUsers, at now: Instant) -> [LastSeen] {
        let settled = recent.takeSettled(&connected, at: now)
        let gone = settled.filter { state(of: $0.user, connected) == .offline }
        for seen in gone { watches.changed(Presence(seen.user, .offline, lastSeen: seen.time)) }
        return gone
    }

    /// Adds the presence of friends to the list. A pending friend request gives no right to see it.
    func addingStates(
        to list: FriendsAnswer, except hidden: Set<UserID>, _ connected: ConnectedUsers
    ) -> FriendsAnswer {
        var list = list
        for (index, friend) in list.friends.enumerated() where friend.relation == .friend {
            list.friends[index].state =
                hidden.contains(friend.user) ? .offline : state(of: friend.user, connected)
        }
        return list
    }

    private func state(of user: UserID, _ connected: ConnectedUsers) -> Presence.State {
        connected.mayBeConnected(user) || recent.contains(user) ? .online : .offline
    }

    // MARK: - Watches

    mutating func watch(_ users: [UserID], on connection: ConnectionID, at now: Instant) {
        watches.replace(users, of: connection, at: now)
    }

    mutating func endWatch(on connection: ConnectionID) { watches.remove(connection) }

    /// The right of `watcher` to see `user` may have changed. A nil `user` means any user.
    mutating func checkWatches(
        of watcher: UserID, for user: UserID? = nil, in sessions: SessionTable
    ) {
        for connection in sessions.connections(of: watcher) {
            watches.checkAgain(connection, for: user)
        }
    }

    /// Everybody's right to see the users in these partitions of accounts may have changed.
    mutating func checkWatches(for partitions: PartitionRange, in sessions: SessionTable) {
        for connection in sessions.users.flatMap(sessions.connections(of:)) {
            watches.checkAgain(connection, forUsersIn: partitions)
        }
    }

    /// The next session that may need a presence frame, or a check of whom it may see. Call `step`
    /// for it, or `postpone` if its socket is full.
    mutating func takeDueWatch(at now: Instant) -> ConnectionID? { watches.popDue(at: now) }

    mutating func step(of connection: ConnectionID, at now: Instant) -> PresenceWatches.Step? {
        watches.step(of: connection, at: now)
    }

    mutating func postpone(_ connection: ConnectionID, at now: Instant) {
        watches.postpone(connection, at: now)
    }

    mutating func visibleUsersFound(
        _ answer: ClusterResponse, for connection: ConnectionID, _ connected: ConnectedUsers,
        at now: Instant
    ) {
        var visible: [Presence]?
        if case .found(.visible(let list)) = answer {
            visible = list.map { seen in
                let state = state(of: seen.user, connected)
                return Presence(seen.user, state, lastSeen: state == .offline ? seen.time : nil)
            }
        }
        watches.checked(connection, visible: visible, at: now)
    }

    // MARK: - Probes

    mutating func addProbe(of user: UserID, for asking: NodeID) {
        if probes[user]?.contains(asking) != true { probes[user, default: []].append(asking) }
    }

    /// The user has answered a ping, or has left. Returns the nodes that asked.
    @discardableResult
    mutating func endProbes(of user: UserID) -> [NodeID] { probes.removeValue(forKey: user) ?? [] }
}
