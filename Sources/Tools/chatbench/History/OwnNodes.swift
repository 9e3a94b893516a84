import AdminWire
import Base
import Configuration
import HTTPWire
import SystemIO

/// The nodes of a cluster that `chatbench history` itself starts, kills and wipes.
final class OwnNodes {
    /// Work that the caller does while it waits, such as sending messages. Each call should take a
    /// few milliseconds.
    typealias Work = () throws(BenchFailure) -> Void

    /// A class, because it owns a process.
    private final class Running {
        var process: ChildProcess

        init(_ process: consuming ChildProcess) { self.process = process }
    }

    private static let timeout: Duration = .seconds(60)
    private static let pollInterval: Duration = .milliseconds(20)

    let cluster: BenchCluster
    private let config: String
    /// The cluster's state directory, which has the nodes' log files and process ids.
    private let state: Folder
    private var running: [NodeID: Running] = [:]
    private var pool: CallPool

    var nodes: [NodeConfiguration] { cluster.configuration.nodes }

    /// Refuses a cluster that has data, since the run deletes it.
    init(config: String) throws(BenchFailure) {
        let cluster = try BenchCluster(config: config)
        guard cluster.configuration.replicas >= 3, cluster.configuration.nodes.count >= 3 else {
            throw .usage("history needs a cluster with three replicas on three nodes, or more")
        }
        for node in cluster.configuration.nodes where try !node.files().isEmpty {
            throw .usage(
                "\(node.dataDirectory) is not empty. history starts its own nodes and deletes"
                    + " their data; use scripts/bench --history")
        }
        pool = try CallPool(retryPause: .milliseconds(5))
        self.cluster = cluster
        self.config = config
        state = Folder(cluster.configuration.stateDirectory)
    }

    // MARK: Processes

    /// Starts a new cluster, and waits until each group is led by the node that should lead it, its
    /// preferred leader.
    func startAll() throws(BenchFailure) {
        for node in nodes { try start(node) }
        // A node refuses the order if the others have taken it into the new cluster already.
        for node in nodes {
            _ = try perform(try cluster.call(AdminRoutes.foundCluster(), to: node), meanwhile: idle)
        }
        try awaitSettled()
    }

    /// Kills all nodes and deletes their data.
    func removeAll() throws(BenchFailure) {
        for node in nodes { try kill(node) }
        for node in nodes { try node.wipe() }
    }

    /// Starts the node. Its log and its process id go where `scripts/cluster` keeps them, so that
    /// the script can stop the node too.
    func start(_ node: NodeConfiguration) throws(BenchFailure) {
        do throws(SystemCallFailure) {
            try state.create()
            let started = Running(
                try ChildProcess.start(
                    try Folder.ofThisProgram().path(of: "chatnode"),
                    ["--config", config, "--node", node.id.digits],
                    standardError: state.path(of: "\(node.id).log")))
            running[node.id] = started
            try OpenFile(state.path(of: "\(node.id).pid"), .replace)
                .write(Bytes("\(started.process.id)\n"), at: 0)
        } catch {
            throw .usage("cannot start \(node.id): \(error)")
        }
    }

    /// Sends SIGKILL, and waits for the end.
    func kill(_ node: NodeConfiguration) throws(BenchFailure) {
        do throws(SystemCallFailure) {
            try running.removeValue(forKey: node.id)?.process.end()
        } catch {
            throw .unreachable("cannot kill \(node.id): \(error)")
        }
    }

    /// Sends SIGTERM, and waits for the end.
    func stop(_ node: NodeConfiguration, meanwhile work: Work) throws(BenchFailure) {
        guard let stopping = running.removeValue(forKey: node.id) else { return }
        do throws(SystemCallFailure) {
            try stopping.process.terminate()
        } catch {
            throw .unreachable("cannot stop \(node.id): \(error)")
        }
        try wait(for: "\(node.id) to stop", meanwhile: work) { () throws(BenchFailure) in
            try Self.exitStatus(of: stopping) != nil
        }
    }

    /// The process ids, in the order of `nodes`.
    var processes: [Int32] { nodes.compactMap { running[$0.id]?.process.id } }

    func expectAllAlive() throws(BenchFailure) {
        for node in nodes {
            guard let one = running[node.id], let status = try Self.exitStatus(of: one) else {
                continue
            }
            throw .unreachable("\(node.id) ended with \(status)")
        }
    }

    private static func exitStatus(of one: Running) throws(BenchFailure) -> ChildProcess.ExitStatus?
    {
        try BenchFailure.catching { try one.process.exitStatus() }
    }

    // MARK: Waiting

    /// The `Work` for a caller that has nothing to do. It waits a moment for the nodes' answers.
    func idle() throws(BenchFailure) { try pool.awaitActivity(timeout: .milliseconds(2)) }

    func wait(
        for what: String, timeout: Duration = timeout, interval: Duration = pollInterval,
        meanwhile work: Work, until isDone: () throws(BenchFailure) -> Bool
    ) throws(BenchFailure) {
        let deadline = SystemClock.instant() + timeout
        while try !isDone() {
            try expectAllAlive()
            let now = SystemClock.instant()
            guard now < deadline else {
                throw .unreachable("waited \(Figure.duration(timeout)) in vain for \(what)")
            }
            while SystemClock.instant() < now + interval { try work() }
        }
    }

    /// Retries the call until the node gives an answer that is not a temporary error.
    func perform(_ call: PooledCall, meanwhile work: Work) throws(BenchFailure) -> HTTPResponse {
        let deadline = SystemClock.instant() + Self.timeout
        pool.begin(call, number: 0)
        while SystemClock.instant() < deadline {
            if let answer = try pool.collect(timeout: .zero).first(where: { !$0.isTemporary }) {
                return answer.response
            }
            try expectAllAlive()
            try work()
        }
        throw .unreachable("\(call.server) does not answer")
    }

    /// Waits until all nodes are ready, and the preferred leaders lead all groups.
    func awaitSettled(meanwhile work: Work) throws(BenchFailure) {
        let groupsCount = cluster.configuration.groups.count
        try wait(for: "the preferred leaders", meanwhile: work) { () throws(BenchFailure) in
            var settledCount = 0
            for node in nodes {
                let report = try status(of: node, meanwhile: work)
                guard report.node.state == .ready else { return false }
                settledCount += report.groups.count {
                    $0.role == .leader && $0.preferred == node.id
                }
            }
            return settledCount == groupsCount
        }
    }

    private func awaitSettled() throws(BenchFailure) { try awaitSettled(meanwhile: idle) }

    // MARK: Reports

    func status(
        of node: NodeConfiguration, meanwhile work: Work
    ) throws(BenchFailure) -> StatusReport {
        let response = try perform(
            try cluster.call(AdminRoutes.status(), to: node), meanwhile: work)
        return try BenchCluster.decode(response, of: "status", StatusReport.decode)
    }

    func storage(
        of node: NodeConfiguration, meanwhile work: Work
    ) throws(BenchFailure) -> StorageStatus {
        let response = try perform(
            try cluster.call(AdminRoutes.storage(), to: node), meanwhile: work)
        return try BenchCluster.decode(response, of: "storage", StorageStatus.decode)
    }

    /// The replicas that lead.
    func leaders(meanwhile work: Work) throws(BenchFailure) -> [GroupStatus] {
        var leaders: [GroupStatus] = []
        for node in nodes {
            leaders += try status(of: node, meanwhile: work).groups.filter { $0.role == .leader }
        }
        return leaders
    }

    func leaders() throws(BenchFailure) -> [GroupStatus] { try leaders(meanwhile: idle) }

    /// Waits until all flushes are written, and up to `limit` until no history files are left to
    /// merge (`mergeDebtBytes`). Returns the nodes' reports.
    func awaitMerges(limit: Duration) throws(BenchFailure) -> [StorageStatus] {
        let end = SystemClock.instant() + limit
        var reports: [StorageStatus] = []
        try wait(
            for: "the last flushes", timeout: limit + Self.timeout, interval: .milliseconds(200),
            meanwhile: idle
        ) { () throws(BenchFailure) in
            reports = []
            for node in nodes { reports.append(try storage(of: node, meanwhile: idle)) }
            return reports.flatMap(\.groups).allSatisfy {
                $0.unwrittenFlushes == 0 && ($0.mergeDebtBytes == 0 || SystemClock.instant() > end)
            }
        }
        return reports
    }
}

extension [StorageStatus] {
    /// A remark for a figure that was measured before all merges were done; else empty.
    var mergeDebtRemark: String {
        let bytes = map { $0.groups.reduce(0) { $0 + Int(clamping: $1.mergeDebtBytes) } }.max() ?? 0
        return bytes == 0 ? "" : "; \(Figure.mebibytes(bytes)) of a node's merges still due"
    }
}
