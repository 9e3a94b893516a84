import AdminWire
import Base
import Placement

/// The requests of one backup to the nodes that take part in it.
///
/// Each leader captures its group, which means that it keeps a reference to the group's state.
/// Meanwhile the nodes briefly pause the work that crosses groups, so that the captures fit
/// together. That pause is called the hold. A node that does not answer, or has restarted, takes no
/// part until the next capture.
struct BackupSession {
    /// A group's state, and the node that has it.
    struct Source {
        let node: NodeID
        let capture: BackupStatus.Capture
    }

    /// How long to wait for a leader, a state, a history file, or a node that restarts.
    static let waitMaximum = Duration.seconds(60)
    /// How often the step `keep` tells the nodes that this backup still runs.
    static let keepInterval = Duration.seconds(30)
    /// How long to wait for a state of the coordination group before all is captured again.
    private static let coordinationWait = Duration.seconds(5)

    let environment: any BackupEnvironment
    /// The random id of the current attempt, which each request carries. `begin` draws a new one.
    private var number: UInt64 = 0
    /// When `begin` or `keep()` last told the nodes that this backup runs.
    private var keptAt: Instant
    /// The nodes that take part now.
    private(set) var nodes: [NodeID] = []
    /// The nodes that have taken part in any capture.
    private var joined: Set<NodeID> = []
    /// Why nodes have left since the last `begin`.
    private var failures: [AdminCallFailure] = []
    /// The newest list of replica groups that any node has sent since the last `begin`.
    private var groups: BackupGroups?
    /// The groups of the last capture.
    private var captured: BackupGroups?
    /// Whether the hold lasted through the last capture: no node failed, and the capture took less
    /// than the time after which a node ends its hold by itself.
    private(set) var wasHeld = false
    /// Whether `wasHeld` is true and all the cluster's nodes took part. The hold also keeps
    /// messages from beginning to use an attachment. A node without the hold could have allowed
    /// that between the captures of the attachment's group and of the message's group.
    private(set) var wasHeldEverywhere = false

    init(_ environment: any BackupEnvironment) {
        (self.environment, keptAt) = (environment, environment.now.monotonic)
    }

    /// This backup's right to change its bucket, which two backups must not do at once. It lasts
    /// while the nodes confirm that no other backup has begun since the last capture.
    var lease: BackupLease { BackupLease(of: number, at: nodes, environment) }

    var hasLostNode: Bool { !failures.isEmpty }

    /// Whether a group was split since the capture. Its nodes may then remove its history files.
    var hasLostGroup: Bool { groups != captured }

    /// Of the cluster's nodes, those that take no part now.
    var absentNodes: [NodeID] { environment.nodes.filter { !takesPart($0) } }

    private func takesPart(_ node: NodeID) -> Bool { nodes.contains(node) }

    // MARK: Capturing

    /// Has each group captured by its leader. Starts again while a group has no leader, or was
    /// split.
    mutating func capture() throws -> (groups: BackupGroups, sources: [Source]) {
        let deadline = environment.now.monotonic + Self.waitMaximum
        while true {
            try begin()
            let begunAt = keptAt
            _ = try askAll(.captureMessages)
            let sources = try askAll(.captureAccounts).flatMap { node, status in
                status.captures.map { Source(node: node, capture: $0) }
            }
            wasHeld =
                !hasLostNode && environment.now.monotonic - begunAt < BackupRequest.holdMaximum
            // This step ends the hold. Only now may membership groups send cross-partition commands
            // again.
            _ = try askAll(.keep)
            // Two nodes have captured the same group if its leader changed meanwhile. Take the
            // newer state.
            let ids = groups?.ids ?? []
            let newest = ids.map { group in
                sources.filter { $0.capture.group == group && takesPart($0.node) }
                    .max { $0.capture.index < $1.capture.index }
            }
            let missing = newest.firstIndex { $0 == nil }
            if let groups, missing == nil {
                captured = groups
                // The counts differ if two nodes have captured the same group. A node that captures
                // `g1` ends its own hold at once, so the first of two would have ended it too
                // early.
                wasHeldEverywhere = wasHeld && absentNodes.isEmpty && sources.count == ids.count
                return (groups, newest.compactMap(\.self))
            }
            // Keep trying only if a node has answered before, because a wrong address or token
            // stays wrong.
            guard !joined.isEmpty, environment.now.monotonic < deadline else {
                if nodes.isEmpty, let worst = failures.max(by: { $0.weight < $1.weight }) {
                    throw worst
                }
                let group = missing.map { "\(ids[$0])" } ?? "the cluster"
                throw TransferFailure(
                    "\(group) had no leader among the nodes that answer for \(Self.waitMaximum)")
            }
            try environment.pause(.seconds(1))
        }
    }

    /// Has the coordination group captured, of which every node has a replica. Nil if the group has
    /// no leader, or if the replicas of all nodes that take part lag.
    mutating func captureCoordination() throws -> Source? {
        let deadline = environment.now.monotonic + Self.coordinationWait
        while true {
            var sources: [Source] = []
            for (node, status) in try askAll(.captureCoordination) {
                for capture in status.captures where capture.group == GroupNumbers.coordination {
                    sources.append(Source(node: node, capture: capture))
                }
            }
            let newest: Source? = sources.max { $0.capture.index < $1.capture.index }
            if newest != nil || nodes.isEmpty || environment.now.monotonic >= deadline {
                return newest
            }
            try environment.pause(.milliseconds(200))
        }
    }

    private mutating func begin() throws {
        // Stop if another backup has begun. Beginning again would end that backup, which would
        // begin again and end this one.
        _ = try askAll(.keep)
        guard !nodes.isEmpty || !failures.contains(where: \.isSuperseded) else {
            throw TransferFailure("\(SeriesFailure.superseded)")
        }
        // Begin only on the nodes that answer, because waiting for a node that is down would use up
        // the time of the hold.
        let running = try environment.probe(environment.nodes, AdminRoutes.health()).filter(
            \.isReached
        ).map(\.node)
        nodes = running.isEmpty ? environment.nodes : running
        (number, keptAt, failures) = (environment.randomNumber(), environment.now.monotonic, [])
        groups = nil
        _ = try askAll(.begin)
        joined.formUnion(nodes)
        if !nodes.isEmpty { failures = [] }
    }

    /// Sends a step to all nodes that take part. Nodes that fail take no further part.
    private mutating func askAll(
        _ step: BackupRequest.Step
    ) throws -> [(NodeID, BackupStatus)] {
        var statuses: [(NodeID, BackupStatus)] = []
        for answer in try environment.ask(all: nodes, request(step)) {
            do throws(AdminCallFailure) {
                statuses.append((answer.node, try answer.shape()))
            } catch {
                drop(answer.node, for: error)
            }
        }
        for (node, status) in statuses { try record(status, of: node) }
        return statuses
    }

    /// Checks the cluster's name in a node's answer, and records the groups that the node knows.
    mutating func record(_ status: BackupStatus, of node: NodeID) throws {
        let cluster = environment.cluster
        guard status.cluster == cluster else {
            throw OtherClusterName(node: node, found: status.cluster, expected: cluster)
        }
        guard (1...Int(Limits.partitionsCount)).contains(status.shardsCount),
            let named = BackupGroups(
                status.shares.isEmpty
                    ? PartitionMap.balanced(shardsCount: status.shardsCount).shares : status.shares,
                accounts: status.accounts)
        else {
            throw TransferFailure("the groups of \(node) do not cover each partition exactly once")
        }
        groups = groups?.merged(with: named) ?? named
    }

    private mutating func drop(_ node: NodeID, for failure: AdminCallFailure) {
        nodes.removeAll { $0 == node }
        failures.append(failure)
    }

    /// Whether a new capture may find files that the last capture lacks, because nodes have left or
    /// a group was split. If a node left before the last capture, this method waits for that node
    /// to return.
    mutating func mayOfferMore() throws -> Bool {
        _ = try askAll(.keep)
        if hasLostNode || hasLostGroup { return true }
        let away = environment.nodes.filter { joined.contains($0) && !takesPart($0) }
        let deadline = environment.now.monotonic + Self.waitMaximum
        while !away.isEmpty, environment.now.monotonic < deadline {
            for answer in try environment.ask(all: away, AdminRoutes.readiness()) {
                if case .success(let response) = answer.outcome, response.status == 200 {
                    return true
                }
            }
            try environment.pause(.milliseconds(500))
        }
        return false
    }

    /// Ends the backup on all nodes that ever took part. A node that this does not reach ends the
    /// backup by itself.
    func end() throws {
        let all = environment.nodes.filter { joined.contains($0) }
        _ = try environment.probe(all, request(.end), limit: .seconds(2))
    }

    /// Tells all nodes from time to time that the backup goes on.
    mutating func keep() throws {
        guard environment.now.monotonic - keptAt >= Self.keepInterval else { return }
        _ = try askAll(.keep)
        keptAt = environment.now.monotonic
    }

    // MARK: Reading

    /// The nodes that have one of these flushes of the group in memory and in the log, but have not
    /// written its history file yet.
    mutating func nodes(
        yetToWrite flushes: [ClosedRange<UInt64>], of group: ReplicaGroupID
    ) throws -> [NodeID] {
        var found: [NodeID] = []
        for answer in try environment.ask(all: nodes, AdminRoutes.storage()) {
            do throws(AdminCallFailure) {
                let replicas = try answer.shape(StorageStatus.self).groups
                guard let replica = replicas.first(where: { $0.group == group }) else { continue }
                let written = replica.flushes - min(replica.flushes, replica.unwrittenFlushes)
                if flushes.contains(where: { $0.overlaps(written + 1..<replica.flushes + 1) }) {
                    found.append(answer.node)
                }
            } catch {
                drop(answer.node, for: error)
            }
        }
        return found
    }

    /// The body of a node's answer. Asks again while the node answers that it is not ready yet.
    mutating func read(
        _ step: BackupRequest.Step, from node: NodeID
    ) throws -> Result<Bytes, AdminCallFailure> {
        let deadline = environment.now.monotonic + Self.waitMaximum
        while environment.now.monotonic < deadline {
            switch try ask(step, of: node) {
            case .success(let body?): return .success(body)
            case .success(nil): try environment.pause(.milliseconds(10))
            case .failure(let failure): return .failure(failure)
            }
        }
        return .failure(.unreadable("it was not ready within \(Self.waitMaximum)"))
    }

    /// Sends several steps at once. Returns the body of each answer, or nil where a step has
    /// failed. Retry that step with `read` to learn the reason.
    func readAtOnce(
        _ steps: [BackupRequest.Step], from node: NodeID
    ) throws -> [Bytes?] {
        guard takesPart(node) else { return steps.map { _ in nil } }
        return try environment.ask(node, each: steps.map { request($0).request }).map { answer in
            guard case .success(let response) = answer.outcome else { return nil }
            return response.status == 200 ? response.body : nil
        }
    }

    /// The body of a node's answer; nil if the node is not ready yet and wants to be asked again.
    mutating func ask(
        _ step: BackupRequest.Step, of node: NodeID
    ) throws -> Result<Bytes?, AdminCallFailure> {
        try keep()
        guard takesPart(node), let answer = try environment.ask(all: [node], request(step)).first
        else {
            return .failure(.notReached("it has left the backup"))
        }
        let failure: AdminCallFailure
        do throws(AdminCallFailure) {
            let response = try answer.outcome.get()
            if response.status == 200 { return .success(response.body) }
            if response.status == BackupRequest.laterStatus { return .success(nil) }
            failure = .refused(status: response.status, try answer.shape(AdminError.self))
        } catch {
            failure = error
        }
        // A node answers 404 for a file that it lacks, but also after a restart. A `keep` tells the
        // two apart.
        if failure.isNotFound, step != .keep {
            if case .failure(let reason) = try ask(.keep, of: node) { return .failure(reason) }
            return .failure(.unreadable("it has no intact copy"))
        }
        if !failure.isOfBucket { drop(node, for: failure) }
        return .failure(failure)
    }

    private func request(_ step: BackupRequest.Step) -> AdminCall<BackupStatus> {
        AdminRoutes.backup(BackupRequest(step, of: number))
    }
}

extension AdminCallFailure {
    /// Whether the node has failed to read from the bucket for old attachments.
    var isOfBucket: Bool {
        guard case .refused(let status, _) = self else { return false }
        return status == BackupRequest.bucketFailureStatus
    }

    /// Whether the node refuses because another backup has begun.
    var isSuperseded: Bool {
        guard case .refused(let status, let error) = self else { return false }
        return status == BackupRequest.supersededStatus && error.code == "not_allowed"
    }
}
