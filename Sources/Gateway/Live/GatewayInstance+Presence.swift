import Base
import ChatWire
import Membership
import Placement

// Who is online. Every node knows who is connected where, so it answers its own sessions.
extension GatewayInstance {
    private static let turnWatchesMaximum = 64

    func state(of user: UserID) -> Presence.State {
        connected.isConnected(user) || recent.contains(user) ? .online : .offline
    }

    /// A user's first socket on some node has opened, or the last one there has closed.
    mutating func notePresence(of user: UserID, isConnected: Bool) {
        if isConnected {
            watches.changed(Presence(user, .online))
        } else {
            recent.add(user, at: now)
        }
    }

    /// Does a bounded part of what is due. The deadlines call for the rest.
    mutating func continuePresence() {
        settlePresence()
        for _ in 0..<Self.turnWatchesMaximum {
            guard let connection = watches.popDue(at: now.monotonic) else { return }
            guard canSendNow(connection), let user = sessions[connection]?.user else {
                watches.postpone(connection, at: now.monotonic)
                continue
            }
            switch watches.step(of: connection, at: now.monotonic) {
            case .check(let users): ask(.lookUp(.visible(users, to: user)), .watch(connection))
            case .tell(let changes): send(.presence(changes), to: connection)
            case nil: break
            }
        }
    }

    /// All nodes notice that a user is offline. The home node records it, so that this also
    /// happens for users whose node has died.
    private mutating func settlePresence() {
        let gone = recent.takeSettled(at: now.monotonic).filter { state(of: $0.user) == .offline }
        for seen in gone { watches.changed(Presence(seen.user, .offline, lastSeen: seen.time)) }
        let own = gone.filter { ring.owner(of: $0.user) == node }
        if !own.isEmpty, !isFenced { ask(.decide(.seen(own)), .unanswered) }
    }

    mutating func visibleUsersFound(_ answer: ClusterResponse, for connection: ConnectionID) {
        var visible: [Presence]?
        if case .found(.visible(let list)) = answer {
            visible = list.map { seen in
                let state = state(of: seen.user)
                return Presence(seen.user, state, lastSeen: state == .offline ? seen.time : nil)
            }
        }
        watches.checked(connection, visible: visible, at: now.monotonic)
    }

    /// The right of `watcher` to see `user`, or anybody, may have changed.
    mutating func checkWatches(of watcher: UserID, for user: UserID? = nil) {
        for connection in sessions.connections(of: watcher) {
            watches.checkAgain(connection, for: user)
        }
    }

    /// Adds the presence of friends. A request for a friendship gives no right to see it.
    func withPresence(_ list: FriendsAnswer) -> FriendsAnswer {
        var list = list
        for (index, friend) in list.friends.enumerated() where friend.relation == .friend {
            list.friends[index].state = state(of: friend.user)
        }
        return list
    }
}
