import Base
import ClusterNode
import FaultTesting

/// What the devices of the `Phones` have received.
struct PhoneLedger: Sendable {
    struct Push: Sendable {
        let id: String
        let chat: String
        /// The message's `seq`. In a silent update, the position up to which notifications are
        /// removed.
        let seq: SequenceNumber
        let isSilent: Bool
        let badge: UInt64?
        let time: WorldTime
    }

    /// A WebSocket that reaches its node without the network, and answers pings.
    struct Laptop: Sendable {
        let process: UInt32
        var wire: SceneSocket
        var isWelcomed = false
    }

    /// The pushes for each user's id, the oldest first. Never iterate over this or `laptops`,
    /// because their order differs between runs.
    private(set) var pushes: [String: [Push]] = [:]
    var laptops: [ConnectionID: Laptop] = [:]

    /// Records the events that the hook has accepted. Like a careful receiver, it drops duplicates.
    mutating func record(_ events: [JSONValue], at now: WorldTime) {
        for event in events where event["token"] != nil {
            let (user, place) = (event["user"]?.string ?? "", event["entry"] ?? event)
            let id = event["event"]?.string ?? ""
            guard pushes[user]?.contains(where: { $0.id == id }) != true else { continue }
            pushes[user, default: []].append(
                Push(
                    id: id, chat: place["chat"]?.string ?? "",
                    seq: SequenceNumber(UInt64((place["seq"] ?? place["read"])?.integer ?? 0)),
                    isSilent: event["kind"] == "unread",
                    badge: event["unread_total"]?.integer.map { UInt64($0) }, time: now))
        }
    }
}

extension SimulatedCluster {
    /// Opens a laptop's WebSocket. Returns nil if the node is down.
    mutating func openLaptop(with token: Bytes, at node: Int) -> ConnectionID? {
        guard let connection = connectDirectly(to: node, isAdmin: false) else { return nil }
        phones.laptops[connection] = PhoneLedger.Laptop(
            process: nodes[node].processNumber, wire: SceneSocket(connection, to: node))
        notify(node, .clientReceived(connection, SceneSocket.upgradeRequest))
        send(["op": "hello", "id": 0, "token": .string(token)], fromLaptop: connection)
        return connection
    }

    /// Nil if the node has closed the connection, or has ended.
    func laptop(_ connection: ConnectionID) -> PhoneLedger.Laptop? {
        phones.laptops[connection].flatMap { isCurrentProcess($0.wire.node, $0.process) ? $0 : nil }
    }

    mutating func send(_ frame: JSONValue, fromLaptop connection: ConnectionID) {
        tell(.clientReceived(connection, SceneSocket.encode(frame)), ofLaptop: connection)
    }

    mutating func closeLaptop(_ connection: ConnectionID) {
        tell(.clientClosed(connection), ofLaptop: connection)
        phones.laptops[connection] = nil
    }

    mutating func receiveForLaptop(_ bytes: Bytes, over connection: ConnectionID) {
        guard var laptop = phones.laptops[connection] else { return }
        do {
            let frames = try laptop.wire.receive(bytes)
            if frames.contains(where: { $0["op"] == "welcome" }) { laptop.isWelcomed = true }
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "a frame for a laptop: \(error)"))
        }
        for pong in exchange(&laptop.wire.pongs, with: []) {
            tell(.clientReceived(connection, pong), ofLaptop: connection)
        }
        phones.laptops[connection] = laptop
    }

    private mutating func tell(_ event: NodeEvent, ofLaptop connection: ConnectionID) {
        guard let laptop = laptop(connection) else { return }
        notify(laptop.wire.node, event)
    }
}
