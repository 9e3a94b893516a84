import Base
import ClusterNode
import FaultTesting

/// The WebSocket of one of the `CheckedSenders`. It reaches its node without the network.
struct SenderSocket: Sendable {
    let connection: ConnectionID
    let process: UInt32
    fileprivate(set) var wire: SceneSocket
    /// The frames with an `id`, by that id.
    fileprivate(set) var answers = SortedMap<Int64, JSONValue>()
}

extension SimulatedCluster {
    /// Sends `hello` with the id 0. Leaves `senderSocket` nil if the node is down.
    mutating func openSenderSocket(with token: Bytes, to node: Int) {
        guard let connection = connectDirectly(to: node, isAdmin: false) else { return }
        senderSocket = SenderSocket(
            connection: connection, process: nodes[node].processNumber,
            wire: SceneSocket(connection, to: node))
        notify(node, .clientReceived(connection, SceneSocket.upgradeRequest))
        sendOverSenderSocket(["op": "hello", "id": 0, "token": .string(token)])
    }

    /// Whether the process that has the socket still runs.
    var hasSenderSocket: Bool {
        senderSocket.map { isCurrentProcess($0.wire.node, $0.process) } == true
    }

    mutating func sendOverSenderSocket(_ frame: JSONValue) {
        guard let socket = senderSocket, hasSenderSocket else { return }
        notify(socket.wire.node, .clientReceived(socket.connection, SceneSocket.encode(frame)))
    }

    mutating func closeSenderSocket() {
        if let socket = senderSocket, hasSenderSocket {
            notify(socket.wire.node, .clientClosed(socket.connection))
        }
        senderSocket = nil
    }

    mutating func receiveForSenderSocket(_ bytes: Bytes, over connection: ConnectionID) {
        guard senderSocket?.connection == connection else { return }
        do {
            for frame in try senderSocket?.wire.receive(bytes) ?? [] {
                if let id = frame["id"]?.integer { senderSocket?.answers[id] = frame }
            }
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "a frame for a sender: \(error)"))
        }
    }
}
