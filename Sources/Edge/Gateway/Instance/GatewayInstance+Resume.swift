import Base
import ChatWire
import ClientOperations
import Settings

// A session outlives its connection for a while: it is *suspended*. It collects its pushes, the
// numbered frames for its client, until the client *resumes* it on a new connection.
extension GatewayInstance {
    private static let suspensionTimeout: Duration = .seconds(120)
    /// The most suspended sessions of one user. A further one ends the oldest.
    private static let suspendedMaximum = 8

    /// The client has closed the connection, or lost it. Call this before the connection is
    /// forgotten.
    mutating func suspendSession(of connection: ConnectionID) {
        guard !closes.contains(connection) else { return }
        // A client that moves to another node will not resume here.
        guard connections[connection]?.isOpen == true, let user = sessions[connection]?.user,
            sockets[connection]?.relocation.isLeaving(at: now.monotonic) != true,
            sessions.suspended.count < settings.connectionsMaximum
        else { return }
        let others = sessions.connections(of: user).filter(sessions.suspended.contains)
        if others.count >= Self.suspendedMaximum { removeSession(others[0]) }
        sessions.suspended.set(
            connection, atNanoseconds: (now.monotonic + Self.suspensionTimeout).nanoseconds)
        presence.endWatch(on: connection)
        // Tell the other nodes if this was the user's last socket here.
        announceSockets(of: user)
    }

    mutating func endSuspendedSessions() {
        while let connection = sessions.suspended.popDue(atNanoseconds: now.monotonic.nanoseconds) {
            removeSession(connection)
        }
    }

    /// Moves a session of the same device to this connection, and sends its pushes after `push`
    /// again. Returns false if there is no such session, or if some of these pushes are no longer
    /// kept.
    mutating func resume(
        _ id: ClientSessionID, after push: UInt64, on connection: ConnectionID, cursor: Bytes?
    ) -> Bool {
        guard let identity = connections[connection]?.identity,
            let old = sessions.connections(of: identity.user).first(where: {
                sessions[$0]?.id == id && sessions[$0]?.identity == identity
            }),
            !closes.contains(old),
            let lost = sessions[old]?.sent.pushes(after: push), let session = sessions.remove(old)
        else { return false }
        sessions.add(session, as: connection)
        closeSocket(old, .sessionReplaced)
        announceSockets(of: identity.user)
        sendWelcome(to: connection, cursor: cursor ?? SyncCursor().encoded(), as: .resumed)
        for (number, push) in zip((push + 1)..., lost) {
            sendNow(push, number, to: connection)
        }
        open(connection)
        return true
    }
}
