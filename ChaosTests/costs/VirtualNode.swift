import Base
import ClusterNode

/// The machine of a node, which outlasts its processes.
final class VirtualNode {
    let id: NodeID
    let meter = Meter()
    let disk: MemoryDisk
    var process: NodeProcess?
    /// When the process gets its next turn, in nanoseconds.
    var wakeUp: Int64 = 0
    /// The other end of each connection to a peer.
    var links: [ConnectionID: (node: VirtualNode, connection: ConnectionID)] = [:]
    /// Nil until the script asks for this node's turns.
    var trace: TurnTrace?

    init(id: NodeID) {
        self.id = id
        disk = MemoryDisk(meter: meter)
    }

    func tell(_ event: NodeEvent) {
        process?.inbox.append(event)
        wakeUp = 0
    }

    func send(_ frame: Bytes, over connection: ConnectionID) {
        meter.add(1, to: .peerFrames)
        meter.add(frame.count, to: .peerBytes)
        guard let other = links[connection] else { return }
        // The frame is copied as by a socket, so that nodes share no memory.
        let copy = frame.withUnsafeBytes { Bytes([UInt8]($0)) }
        other.node.tell(.peerReceived(other.connection, copy))
    }

    func close(_ connection: ConnectionID) {
        guard let other = links.removeValue(forKey: connection) else { return }
        other.node.links[other.connection] = nil
        other.node.tell(.peerClosed(other.connection))
    }
}
