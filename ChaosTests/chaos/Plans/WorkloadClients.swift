import Base
import ClientCore
import FaultTesting
import SystemIO

/// The clients of the `Workload`, on real sockets.
final class WorkloadClients: SocketOwner {
    var workload: Workload
    private var world: World
    /// Whether the history of the clients is complete, and data may be lost from now on.
    private(set) var isStopped = false

    private struct World: ClientWorld {
        unowned let run: PlanRun
        unowned var owner: WorkloadClients?
        var now = WorldTime.start
        var wallOffsetMilliseconds: Int64 = 0
        var wakes = DeadlineQueue<Int>()
        var keys: [ClientConnection: UInt64] = [:]
        var connections: [UInt64: ClientConnection] = [:]

        var nodesCount: Int { run.files.nodes.count }
        var adminToken: String { run.files.adminToken }

        func address(ofNode node: Int) -> ServerAddress {
            let clients = run.files.nodes[node].clients
            let url = "\(run.plan.usesTLS ? "https" : "http")://\(clients.host):\(clients.port)"
            guard let address = ServerAddress(url: url) else { unreachable("\(url) is no URL") }
            return address
        }

        /// A real run keeps no transcript, since no other run can repeat it.
        func recordLine(_ text: @autoclosure () -> String) {}
        func mix(_ first: UInt64, _ second: UInt64) {}

        mutating func wake(_ client: Int, at time: WorldTime) {
            wakes.set(client, atNanoseconds: time.nanoseconds)
        }

        mutating func dial(_ connection: ClientConnection, to node: Int) {
            open(connection, to: run.files.nodes[node].clients)
        }

        mutating func dialAdminPort(_ connection: ClientConnection, of node: Int) {
            open(connection, to: run.files.nodes[node].admins)
        }

        private mutating func open(_ connection: ClientConnection, to address: SocketAddress) {
            guard let owner else { return }
            let key = run.turns.sockets.open(address, for: owner)
            (keys[connection], connections[key]) = (key, connection)
        }

        mutating func send(_ bytes: Bytes, over connection: ClientConnection) {
            if let key = keys[connection] { run.turns.sockets.send(bytes, over: key) }
        }

        mutating func close(_ connection: ClientConnection) {
            guard let key = keys.removeValue(forKey: connection) else { return }
            connections[key] = nil
            run.turns.sockets.close(key)
        }
    }

    /// The steps of the workload that the run calls for.
    enum Step { case begin, sendOnceMore, readEverything }

    init(_ run: PlanRun, nemeses: [NemesisKind]) {
        workload = Workload(plan: run.plan, nemeses: nemeses, chance: run.chance)
        world = World(run: run)
        world.owner = self
        world.wallOffsetMilliseconds =
            SystemClock.now().wall.milliseconds - VirtualClock.wall(at: run.now).milliseconds
        workload.moveClocks(byMilliseconds: world.wallOffsetMilliseconds)
        workload.history.pushDelayMaximum = run.plan.pauseSecondsMaximum * Nanoseconds.second
    }

    var nextWake: WorldTime? { world.wakes.earliestNanoseconds.map(WorldTime.init) }

    func take(_ step: Step) {
        world.now = world.run.now
        switch step {
        case .begin: workload.begin(&world)
        case .sendOnceMore: workload.sendOnceMore(&world)
        case .readEverything: workload.readEverything(&world)
        }
    }

    /// Closes all connections. The clients do and record nothing more.
    func stop() {
        isStopped = true
        for connection in world.keys.keys { world.close(connection) }
        world.wakes = DeadlineQueue()
    }

    func advance() {
        let now = world.run.now
        while let client = world.wakes.popDue(atNanoseconds: now.nanoseconds) {
            world.now = world.run.now
            workload.run(client, &world)
        }
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        guard let connection = world.connections[key] else { return }
        world.now = world.run.now
        let delivered: ClientDelivery.Event =
            switch event {
            case .connected: .connected
            case .received(let bytes): .received(bytes)
            case .closed: .closed
            }
        if event == .closed { world.close(connection) }
        workload.take(ClientDelivery(delivered, of: connection), &world)
    }
}
