public import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Settings

// Who is connected where. The leader of a message group streams an entry only to the nodes that
// have one of its readers, so each node announces its users to all others. A new session receives
// entries once all nodes have acknowledged its user. Each announcement has a number, called
// `change`, and an acknowledgement names that number. A *suspended* session has lost its socket,
// and waits for its client to return. `gaps` knows which replica groups stream to this node, and
// which entries a user may have missed.
extension GatewayInstance {
    /// A link to another node has opened. Sends that node the list of all users here. The list must
    /// arrive before this node subscribes to the entries of a group that the other node leads.
    public mutating func peerLinked(
        _ peer: NodeID, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        announceBatch()
        connected.linked(peer)
        let users = sessions.users
        tell(
            peer,
            .everybody(
                change: connected.lastChange, users.filter(sessions.hasSocket),
                suspended: users.filter { !sessions.hasSocket($0) }))
        end(&directives)
    }

    /// The link to a node broke. Messages in both directions may be lost.
    public mutating func peerLost(
        _ peer: NodeID, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        connected.lost(peer, at: self.now)
        // End the long polls that this node has passed on to that node.
        finish(relay.lost(peer))
        continueKnown()
        end(&directives)
    }

    public mutating func receive(
        _ message: ConnectedUsersMessage, from peer: NodeID, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        switch message {
        case .everybody(let change, let users, let suspended):
            connected.replace(users, suspended: suspended, on: peer)
            for user in users { presence.socketChanged(of: user, isOpen: true, at: self.now) }
            tell(peer, .acknowledged(change: change))
        case .changed(let change, let user, let isHere):
            apply(SessionChange(isHere ? .began : .ended, of: user), on: peer)
            tell(peer, .acknowledged(change: change))
        case .batch(let number, let changes):
            connected.prefetch(changes.map(\.user))
            for change in changes { apply(change, on: peer) }
            self.directives.append(.tellSoon(peer, .acknowledged(change: number)))
        case .socket(let user, let isOpen): recordSocket(of: user, on: peer, isOpen: isOpen)
        case .probe(let users): ping(users, for: peer)
        case .present(let user): self.directives.append(.recordPresence(user))
        case .frame(let text, let users): sendIfPossible(text, to: users)
        case .poll(let id, let request): serve(request, as: id, from: peer)
        case .polled(let id, let status, let body):
            if let ending = relay.answered(id, status: status, body, by: peer) { finish([ending]) }
        case .acknowledged(let change):
            connected.acknowledge(change, by: peer)
            continueKnown()
        }
        end(&directives)
    }

    private mutating func apply(_ change: SessionChange, on peer: NodeID) {
        let (user, kind) = (change.user, change.kind)
        let isOpen = kind == .began || kind == .resumed
        let wasOpen =
            switch kind {
            case .began, .ended: connected.set(user, on: peer, isHere: isOpen)
            case .suspended, .resumed: connected.set(user, on: peer, hasSocket: isOpen)
            }
        if wasOpen != isOpen { presence.socketChanged(of: user, isOpen: isOpen, at: now) }
    }

    private mutating func recordSocket(of user: UserID, on node: NodeID, isOpen: Bool) {
        guard connected.isConnected(user, to: node) != isOpen else { return }
        connected.set(user, on: node, hasSocket: isOpen)
        presence.socketChanged(of: user, isOpen: isOpen, at: now)
    }

    /// Tells each other node about those of `users` who have a socket there.
    mutating func tellNodes(
        of users: [UserID], isDeferrable: Bool = false,
        _ message: ([UserID]) -> ConnectedUsersMessage
    ) {
        var byPeer = SortedMap<NodeID, [UserID]>()
        // In a large cluster, looking up each user's nodes is cheaper than asking about each node.
        if connected.isLarge {
            for user in users {
                for peer in connected.nodes(of: user)
                where connected.isLinked(peer) && connected.isConnected(user, to: peer) {
                    byPeer[peer, default: []].append(user)
                }
            }
        }
        for peer in connected.isLarge ? byPeer.keys : connected.linkedNodes {
            let there = connected.users(on: peer)
            let some = byPeer[peer] ?? users.filter { there[$0] == true }
            guard !some.isEmpty else { continue }
            let told = message(some)
            directives.append(isDeferrable ? .tellSoon(peer, told) : .tell(peer, told))
        }
    }

    mutating func tell(_ peer: NodeID, _ message: ConnectedUsersMessage) {
        directives.append(.tell(peer, message))
    }

    // MARK: - Sessions

    /// Adds a session, and tells the other nodes if it is the user's first one here.
    mutating func addSession(
        _ id: ClientSessionID, of identity: Identity, on connection: ConnectionID
    ) {
        let user = identity.user
        let other = sessions.connections(of: user).first.flatMap { sessions[$0] }
        let change = other?.change ?? announce(user, isHere: true)
        sessions.add(ClientSession(id, of: identity, change: change), as: connection)
        if other == nil { archives.add(user) }
        announceSockets(of: user)
        if isPlanted(.welcomedBeforeAcknowledged) { return beginReceiving(connection) }
        // The session can receive entries if the replica groups already stream to this node, and
        // all nodes have acknowledged its user.
        if gaps.hasStreams(for: user) && change <= connected.knownThrough {
            beginReceiving(connection)
        } else {
            sessions.waiting.append(connection)
        }
    }

    mutating func removeSession(_ connection: ConnectionID) {
        presence.endWatch(on: connection)
        guard let user = sessions.remove(connection)?.user else { return }
        guard !sessions.isPresent(user) else { return announceSockets(of: user) }
        presence.endProbes(of: user)
        archives.remove(user)
        _ = announce(user, isHere: false)
    }

    /// Tells the other nodes if the user's sessions here have lost their last socket, or have one
    /// again.
    mutating func announceSockets(of user: UserID) {
        let isOpen = sessions.hasSocket(user)
        guard connected.isConnected(user, to: node) != isOpen else { return }
        recordSocket(of: user, on: node, isOpen: isOpen)
        announce(SessionChange(isOpen ? .resumed : .suspended, of: user))
    }

    /// Tells the other nodes that the user's first session here has begun, or the last one has
    /// ended. Returns the sequence number of this change, which they acknowledge.
    private mutating func announce(_ user: UserID, isHere: Bool) -> UInt64 {
        recordSocket(of: user, on: node, isOpen: isHere)
        let change = connected.changeOwn(user, on: node, isHere: isHere)
        announce(SessionChange(isHere ? .began : .ended, of: user))
        return change
    }

    private mutating func announce(_ change: SessionChange) {
        let hasManyPeers = connected.linkedNodes.count + 1 >= Limits.batchingNodesMinimum
        // Also batch if a batch is waiting. A lost link can take the number of peers below the
        // threshold, and a change sent alone would then overtake the batched ones.
        if connected.isLarge || hasManyPeers || !unannounced.changes.isEmpty {
            unannounced.add(change, peersCount: connected.linkedNodes.count, at: now.monotonic)
            if unannounced.isFull { announceBatch() }
        } else {
            let message = change.message(numbered: connected.lastChange)
            for peer in connected.linkedNodes { tell(peer, message) }
        }
    }

    /// Sends the changes that have been collected.
    mutating func announceBatch() {
        guard !unannounced.changes.isEmpty else { return }
        let message = ConnectedUsersMessage.batch(change: connected.lastChange, unannounced.changes)
        unannounced = SessionChangeBatch()
        for peer in connected.linkedNodes { directives.append(.tellSoon(peer, message)) }
    }

    /// Goes on with the sessions that waited for other nodes to acknowledge their users, or for the
    /// streams to begin.
    mutating func continueKnown() {
        let known = connected.knownThrough
        // A session that has waited too long gets its `welcome` before all nodes have acknowledged
        // its user. Now that they have, find out which entries it has missed.
        gaps.endUncertain(through: known)
        askForMissed()
        guard gaps.hasMessageStreams, !sessions.waiting.isEmpty else { return }
        let due = Array(sessions.waiting.prefix { (sessions[$0]?.change ?? 0) <= known })
        // A session also waits for the stream of its own user's membership group, but not for those
        // of the other membership groups.
        let held = due.filter { connection in
            sessions[connection].map { !$0.isReceiving && !gaps.hasStreams(for: $0.user) } ?? false
        }
        sessions.waiting.replaceSubrange(..<due.count, with: held)
        for connection in due {
            guard sessions[connection]?.isReceiving == false, let user = sessions[connection]?.user,
                gaps.hasStreams(for: user)
            else { continue }
            beginReceiving(connection)
            reschedule(connection)
        }
    }
}
