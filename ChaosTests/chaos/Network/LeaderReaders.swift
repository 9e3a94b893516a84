import AdminWire
import Base
import ChatWire
import ClientCore
import FaultTesting
import HTTPWire
import Placement
import SystemIO

/// Looks for stale reads. As soon as a message is acknowledged, it asks each paused or cut off
/// leader of that chat's group for the newest page.
///
/// A deposed leader believes that it still leads for only a few milliseconds, so the workload's
/// reads hardly ever reach it in time. The connections are opened beforehand, so that a node that
/// wakes up finds the request in the first iteration of its event loop.
final class LeaderReaders: RunPart, SocketOwner {
    private struct Read {
        let send: History.Send
        let invoked: WorldTime
    }

    private struct Connection {
        let node: NodeID
        var decoder = HTTPResponseDecoder()
        var read: Read?
    }

    private unowned let run: PlanRun
    /// The kinds of this run's faults after which a leader lives on without a quorum.
    private let kinds: [NemesisKind]
    private var connections = SortedMap<UInt64, Connection>()
    /// The groups that each node led when it last reported its status.
    private var led = SortedMap<NodeID, [ReplicaGroupID]>()
    private var nextConnecting = WorldTime.start
    private var lastLook = WorldTime.start

    private static let connectionsPerNode = 4
    /// The minimum time between reads at a node that leaves them unanswered.
    private static let spacing = 400 * Nanoseconds.millisecond
    private static let readMaximum = 30 * Nanoseconds.second
    private static let lookInterval = 3 * Nanoseconds.millisecond
    /// Only this many of the latest sends are searched for new acknowledgements.
    private static let recentSendsCount = 64

    init(_ run: PlanRun) {
        self.run = run
        let deposing: [NemesisKind] = [
            .pause, .partition, .isolate, .isolateLeader, .oneWay, .partialPartition, .flap,
            .suspend, .holdLink, .stallConnections, .linksStick, .largeFramesLost,
            .refusingPartition,
        ]
        kinds = deposing.filter((run.schedule.kinds + run.plan.steps.map(\.kind)).contains)
    }

    /// When the oldest read began that has no answer yet.
    var oldestRead: WorldTime? { connections.values.compactMap(\.read?.invoked).min() }

    private(set) var nextDeadline: Instant?

    func advance() {
        guard !kinds.isEmpty else { return }
        let now = run.now
        for (key, connection) in connections {
            let end = connection.read?.invoked.advanced(by: Self.readMaximum)
            if !run.hasLoad || end ?? now < now { close(key) }
        }
        nextDeadline = nil
        guard run.hasLoad else { return }
        for (node, report) in run.watch.reports {
            led[node] = report.status.groups.filter { $0.role == .leader }.map(\.group)
        }
        if now >= nextConnecting { connect(at: now) }
        let suspects = Set(
            run.schedule.active.filter { kinds.contains($0.kind) }.flatMap(\.nodes)
        ).filter { led[$0]?.isEmpty == false }.sorted()
        defer { lastLook = now }
        guard !suspects.isEmpty else { return }
        nextDeadline = run.instant(now.advanced(by: Self.lookInterval))
        for send in run.history.sends.suffix(Self.recentSendsCount)
        where send.acceptedAt != nil && send.completed ?? .start > lastLook {
            let group = run.files.partitions.group(of: send.chat)
            for node in suspects where led[node]?.contains(group) == true { read(send, at: node) }
        }
    }

    private func connect(at now: WorldTime) {
        nextConnecting = now.advanced(by: Nanoseconds.second / 2)
        for machine in run.machines where machine.isUp && !machine.isStopping {
            let count = connections.values.count { $0.node == machine.id }
            for _ in count..<Self.connectionsPerNode {
                let key = run.turns.sockets.open(machine.files.clients, for: self)
                connections[key] = Connection(node: machine.id)
            }
        }
    }

    private func read(_ send: History.Send, at node: NodeID) {
        let own = connections.filter { $0.value.node == node }
        let latest = own.compactMap(\.value.read?.invoked).max()
        let now = run.now
        guard latest?.advanced(by: Self.spacing) ?? now <= now,
            let key = own.first(where: { $0.value.read == nil })?.key,
            let token = run.clients.workload.currentToken(of: send.client)
        else { return }
        connections[key]?.read = Read(send: send, invoked: now)
        let call = HTTPCall(.messages(send.chat, .newest, limit: 5), token: token)
        run.turns.sockets.send(NodeRequest(call, to: run.files[node].clients).bytes, over: key)
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        guard event != .closed else { return close(key) }
        guard case .received(let bytes) = event, var connection = connections[key] else { return }
        connection.decoder.append(bytes)
        do {
            if let response = try connection.decoder.next() {
                // The workload judges refusals: the user may have left or logged out meanwhile.
                if let read = connection.read, response.status == 200 {
                    record(try EntryPage(decoding: response.body), of: read, at: connection.node)
                }
                connection.read = nil
            }
            connections[key] = connection
        } catch {
            run.report(Violation("AnswersAreWellFormed", "a page of \(connection.node): \(error)"))
            close(key)
        }
    }

    private func record(_ page: EntryPage, of read: Read, at node: NodeID) {
        var reading = History.Reading(
            client: read.send.client, user: read.send.user, chat: read.send.chat,
            times: read.invoked...run.now, entries: page.entries, head: page.head)
        reading.node = run.files[node].index
        run.history.readings.append(reading)
    }

    private func close(_ key: UInt64) {
        connections[key] = nil
        run.turns.sockets.close(key)
    }
}
