import Base
import ChatWire

// Moves the client to its home node. A `goaway` with the reason `ring` is only advice, and the home
// may be full or out of the client's reach. So the client keeps its session until the home has
// accepted a WebSocket, and stays if that fails.
extension ChatClientInstance {
    /// A second connection, to the home node, that is not a WebSocket yet.
    struct Move: Sendable {
        let connection: ConnectionID
        let address: ServerAddress
        let until: Instant
        var socket: ClientSocket
    }

    mutating func beginMove(
        to home: ServerAddress?, at now: Instant, into directives: inout [ChatClientDirective]
    ) {
        goaway = nil
        cancelMove(into: &directives)
        guard let home else { return }
        lastConnection += 1
        let connection = ConnectionID(lastConnection)
        let socket = ClientSocket(to: home, random: &random)
        move = Move(
            connection: connection, address: home, until: now + settings.greetingTimeout,
            socket: socket)
        directives.append(.connect(connection, home))
    }

    mutating func cancelMove(into directives: inout [ChatClientDirective]) {
        guard let connection = move?.connection else { return }
        move = nil
        directives.append(.close(connection))
    }

    /// Returns false if the event is not of the move's connection.
    mutating func continueMove(
        with event: ChatClientEvent, into directives: inout [ChatClientDirective]
    ) -> Bool {
        guard var next = move else { return false }
        switch event {
        case .connected(let connection):
            guard connection == next.connection else { return false }
            directives.append(.send(connection, next.socket.request))
        case .closed(let connection):
            guard connection == next.connection else { return false }
            move = nil
        case .received(let connection, let bytes):
            guard connection == next.connection else { return false }
            next.socket.append(bytes)
            readUpgrade(of: next, into: &directives)
        }
        return true
    }

    private mutating func readUpgrade(
        of received: Move, into directives: inout [ChatClientDirective]
    ) {
        var next = received
        // Nothing is written before the upgrade.
        var unused = ByteWriter()
        let event: ClientSocket.Event?
        do throws(ClientSocketFailure) {
            event = try next.socket.next(into: &unused, random: &random)
        } catch {
            return cancelMove(into: &directives)
        }
        move = next
        guard let event else { return }
        guard case .upgraded = event else { return cancelMove(into: &directives) }
        move = nil
        if let old = currentConnection {
            flush(into: &directives)
            directives.append(.close(old))
        }
        forgetConnection(into: &directives)
        directives.append(.report(.disconnected(.goneAway(.ring))))
        address = next.address
        socket = next.socket
        link = .upgrading(next.connection, until: next.until)
        greet(on: next.connection)
    }
}
