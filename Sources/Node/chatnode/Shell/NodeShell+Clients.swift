import Base
import ClusterNode
import Configuration
import Settings
import SystemIO

/// Divides the time of a turn, which is one iteration of the event loop, between the clients.
///
/// Clients for which a turn has no time left wait in a fair queue, `waiting`. A client's `tag`
/// grows with the time that it uses, and the client with the lowest tag is read next. A client that
/// has used up its own share of the time is throttled, or "resting". A client is quiet if its last
/// read got fewer bytes than it could have, and is flooding if it sends faster than it is read.
/// A client that has waited too long is overdue. `OverloadControl.nextOverdue` chooses the overdue
/// clients that skip the queue. In the stage `refusing`, their messages are refused ("shed").
///
/// Refusals and the lookups of retried ids take time from new messages, so an overloaded node must
/// store each message more cheaply than a calm one, or its backlog would never shrink. It therefore
/// works in larger batches. It also spends less time on refusing backlogs than on refusing single
/// messages. The fair queue prefers small reads, so the node would otherwise store messages one by
/// one and refuse them in batches.
///
/// Reading is the smaller part of a message's work, so an overloaded node can accept more than it
/// passes on, above all while snapshots take processor time. The excess would then wait in its
/// router, for up to 5 s. So after a long iteration, and while many groups have queued commands,
/// the node reads less. The excess then stays in the sockets, where it can be refused. With shorter
/// iterations or fewer queues, a leader is probably the bottleneck, and reading less would only
/// delay messages to other groups.
extension NodeShell {
    /// The time that an iteration spends on reading from all clients together. The read that
    /// exceeds it is the last one.
    private static var turnNanoseconds: Int64 { 2_000_000 }
    /// The reading time while clients wait in the queue. Short iterations keep replication fast for
    /// the quiet clients. It also applies while an overloaded node has read more commands than it
    /// can pass on to the leaders.
    private static var crowdedTurnNanoseconds: Int64 { 300_000 }
    /// The reading time during an overload. Clients then wait far longer than an iteration anyway,
    /// and each iteration costs as much as a dozen messages.
    private static var overloadedTurnNanoseconds: Int64 { 6_000_000 }
    /// The additional time of an iteration for overdue clients, which have waited too long.
    private static var overdueNanoseconds: Int64 { 8_000_000 }
    /// The node counts as crowded with this many connections that are ready, queued or throttled.
    private static var crowdCount: Int { 32 }

    /// Whether clients are rate-limited. Benchmarks turn that off.
    var hasLimits: Bool { configuration.settings.node.gateway.messagesPerSecond > 0 }

    var fullTurnNanoseconds: Int64 {
        overload.stage == .normal ? Self.turnNanoseconds : Self.overloadedTurnNanoseconds
    }

    func handleClients() {
        // Operators, new connections that may be a load balancer's probes, and clients that have
        // waited too long skip the queue.
        if !waiting.isEmpty {
            serveFirst(.admin)
            serveFirst(.new)
            serveOverdue()
        }
        let ready = readyBuffers.take(&readyClients)
        var now = SystemClock.instant()
        let isCrowded = max(ready.count, waiting.count) + resting.count >= Self.crowdCount
        let favorsLatency = !waiting.isEmpty && !overload.needsThroughput
        let isShort =
            favorsLatency
            || overload.hasReadTooMuch(queuedSince: Self.commandsQueuedSince(of: &node), at: now)
        let end = now.nanoseconds + (isShort ? Self.crowdedTurnNanoseconds : fullTurnNanoseconds)
        for connection in ready {
            connection.isListed = false
            guard connection.phase != .closed else { continue }
            guard connection.wantsBytes else {
                if connection.input.isBroken { drop(broken: connection, from: &now, until: end) }
                continue
            }
            if waiting.isEmpty, now.nanoseconds < end, !isCrowded || connection.reads.isQuiet {
                _ = serve(connection, isCrowded: isCrowded, from: &now)
            } else {
                waiting.add(connection.id, tag: &connection.tag, isQuiet: connection.reads.isQuiet)
                overload.add(connection.id, as: connection.kind, at: now)
                connection.isQueued = true
            }
        }
        readyBuffers.giveBack(ready)
        // Serve at least one waiting client even if the time is up, so that the queue moves.
        repeat {
            guard let id = waiting.next() else { return }
            overload.remove(id)
            guard let connection = endWait(of: id) else { continue }
            now = SystemClock.instant()
            let cost = serve(connection, isCrowded: isCrowded, from: &now)
            waiting.charge(cost, to: &connection.tag)
        } while now.nanoseconds < end
    }

    /// Dropping counts towards the time for reading, because thousands of connections can break at
    /// once. If that time is up, the connection is listed again for the next iteration.
    private func drop(broken connection: ShellConnection, from now: inout Instant, until end: Int64)
    {
        guard now.nanoseconds < end else { return updateInterest(of: connection) }
        drop(connection)
        now = SystemClock.instant()
    }

    /// Reads the client of this kind that has waited longest, whatever its place in the queue.
    private func serveFirst(_ kind: OverloadControl.ClientKind) {
        while let id = overload.next(kind) {
            waiting.remove(id)
            guard let connection = endWait(of: id) else { continue }
            var now = SystemClock.instant()
            let cost = serve(connection, isCrowded: true, from: &now)
            return waiting.charge(cost, to: &connection.tag)
        }
    }

    /// Reads the clients that have waited too long. In the stage `refusing`, the node refuses their
    /// messages.
    private func serveOverdue() {
        var now = SystemClock.instant()
        let end = now.nanoseconds + Self.overdueNanoseconds
        while now.nanoseconds < end, let overdue = overload.nextOverdue(at: now) {
            waiting.remove(overdue.id)
            guard let connection = endWait(of: overdue.id) else { continue }
            let earlierShedCount = Self.shedCount(of: &node)
            // If the client uses the node normally, forget the time that it has used. It then comes
            // early in the queue, and is not overdue again and again.
            if connection.reads.isOrdinary { connection.tag = .min }
            // A client that is neither quiet nor flooding is new, or is in the middle of a long
            // message. Do not refuse it: such clients are always last in the queue, so no retry of
            // theirs could succeed.
            let isRefusable = connection.reads.isQuiet || connection.reads.isFlooding
            connection.refusesMessages = overdue.shouldRefuse && isRefusable
            let cost = serve(connection, isCrowded: true, from: &now)
            connection.refusesMessages = false
            let refusedCount = Self.shedCount(of: &node) - earlierShedCount
            overload.chargeOverdue(cost, refusedCount: refusedCount, at: now)
        }
    }

    /// Returns the connection of a client that has left the queue, if it is still to be read.
    private func endWait(of id: ConnectionID) -> ShellConnection? {
        guard let connection = connections[id] else { return nil }
        connection.isQueued = false
        if connection.wantsBytes { return connection }
        updateInterest(of: connection)
        return nil
    }

    func reviewOverload(at now: Instant) {
        let earlier = overload.stage
        overload.endTurn(at: now)
        if overload.stage != earlier { handle(.overloadChanged(to: overload.stage != .normal)) }
    }

    /// Reads once, and returns what that has cost.
    private func serve(_ connection: ShellConnection, isCrowded: Bool, from now: inout Instant)
        -> Duration
    {
        defer { updateInterest(of: connection) }
        let (start, earlierRequestsCount) = (now, Self.requestsCount(of: &node))
        if connection.port == .admin { readVitals() }
        if overload.stage != .normal { connection.reads.growForBacklog() }
        let count = read(
            connection, bytesMaximum: hasLimits && isCrowded ? connection.reads.nextBytes : .max)
        now = SystemClock.instant()
        let cost = min(now - start, TimeBudget.costMaximum)
        connection.reads.record(
            bytes: count, cost: cost,
            requestsCount: Self.requestsCount(of: &node) - earlierRequestsCount)
        guard hasLimits else { return cost }
        // The connection's share of the thread's time. It is larger on ports other than the client
        // port, because programs there often do all their work over one connection.
        let percent: Int64 = connection.port == .client ? 10 : 50
        let waitingCount = waiting.count + resting.count
        // While many flooding clients could delay the others, they share one budget.
        let until =
            floodBudget.pays(for: connection.reads, waitingCount: waitingCount, at: now)
            ? floodBudget.spend(cost, at: now)
            : connection.budget.spend(cost, percent: percent, at: now)
        if let until {
            connection.isResting = true
            resting.set(connection.id, atNanoseconds: until.nanoseconds)
        }
        return cost
    }

    /// Takes the node by reference, so that it is not copied.
    private static func requestsCount(of node: inout NodeInstance) -> UInt64 {
        node.gatewayRequestsCount
    }

    private static func shedCount(of node: inout NodeInstance) -> Int { node.shedMessagesCount }

    private static func commandsQueuedSince(of node: inout NodeInstance) -> Instant? {
        node.commandsQueuedSince
    }

    func wakeRested(at now: Instant) {
        while let id = resting.popDue(atNanoseconds: now.nanoseconds) {
            guard let connection = connections[id] else { continue }
            connection.isResting = false
            updateInterest(of: connection)
        }
    }
}
