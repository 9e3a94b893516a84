public import Base
import ChatWire
import Settings

// Ends the sessions that belong to a lost history, or to tokens that were voided.
extension GatewayInstance {
    /// A group goes on after a recovery. Clients may have stored what it has lost, so no session
    /// goes on or is resumed: each client connects again, and its `sync` gets `reset`.
    public mutating func groupRecovered(
        _ group: ReplicaGroupID, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        if gaps.isMembershipGroup(group) { logIns.revoked.doubt() }
        for connection in allSessions { endSession(on: connection, .restart, after: nil) }
        end(&directives)
    }

    /// The node has read all revocations. From now on only tokens of `epoch` give access.
    public mutating func revocationsRead(
        in epoch: TokenEpoch, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        logIns.revoked.confirm(in: epoch)
        for connection in allSessions where !isPlanted(.voidedSocketsStayOpen) {
            guard let own = sessions[connection]?.identity.epoch, own != epoch else { continue }
            endSession(on: connection, .authenticationFailed, after: .tokenRevoked)
        }
        end(&directives)
    }

    private var allSessions: [ConnectionID] { sessions.users.flatMap(sessions.connections(of:)) }

    private mutating func endSession(
        on connection: ConnectionID, _ code: ClientCloseCode, after report: ErrorReport?
    ) {
        if sessions.suspended.contains(connection) {
            removeSession(connection)
        } else {
            closeSocket(connection, code, after: report)
        }
    }
}
