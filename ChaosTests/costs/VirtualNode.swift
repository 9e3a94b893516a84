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
    /// How long the process ignores its sockets after it has read them, in nanoseconds. `chatnode`
    /// does that while many clients talk to it; see its `TurnPace`.
    var pause: Int64 = 0
    private var pauseEnd: Int64 = 0
    /// The events of sockets that wait for the end of the pause.
    private var unread: [NodeEvent] = []

    init(id: NodeID) {
        self.id = id
        disk = MemoryDisk(meter: meter)
    }

    /// Queues an event of a disk or a worker, which does not wait for the end of a pause.
    func complete(_ event: NodeEvent) {
        process?.inbox.append(event)
        wakeUp = 0
    }

    /// Queues an event of a socket, which waits for the end of a pause.
    func tell(_ event: NodeEvent) {
        if pause > 0, process != nil { unread.append(event) } else { complete(event) }
    }

    /// Reads the sockets if the pause is over. Returns when the process needs its next turn.
    func poll(at now: Int64) -> Int64 {
        guard !unread.isEmpty else { return process == nil ? .max : wakeUp }
        guard pauseEnd <= now else { return min(wakeUp, pauseEnd) }
        for event in unread { complete(event) }
        unread.removeAll(keepingCapacity: true)
        pauseEnd = now + pause
        return wakeUp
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
