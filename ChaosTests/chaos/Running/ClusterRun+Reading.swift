import AdminWire
import Base
import ChatWire
import ClientCore
import HTTPWire
import SystemIO

// Reads all chats back.
extension ClusterRun {
    private static let convergence = Duration.seconds(60)

    /// Waits until every device has received every entry of its chats.
    func waitUntilCaughtUp() throws(ChaosFailure) {
        try turns.wait(for: "all devices have caught up") {
            areAllCaughtUp
        }
    }

    var areAllCaughtUp: Bool {
        devices.allSatisfy { $0.client.isConnected && $0.client.isCaughtUp }
    }

    /// Waits until all replicas of each chat have the same head, and compares their digests.
    func waitUntilReplicasAgree() throws(ChaosFailure) {
        let end = SystemClock.instant() + Self.convergence
        var open = members.keys
        while true {
            let found = try turns.replicas(of: open, on: nodes.map(\.id), files)
            let differing = found.filter { !areAtOneHead($0) }.map(\.chat)
            guard let first = differing.first else { break }
            guard SystemClock.instant() < end else {
                throw .timedOut("the replicas of \(first) reach the same head")
            }
            open = differing
            try turns.pause(.milliseconds(100))
        }
        log("all replicas of \(members.count) chats agree")
    }

    /// Whether all replicas of the chat have the same head. If they have, and their digests differ,
    /// it records a violation.
    private func areAtOneHead(_ found: ChatReplicas) -> Bool {
        let (chat, replicas) = (found.chat, found.replicas)
        guard found.isComplete, replicas.count >= files.replicasCount else { return false }
        guard let first = replicas.first, replicas.allSatisfy({ $0.head == first.head }) else {
            return false
        }
        for replica in replicas where replica.digest != first.digest {
            let text =
                "\(chat) at \(replica.head): digests of \(first.node) and \(replica.node) differ"
            violations.append(LoadViolation(.difference, text))
        }
        return true
    }

    /// Reads every chat from every node through the client API.
    func readEverything() throws(ChaosFailure) -> [ChatReading] {
        var readings: [ChatReading] = []
        for chat in members.keys {
            for node in nodes { readings.append(ChatReading(chat: chat, node: node.id)) }
        }
        var open = Array(readings.indices)
        while !open.isEmpty {
            let pages = try turns.ask(
                open.map { nextPage(of: readings[$0]) }, "read messages", as: EntryPage.self)
            var still: [Int] = []
            for (index, page) in zip(open, pages) {
                readings[index].entries += page.entries
                readings[index].head = page.head
                let last = page.entries.last?.seq ?? page.head
                if last < page.head { still.append(index) }
            }
            open = still
        }
        let count = readings.reduce(0) { $0 + $1.entries.count }
        log("read \(count) entries from \(nodes.count) nodes")
        return readings
    }

    private func nextPage(of reading: ChatReading) -> NodeRequest {
        guard let member = members[reading.chat]?.first,
            let node = nodes.first(where: { $0.id == reading.node })
        else { unreachable("the chat or node of a reading does not exist") }
        let position = PagePosition.after(reading.entries.last?.seq ?? .zero)
        let call = HTTPCall(
            .messages(reading.chat, position, limit: Page.limitMaximum),
            token: devices[member].token)
        return NodeRequest(call, to: node.files.clients)
    }

    /// Compares the readings with the messages sent and the entries delivered.
    func compare(_ readings: [ChatReading]) throws(ChaosFailure) {
        violations += HistoryCheck.check(messages, readings)
        violations += deliveries.violations
        for reading in readings {
            violations += deliveries.check(against: reading)
            for device in members[reading.chat] ?? [] {
                let shown = deliveries.head(of: reading.chat, on: device)
                guard shown < reading.head else { continue }
                let text = "device \(device) received \(reading.chat) up to \(shown), not"
                violations.append(LoadViolation(.lost, "\(text) \(reading.head)"))
            }
        }
    }
}
