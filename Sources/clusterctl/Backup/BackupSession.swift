import AdminWire
import Backup
import Base
import Configuration
import HTTPWire
import SystemIO

/// The requests of one backup to the nodes that take part in it.
struct BackupSession {
    /// A group's state, and the node that has it.
    struct Source {
        let node: NodeConfiguration
        let capture: BackupStatus.Capture
    }

    /// How long leaders, states and runs are waited for.
    static let waitMaximum = Duration.seconds(60)
    private static let keepInterval = Duration.seconds(30)

    private let endpoints: AdminEndpoints
    private var number: UInt64 = 0
    private var keptAt = SystemClock.instant()
    private(set) var nodes: [NodeConfiguration] = []

    init(_ endpoints: AdminEndpoints) { self.endpoints = endpoints }

    // MARK: Capturing

    /// Has each group captured by its leader. Begins anew while one has none.
    mutating func capture() throws(ControlFailure) -> [Source] {
        let groups = BackupManifest.groups(shardsCount: endpoints.configuration.shardsCount)
        let deadline = SystemClock.instant() + .seconds(15)
        while true {
            try begin()
            _ = try askAll(.captureMessages)
            let sources = try askAll(.captureAccounts).flatMap { node, status in
                status.captures.map { Source(node: node, capture: $0) }
            }
            _ = try askAll(.keep)
            // Two nodes have a group if its leader changed meanwhile.
            let newest = groups.map { group in
                sources.filter { $0.capture.group == group }
                    .max { $0.capture.index < $1.capture.index }
            }
            guard let missing = newest.firstIndex(where: { $0 == nil }) else {
                return newest.compactMap(\.self)
            }
            guard SystemClock.instant() < deadline else {
                throw .bad("\(groups[missing]) has no leader among the nodes that answer")
            }
            try pause(.milliseconds(250))
        }
    }

    private mutating func begin() throws(ControlFailure) {
        // Waiting for a node that is down must not use up the hold of the outbox.
        let answers = try endpoints.askAll(AdminRoutes.health())
        var running: [NodeConfiguration] = []
        for answer in answers { if case .success = answer.outcome { running.append(answer.node) } }
        nodes = running.isEmpty ? endpoints.nodes : running
        (number, keptAt) = (SystemRandom.seed(), SystemClock.instant())
        let configuration = endpoints.configuration
        for (node, status) in try askAll(.begin)
        where status.cluster != configuration.cluster
            || status.shardsCount != configuration.shardsCount
        {
            throw .usage(
                "\(node.id) has cluster: \"\(Table.printable(status.cluster))\" and shards:"
                    + " \(status.shardsCount), and the configuration has other values")
        }
    }

    /// Nodes that fail take no further part.
    private mutating func askAll(
        _ step: BackupRequest.Step
    ) throws(ControlFailure) -> [(NodeConfiguration, BackupStatus)] {
        var statuses: [(NodeConfiguration, BackupStatus)] = []
        var worst = AdminCallFailure.notReached("there is no node to ask")
        for answer in try endpoints.ask(all: nodes, request(step)) {
            do throws(AdminCallFailure) {
                statuses.append((answer.node, try answer.shape()))
            } catch {
                if error.weight >= worst.weight { worst = error }
            }
        }
        nodes = statuses.map(\.0)
        guard !nodes.isEmpty else { throw worst.asControlFailure() }
        return statuses
    }

    /// Nodes that this does not reach end the backup by themselves.
    func end() throws(ControlFailure) { _ = try endpoints.ask(all: nodes, request(.end)) }

    /// Tells all nodes from time to time that the backup goes on.
    mutating func keep() throws(ControlFailure) {
        guard SystemClock.instant() - keptAt >= Self.keepInterval else { return }
        _ = try askAll(.keep)
        keptAt = SystemClock.instant()
    }

    // MARK: Reading

    /// The body of a node's answer. Asks again while the node says "later".
    mutating func read(
        _ step: BackupRequest.Step, from node: NodeConfiguration
    ) throws(ControlFailure) -> Result<Bytes, AdminCallFailure> {
        let deadline = SystemClock.instant() + Self.waitMaximum
        while SystemClock.instant() < deadline {
            try keep()
            guard let answer = try endpoints.ask(node, request(step)) else { break }
            do throws(AdminCallFailure) {
                let response = try answer.outcome.get()
                if response.status == 200 { return .success(response.body) }
                if response.status != BackupRequest.laterStatus {
                    throw .refused(status: response.status, try answer.shape(AdminError.self))
                }
            } catch {
                return .failure(error)
            }
            try pause(.milliseconds(10))
        }
        return .failure(.unreadable("it was not ready within \(Self.waitMaximum)"))
    }

    private func request(_ step: BackupRequest.Step) -> AdminCall<BackupStatus> {
        AdminRoutes.backup(BackupRequest(step, of: number))
    }
}
