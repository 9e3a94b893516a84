public import Base
import ChatWire

// A node that cannot confirm its registration in the coordination group is fenced: it rejects
// clients, because it may be cut off from the other nodes.
extension GatewayInstance {
    /// What `/readyz` answers, unless the node is fenced or is shutting down. The node sets it.
    public var isNodeReady: Bool {
        get { availability.isNodeReady }
        set { availability.isNodeReady = newValue }
    }

    /// Begins or ends the fence. A fenced node closes all connections, so that clients connect to
    /// other nodes at once.
    public mutating func setFenced(
        _ isFenced: Bool, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        guard isFenced != availability.isFenced else { return }
        begin(at: now, &directives)
        availability.isFenced = isFenced
        if isFenced { closeAllConnections() }
        end(&directives)
    }

    private mutating func closeAllConnections() {
        // End the waiting long polls that this node has passed on to other nodes.
        finish(relay.takeReceives())
        for connection in connections.sortedKeys {
            // An HTTP connection that is answering a request closes after its response.
            if sockets.contains(connection) || exchanges[connection]?.isAnswering == false {
                closes.add(connection, for: .restart)
            } else {
                reschedule(connection)
            }
        }
        continueClosing()
    }
}
