import Base
import ChatWire
import ClusterRequests
import Settings

// The ring gives each user a home node, on which the user's devices should meet. A client that
// connects to another node is served there, and later gets a `goaway` frame, which advises it to
// move to the URL of its home. Clients are moved at a limited rate. One that stays keeps its
// socket, because its home may be full, or out of its reach.
extension GatewayInstance {
    /// Plans when to send a client home that connected to another node by itself.
    mutating func planRelocation(of connection: ConnectionID) {
        guard let socket = sockets[connection], socket.home != node, socket.relocation == .none,
            settings.goawayPerSecondMaximum > 0, !availability.isDraining
        else { return }
        sockets[connection]?.relocation = .due(now.monotonic + settings.relocationDelay)
        reschedule(connection)
    }

    /// Whether the connection has an open session whose home node is another one.
    func isAway(_ connection: ConnectionID) -> Bool {
        connections[connection]?.isOpen == true && sockets[connection]?.home != node
    }

    /// Finds the clients whose home node has changed with the ring. It checks `reviewedMaximum`
    /// sockets at a time, and leaves the rest for later iterations of the event loop.
    mutating func reviewHomes(from start: Int) {
        let end = min(start + Self.reviewedMaximum, sockets.slotsCount)
        for slot in min(start, end)..<end {
            if let connection = sockets.key(inSlot: slot) { reviewHome(of: connection) }
        }
        relocations.reviewed = end
        relocations.reviewAt =
            end < sockets.slotsCount ? now.monotonic + Self.reviewInterval : nil
        sendDueGoaways()
    }

    private static let reviewedMaximum = 4_096
    private static let reviewInterval: Duration = .milliseconds(1)

    private mutating func reviewHome(of connection: ConnectionID) {
        guard let socket = sockets[connection], let user = sessions[connection]?.user else {
            return
        }
        let home = homes.node(of: user)
        guard home != socket.home else { return }
        if isAway(connection) { traffic.sessionsAway -= 1 }
        sockets[connection]?.home = home
        if isAway(connection) { traffic.sessionsAway += 1 }
        guard settings.goawayPerSecondMaximum > 0 else { return }
        switch socket.relocation {
        case .announced, .queued: return
        case .none, .due, .advised:
            if home == node {
                sockets[connection]?.relocation = .none
            } else {
                queueRelocation(of: connection)
            }
        }
    }

    private func canRelocate(_ connection: ConnectionID, _ socket: SocketSession) -> Bool {
        guard settings.goawayPerSecondMaximum > 0, !availability.isDraining else { return false }
        guard connections[connection]?.isOpen == true else { return false }
        // Do not send a client to a node without a link from here, since that node may be down.
        return connected.isLinked(socket.home) && !homes.urls[socket.home, default: ""].isEmpty
    }

    mutating func queueRelocation(of connection: ConnectionID) {
        sockets[connection]?.relocation = .queued
        relocations.append(connection)
    }

    private static let goawaysPerTurnMaximum = 256

    mutating func sendDueGoaways() {
        var attempts = Self.goawaysPerTurnMaximum
        while attempts > 0, let connection = relocations.next(at: now.monotonic) {
            attempts -= 1
            sendGoaway(to: connection)
        }
    }

    private mutating func sendGoaway(to connection: ConnectionID) {
        guard let socket = sockets[connection], socket.relocation == .queued else { return }
        // Behind a proxy all nodes have one address, so the client could not choose its node.
        if let own = homes.urls[node], !own.isEmpty, homes.urls[socket.home] == own {
            sockets[connection]?.relocation = .none
            return
        }
        guard canRelocate(connection, socket), let url = homes.urls[socket.home] else {
            // This node is the home again, or the home is lost: look again later.
            sockets[connection]?.relocation = .none
            return planRelocation(of: connection)
        }
        // Each client gets its own time slot in which to move, so that they do not all move at
        // once.
        let wait = relocations.takeSlot(at: now.monotonic)
        let jitter = max(1, Int(relocations.interval.nanoseconds / 1_000_000))
        let after = Int((wait.nanoseconds + 999_999) / 1_000_000) + random.below(jitter)
        let end: Instant = now.monotonic + .milliseconds(after) + settings.goawayGrace
        sockets[connection]?.relocation = .advised(until: end)
        counters.sentHome += 1
        send(
            .goaway(Goaway(reason: .ring, afterMilliseconds: after, url: url)), to: connection)
        reschedule(connection)
    }
}
