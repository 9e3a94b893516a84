public import Base
import FaultTesting
import Peering

/// All links and connections between nodes, and between clients and nodes.
///
/// Each direction of a link has its own condition. Consensus connections lose, duplicate, delay and
/// reorder whole frames. All others are streams, which can be slow, stall or break.
public struct VirtualNetwork: Sendable {
    /// Bytes that fit into the buffers between two processes. Beyond this the sender has a backlog.
    static let buffersBytes = 128 << 10
    /// Interval at which a stream looks whether the receiver reads again.
    static let unreadRetry = 20 * Nanoseconds.millisecond
    /// What a slow reader takes at once.
    static let slowReadBytes: Int = 4 << 10
    /// As with TCP, a sender whose packets are not acknowledged tries again after this time, then
    /// after twice as long each time. So a connection stays silent for a while after its link has
    /// healed.
    static let firstRetry = 200 * Nanoseconds.millisecond
    static let firstDialRetry = 1_000 * Nanoseconds.millisecond
    static let retryMaximum = 120_000 * Nanoseconds.millisecond
    /// Nodes' sockets to each other break after this time without an acknowledgement: see
    /// `StreamSocket.noticeSilence`.
    static let silenceMaximum = 3_000 * Nanoseconds.millisecond
    /// Clients give up a connection attempt after this time. Nodes do so by themselves.
    static let clientDialTimeout = 1_000 * Nanoseconds.millisecond

    private let nodesCount: Int
    private let placesCount: Int
    private var conditions: [LinkCondition]
    /// The slowness of each link, in the order of `conditions`. It outlasts the end of a link
    /// fault, which resets only `conditions`.
    private var paths: [SlowPath]
    /// When the last bytes arrive that a `SlowSpell` has delayed.
    private var delayedUntil = WorldTime.start
    var connections: [VirtualConnection] = []
    /// The index in `connections` of each endpoint's connection.
    private var numbers: [Endpoint: Int] = [:]
    /// Number of each node's listening process; nil if none listens.
    private var listening: [UInt32?]
    /// The last connection id of each node. A new process starts again.
    private var lastConnections: [UInt64]
    private var random: SeededRandom

    public init(nodes: Int, clients: Int, condition: LinkCondition, random: SeededRandom) {
        nodesCount = nodes
        placesCount = nodes + clients
        conditions = Array(repeating: condition, count: placesCount * placesCount)
        paths = Array(repeating: SlowPath(), count: placesCount * placesCount)
        listening = Array(repeating: nil, count: nodes)
        lastConnections = Array(repeating: 1, count: nodes)
        self.random = random
    }

    // MARK: Links

    private func index(_ place: Place) -> Int {
        switch place {
        case .node(let index): index
        case .client(let index): nodesCount + index
        }
    }

    public subscript(from from: Place, to to: Place) -> LinkCondition {
        get { conditions[index(from) * placesCount + index(to)] }
        set { conditions[index(from) * placesCount + index(to)] = newValue }
    }

    /// Changes every directed link between two nodes.
    public mutating func changeLinks(
        _ change: (_ from: Int, _ to: Int, inout LinkCondition) -> Void
    ) {
        for from in 0..<nodesCount {
            for to in 0..<nodesCount where to != from {
                change(from, to, &conditions[from * placesCount + to])
            }
        }
    }

    /// Changes every directed path between two nodes.
    mutating func changePaths(_ change: (_ from: Int, _ to: Int, inout SlowPath) -> Void) {
        for from in 0..<nodesCount {
            for to in 0..<nodesCount where to != from {
                change(from, to, &paths[from * placesCount + to])
            }
        }
    }

    /// The longest round trip that the distance between two nodes causes, in nanoseconds. It is 0
    /// in a plan without `regions`.
    var longestRoundTrip: Int64 { 2 * (paths.map(\.distance).max() ?? 0) }

    /// Sets the process that listens on a node's ports, or nil for none.
    public mutating func setListening(node: Int, processNumber: UInt32?) {
        listening[node] = processNumber
        lastConnections[node] = 1
    }

    /// Returns the next odd number, as the node's shell does for accepted connections.
    private mutating func nextConnection(of node: Int) -> ConnectionID {
        lastConnections[node] += 2
        return ConnectionID(lastConnections[node])
    }

    // MARK: Calls of processes

    public mutating func dial(
        from endpoint: Endpoint, to node: Int, port: VirtualPort, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>
    ) {
        let accepted = Endpoint(place: .node(node), processNumber: 0, connection: ConnectionID(0))
        connections.append(
            VirtualConnection(
                port: port, dialler: .init(endpoint: endpoint), acceptor: .init(endpoint: accepted))
        )
        let number = connections.count - 1
        numbers[endpoint] = number
        if isBlocked(number), case .client = endpoint.place {
            schedule(
                number, .dialFails(refused: false), at: now.advanced(by: Self.clientDialTimeout),
                &events)
        } else {
            schedule(number, .dialArrives, at: arrival(number, from: .dialler, at: now), &events)
        }
    }

    public mutating func send(
        _ bytes: Bytes, from endpoint: Endpoint, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>, deliveries: inout [Delivery]
    ) {
        guard let (number, side) = find(endpoint) else { return }
        if bytes.count > condition(number, from: side).frameBytesMaximum {
            connections[number][side].isStuck = true
        }
        guard !connections[number][side].isStuck else { return }
        if connections[number].isLossy {
            sendFrame(bytes, number, side, at: now, into: &events, deliveries: &deliveries)
        } else {
            enqueuePieces(of: bytes, number, side, at: now, into: &events)
            reportBacklog(number, side, into: &deliveries)
        }
    }

    /// Closes one end. Data sent before still arrives.
    public mutating func close(
        _ endpoint: Endpoint, at now: WorldTime, into events: inout EventQueue<WorldEvent>
    ) {
        guard let (number, side) = find(endpoint) else { return }
        forget(number, side)
        guard connections[number].state == .open else {
            connections[number].state = .closed
            return
        }
        guard !connections[number][side].isStuck else { return }
        if connections[number].isLossy {
            schedule(
                number, .closeArrives(from: side), at: arrival(number, from: side, at: now), &events
            )
        } else {
            enqueue(.end, number, side, at: now, into: &events)
        }
    }

    /// Closes all connections of a place as for a killed process: some of the last data is lost,
    /// and the other ends learn of the close when their link allows it.
    public mutating func breakConnections(
        of place: Place, at now: WorldTime, into events: inout EventQueue<WorldEvent>
    ) {
        for number in connections.indices where connections[number].state != .closed {
            for side in [Side.dialler, .acceptor] {
                let end = connections[number][side]
                guard end.isOpen, end.endpoint.place == place else { continue }
                let kept = random.below(end.outgoing.count + 1)
                connections[number][side].outgoing.truncate(to: kept)
                close(end.endpoint, at: now, into: &events)
            }
        }
    }

    /// Breaks an open connection at any byte. Both ends learn of it.
    public mutating func breakConnection(
        _ number: Int, at now: WorldTime, into events: inout EventQueue<WorldEvent>,
        deliveries: inout [Delivery]
    ) {
        guard connections[number].state == .open else { return }
        connections[number].state = .closed
        for side in [Side.dialler, .acceptor] where connections[number][side].isOpen {
            let endpoint = connections[number][side].endpoint
            forget(number, side)
            deliveries.append(
                Delivery(endpoint: endpoint, port: connections[number].port, what: .closed))
        }
    }

    /// Stops both directions of a stream until `time`.
    public mutating func stall(_ number: Int, until time: WorldTime) {
        connections[number].dialler.stalledUntil = time
        connections[number].acceptor.stalledUntil = time
    }

    /// Holds back what `sender` sends to `receiver` over their open connections. It arrives in
    /// order, but not before `time`. As behind a proxy, the sender's packets are acknowledged
    /// meanwhile.
    public mutating func hold(from sender: Int, to receiver: Int, until time: WorldTime) {
        for number in peerConnections(of: receiver) {
            for side in [Side.dialler, .acceptor]
            where connections[number][side].endpoint.place == .node(sender) {
                connections[number][side].lastDue = max(connections[number][side].lastDue, time)
            }
        }
        delayedUntil = max(delayedUntil, time)
    }

    /// Whether bytes are still stalled or delayed. A stall lasts its full time, even after the
    /// faults have ended.
    func hasStall(at now: WorldTime) -> Bool {
        delayedUntil > now
            || connections.contains { $0.state == .open && $0.dialler.stalledUntil > now }
    }

    /// The open connections, oldest first.
    public func openConnections() -> [Int] {
        connections.indices.filter { connections[$0].state == .open }
    }

    /// The open connections between a node and the other nodes.
    func peerConnections(of node: Int) -> [Int] {
        openConnections().filter {
            let places = [connections[$0].dialler, connections[$0].acceptor].map(\.endpoint.place)
            return connections[$0].isBetweenNodes && places.contains(.node(node))
        }
    }

    func hasStuckConnection(of node: Int) -> Bool {
        peerConnections(of: node).contains {
            connections[$0].dialler.isStuck || connections[$0].acceptor.isStuck
        }
    }

    // MARK: Events

    public mutating func handle(
        _ event: NetworkEvent, at now: WorldTime, into events: inout EventQueue<WorldEvent>,
        deliveries: inout [Delivery]
    ) {
        let number = event.connection
        guard connections[number].state != .closed else { return }
        switch event.step {
        case .dialArrives where isBlocked(number):
            tryAgain(event, from: .dialler, at: now, into: &events, deliveries: &deliveries)
        case .dialArrives: dialArrives(number, at: now, into: &events, deliveries: &deliveries)
        case .dialAnswered:
            deliver(.connected, number, to: .dialler, &deliveries)
        case .dialFails(let refused):
            deliver(.failed(refused: refused), number, to: .dialler, &deliveries)
            forget(number, .dialler)
            connections[number].state = .closed
        case .frame(let side, let bytes):
            deliver(.received(bytes), number, to: side.other, &deliveries)
        case .pump(let side):
            pump(number, side, at: now, into: &events, deliveries: &deliveries)
        case .closeArrives(let side):
            if condition(number, from: side).isBlocked {
                return tryAgain(event, from: side, at: now, into: &events, deliveries: &deliveries)
            }
            finish(number, from: side, &deliveries)
        }
    }

    /// A packet got no acknowledgement: the event happens again later, if the sender does not give
    /// up.
    private mutating func tryAgain(
        _ event: NetworkEvent, from side: Side, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>, deliveries: inout [Delivery]
    ) {
        let number = event.connection
        guard !isSilentForLong(number, side, at: now) else {
            return breakConnection(number, at: now, into: &events, deliveries: &deliveries)
        }
        let first = connections[number].state == .open ? Self.firstRetry : Self.firstDialRetry
        let wait = min(first << Int64(connections[number][side].retries), Self.retryMaximum)
        connections[number][side].retries = min(connections[number][side].retries + 1, 10)
        schedule(number, event.step, at: now.advanced(by: wait), &events)
    }

    /// Whether nothing has passed from this side for so long that nodes close the connection.
    /// Records the first packet that did not pass.
    private mutating func isSilentForLong(_ number: Int, _ side: Side, at now: WorldTime) -> Bool {
        guard let since = connections[number][side].silentSince else {
            connections[number][side].silentSince = now
            return false
        }
        return connections[number].isBetweenNodes
            && now >= since.advanced(by: Self.silenceMaximum)
    }

    private mutating func hasPassed(_ number: Int, from side: Side) {
        connections[number][side].silentSince = nil
        connections[number][side].retries = 0
    }

    /// Whether packets or their acknowledgements do not pass.
    private func isBlocked(_ number: Int) -> Bool {
        condition(number, from: .dialler).isBlocked || condition(number, from: .acceptor).isBlocked
    }

    private mutating func dialArrives(
        _ number: Int, at now: WorldTime, into events: inout EventQueue<WorldEvent>,
        deliveries: inout [Delivery]
    ) {
        let accepted = connections[number].acceptor.endpoint
        guard case .node(let node) = accepted.place else { return }
        let answer = arrival(number, from: .acceptor, at: now)
        guard let processNumber = listening[node], !condition(number, from: .dialler).isRefusing
        else {
            return schedule(number, .dialFails(refused: true), at: answer, &events)
        }
        connections[number].acceptor.endpoint.processNumber = processNumber
        connections[number].acceptor.endpoint.connection = nextConnection(of: node)
        connections[number].state = .open
        hasPassed(number, from: .dialler)
        numbers[connections[number].acceptor.endpoint] = number
        deliver(.accepted(connections[number].port), number, to: .acceptor, &deliveries)
        schedule(number, .dialAnswered, at: answer, &events)
        connections[number].acceptor.lastDue = answer
    }

    private mutating func sendFrame(
        _ bytes: Bytes, _ number: Int, _ side: Side, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>, deliveries: inout [Delivery]
    ) {
        let link = condition(number, from: side)
        guard !link.isBlocked else {
            guard isSilentForLong(number, side, at: now) else { return }
            return breakConnection(number, at: now, into: &events, deliveries: &deliveries)
        }
        hasPassed(number, from: side)
        guard !random.chance(link.loss) else { return }
        let copies = random.chance(link.duplication) ? 2 : 1
        for _ in 0..<copies {
            var time = arrival(number, from: side, bytesCount: bytes.count, at: now)
            if random.chance(link.reordering) {
                time = time.advanced(by: random.delay(around: 20 * Nanoseconds.millisecond))
            }
            // Nothing may overtake the response to the connection attempt.
            time = max(time, connections[number][side].lastDue.advanced(by: 1))
            if paths[pathIndex(number, from: side)].isSlow {
                connections[number][side].lastDue = time
            }
            schedule(number, .frame(from: side, bytes), at: time, &events)
        }
    }

    /// A slow reader gets the bytes piece by piece, each when it has read the one before.
    private mutating func enqueuePieces(
        of bytes: Bytes, _ number: Int, _ side: Side, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>
    ) {
        guard let rate = connections[number][side].readBytesPerSecond else {
            return enqueue(.bytes(bytes), number, side, at: now, into: &events)
        }
        for start in stride(from: 0, to: bytes.count, by: Self.slowReadBytes) {
            let piece: Bytes = bytes.slice(start..<min(start + Self.slowReadBytes, bytes.count))
            connections[number][side].lastDue = max(now, connections[number][side].lastDue)
                .advanced(by: Int64(piece.count) * Nanoseconds.second / Int64(rate))
            enqueue(.bytes(piece), number, side, at: now, into: &events)
        }
    }

    private mutating func enqueue(
        _ item: VirtualConnection.Item, _ number: Int, _ side: Side, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>
    ) {
        let count = if case .bytes(let bytes) = item { bytes.count } else { 0 }
        let due = max(
            arrival(number, from: side, bytesCount: count, at: now),
            connections[number][side].lastDue)
        connections[number][side].lastDue = due
        connections[number][side].outgoingBytes += count
        connections[number][side].outgoing.append(.init(time: due, item: item))
        guard !connections[number][side].isPumping else { return }
        connections[number][side].isPumping = true
        schedule(number, .pump(from: side), at: due, &events)
    }

    /// Delivers all due items, if the link allows it.
    private mutating func pump(
        _ number: Int, _ side: Side, at now: WorldTime,
        into events: inout EventQueue<WorldEvent>, deliveries: inout [Delivery]
    ) {
        let stalledUntil = connections[number][side].stalledUntil
        if condition(number, from: side).isBlocked {
            let event = NetworkEvent(connection: number, step: .pump(from: side))
            return tryAgain(event, from: side, at: now, into: &events, deliveries: &deliveries)
        }
        hasPassed(number, from: side)
        if connections[number][side].isUnread || stalledUntil > now {
            let retry = max(now.advanced(by: Self.unreadRetry), stalledUntil)
            return schedule(number, .pump(from: side), at: retry, &events)
        }
        while let due = connections[number][side].outgoing.first {
            guard due.time <= now else {
                if connections[number][side].readBytesPerSecond != nil {
                    reportBacklog(number, side, into: &deliveries)
                }
                return schedule(number, .pump(from: side), at: due.time, &events)
            }
            _ = connections[number][side].outgoing.popFirst()
            switch due.item {
            case .bytes(let bytes):
                connections[number][side].outgoingBytes -= bytes.count
                deliverPieces(of: bytes, number, to: side.other, &deliveries)
            case .end:
                return finish(number, from: side, &deliveries)
            }
        }
        connections[number][side].isPumping = false
        reportBacklog(number, side, into: &deliveries)
    }

    /// Delivers bytes of a stream, sometimes in two pieces, since streams do not keep write
    /// boundaries.
    private mutating func deliverPieces(
        of bytes: Bytes, _ number: Int, to side: Side, _ deliveries: inout [Delivery]
    ) {
        guard bytes.count > 1, random.chance(0.1) else {
            return deliver(.received(bytes), number, to: side, &deliveries)
        }
        let cut = 1 + random.below(bytes.count - 1)
        deliver(.received(bytes.slice(0..<cut)), number, to: side, &deliveries)
        deliver(.received(bytes.suffix(from: cut)), number, to: side, &deliveries)
    }

    /// Handles the arrival of a stream's end.
    private mutating func finish(_ number: Int, from side: Side, _ deliveries: inout [Delivery]) {
        connections[number].state = .closed
        deliver(.closed, number, to: side.other, &deliveries)
        forget(number, side.other)
    }

    private mutating func reportBacklog(
        _ number: Int, _ side: Side, into deliveries: inout [Delivery]
    ) {
        let backlog = max(0, connections[number][side].outgoingBytes - Self.buffersBytes)
        guard backlog != connections[number][side].reportedBacklog else { return }
        connections[number][side].reportedBacklog = backlog
        deliver(.backlog(bytes: backlog), number, to: side, &deliveries)
    }

    private func deliver(
        _ what: NetworkDelivery, _ number: Int, to side: Side, _ deliveries: inout [Delivery]
    ) {
        guard connections[number][side].isOpen else { return }
        deliveries.append(
            Delivery(
                endpoint: connections[number][side].endpoint, port: connections[number].port,
                what: what))
    }

    private mutating func forget(_ number: Int, _ side: Side) {
        connections[number][side].isOpen = false
        numbers[connections[number][side].endpoint] = nil
    }

    private func find(_ endpoint: Endpoint) -> (number: Int, side: Side)? {
        guard let number = numbers[endpoint] else { return nil }
        return (number, connections[number].dialler.endpoint == endpoint ? .dialler : .acceptor)
    }

    private func condition(_ number: Int, from side: Side) -> LinkCondition {
        conditions[pathIndex(number, from: side)]
    }

    private func pathIndex(_ number: Int, from side: Side) -> Int {
        let dialler = index(connections[number].dialler.endpoint.place)
        let acceptor = index(connections[number].acceptor.endpoint.place)
        return side == .dialler
            ? dialler * placesCount + acceptor : acceptor * placesCount + dialler
    }

    /// Starts or stops reading at an endpoint. Unread data stays in the buffers.
    public mutating func setReading(_ endpoint: Endpoint, _ isReading: Bool) {
        guard let (number, side) = find(endpoint) else { return }
        connections[number][side.other].isUnread = !isReading
    }

    /// Limits how fast an endpoint reads the bytes that are sent from now on; nil ends the limit.
    public mutating func limitReading(_ endpoint: Endpoint, bytesPerSecond: Int?) {
        guard let (number, side) = find(endpoint) else { return }
        connections[number][side.other].readBytesPerSecond = bytesPerSecond
    }

    /// The other end of a connection; nil if there is none.
    func otherEnd(than endpoint: Endpoint) -> Endpoint? {
        guard let (number, side) = find(endpoint) else { return nil }
        return connections[number][side.other].endpoint
    }

    /// The place at the other end of a connection; nil if there is none.
    func otherPlace(than endpoint: Endpoint) -> Place? {
        guard let (number, side) = find(endpoint) else { return nil }
        return connections[number][side.other].endpoint.place
    }

    private mutating func arrival(
        _ number: Int, from side: Side, bytesCount: Int = 0, at now: WorldTime
    ) -> WorldTime {
        let place = pathIndex(number, from: side)
        let usual =
            conditions[place].delayMinimum + random.delay(around: conditions[place].delayMean)
        let extra = paths[place].transit(of: bytesCount, at: now, &random)
        if let port = paths[place].sharedPort {
            let (isOutgoing, busyUntil) = (place / placesCount == port, paths[place].busyUntil)
            changePaths { from, to, path in
                if (isOutgoing ? from : to) == port { path.busyUntil = busyUntil }
            }
        }
        if extra > paths[place].distance {
            delayedUntil = max(delayedUntil, now.advanced(by: extra))
        }
        return now.advanced(by: usual + extra)
    }

    private func schedule(
        _ number: Int, _ step: NetworkEvent.Step, at time: WorldTime,
        _ events: inout EventQueue<WorldEvent>
    ) {
        events.schedule(.network(NetworkEvent(connection: number, step: step)), at: time)
    }
}

/// A network event for the process at one endpoint.
public struct Delivery: Sendable {
    public var endpoint: Endpoint
    public var port: VirtualPort
    public var what: NetworkDelivery
}
