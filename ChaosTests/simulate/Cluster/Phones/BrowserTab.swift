import Base
import FaultTesting

/// An open tab of the web client, whose user has touched it once and walked away. Like the real
/// page, it reports for two more minutes that it is in the foreground (`front`), and connects again
/// when it loses its node.
struct BrowserTab {
    /// As in `page/attention.js` and `client/front.js`.
    private static let idleTime = 120 * Nanoseconds.second
    private static let frontInterval = 25 * Nanoseconds.second
    /// Between heartbeats, and between attempts to connect.
    private static let heartbeatInterval = 4 * Nanoseconds.second

    private let token: Bytes
    private let idleAt: WorldTime
    private var socket: ConnectionID?
    private var heartbeatAt = WorldTime.start
    private var frontAt = WorldTime.start
    private(set) var isInFront = true

    init(with token: Bytes, at node: Int, in cluster: inout SimulatedCluster) {
        self.token = token
        idleAt = cluster.now.advanced(by: Self.idleTime)
        connect(to: node, in: &cluster)
    }

    /// Sends the frames that are due.
    ///
    /// - Parameter node: the node to connect to if the connection has ended.
    mutating func advance(in cluster: inout SimulatedCluster, fallingBackOn node: Int) {
        let now = cluster.now
        if isInFront, idleAt <= now {
            isInFront = false
            if let socket { cluster.send(["op": "ping", "front": false], fromLaptop: socket) }
        }
        guard let socket, let laptop = cluster.laptop(socket) else {
            if heartbeatAt <= now { connect(to: node, in: &cluster) }
            return
        }
        if isInFront, laptop.isWelcomed, frontAt <= now {
            frontAt = now.advanced(by: Self.frontInterval)
            cluster.send(["op": "ping", "front": true], fromLaptop: socket)
        }
        guard heartbeatAt <= now else { return }
        heartbeatAt = now.advanced(by: Self.heartbeatInterval)
        cluster.send(["op": "ping"], fromLaptop: socket)
    }

    func close(in cluster: inout SimulatedCluster) {
        if let socket { cluster.closeLaptop(socket) }
    }

    private mutating func connect(to node: Int, in cluster: inout SimulatedCluster) {
        close(in: &cluster)
        socket = cluster.openLaptop(with: token, at: node)
        (frontAt, heartbeatAt) = (cluster.now, cluster.now.advanced(by: Self.heartbeatInterval))
    }
}
