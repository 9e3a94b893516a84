import Base
import Configuration
import SystemIO

/// Where the other nodes are. A thread looks their names up, again whenever they are dialled.
struct PeerAddresses {
    private struct Peer {
        let node: NodeConfiguration
        var address: SocketAddress?
        /// Nil for a number, and during a look-up.
        var nextLookUp: Instant?
    }

    let worker: NameWorker
    private var peers = SortedMap<NodeID, Peer>()

    init(of nodes: [NodeConfiguration], results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        worker = try NameWorker(results: results)
        update(nodes)
    }

    mutating func update(_ nodes: [NodeConfiguration]) {
        for node in nodes where peers[node.id]?.node != node {
            let address = SocketAddress(host: node.host, port: node.peerPort)
            peers[node.id] = Peer(node: node, address: address)
            if address == nil { worker.tasks.post(node) }
        }
    }

    /// The last known address; nil if there is none yet.
    mutating func target(of id: NodeID, at now: Instant) -> (host: String, address: SocketAddress)?
    {
        guard let peer = peers[id] else { unreachable("\(id) is not in the configuration") }
        if let due = peer.nextLookUp, due <= now {
            peers[id]?.nextLookUp = nil
            worker.tasks.post(peer.node)
        }
        return peer.address.map { (peer.node.host, $0) }
    }

    /// - Parameter address: nil after a failure, which keeps the old one.
    mutating func lookedUp(_ node: NodeConfiguration, _ address: SocketAddress?, at now: Instant) {
        guard let peer = peers[node.id], peer.node == node else { return }
        peers[node.id] = Peer(
            node: node, address: address ?? peer.address, nextLookUp: now + .seconds(1))
    }
}

/// The thread that waits for the system's resolver.
final class NameWorker: ThreadBody {
    let tasks: Mailbox<NodeConfiguration>
    private let results: Mailbox<ShellMessage>

    init(results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.results = results
    }

    func run() {
        var nodes = ContiguousArray<NodeConfiguration>()
        while true {
            tasks.receive(into: &nodes)
            for node in nodes {
                let address = Result { () throws(NameFailure) in
                    try SocketAddress(resolving: node.host, port: node.peerPort)
                }
                results.post(.lookedUp(node, address))
            }
            nodes.removeAll()
        }
    }
}
