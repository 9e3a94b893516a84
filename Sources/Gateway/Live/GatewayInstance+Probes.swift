public import Base
import HTTPWire

// An open socket does not prove that a device is there. Before a user is spared a notification, a
// device has to answer a ping.
extension GatewayInstance {
    /// `notePresent` follows for each user who answers, on whichever node.
    public mutating func probe(
        _ users: [UserID], at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        ping(users, for: node)
        tellNodes(of: users) { .probe($0) }
        end(&directives)
    }

    // Source: RFC 6455 §5.5.2 — every client answers a ping by itself.
    mutating func ping(_ users: [UserID], for asking: NodeID) {
        for user in users where sessions.hasSocket(user) {
            if probes[user]?.contains(asking) != true { probes[user, default: []].append(asking) }
            for connection in sessions.connections(of: user) where canSendNow(connection) {
                send(WebSocketEncoder.ping(), to: connection)
            }
        }
    }

    mutating func pingAnswered(on connection: ConnectionID) {
        guard let user = sessions[connection]?.user else { return }
        for asking in probes.removeValue(forKey: user) ?? [] {
            directives.append(asking == node ? .notePresent(user) : .tell(asking, .present(user)))
        }
    }
}
