import AdminWire
import Backup
import Base
import ClusterNode
import FaultTesting
import HTTPWire

/// The machine on which the real code of `clusterctl backup` runs. Whenever that code waits, the
/// machine runs the simulation. It has `script` meanwhile, so the caller must take that back.
final class OperatorMachine<Script: Caller>: BackupEnvironment where Script.World == Simulation {
    var script: Script
    /// Called before each request, with its step if that is one of `steps`. The nodes get a capture
    /// one after the other, as after lost packets, so it is called before each of them.
    var meanwhile: (inout Script, BackupRequest.Step?) throws -> Void = { _, _ in }
    /// Whether the command's process has ended, so that it sends nothing more.
    var hasEnded = false

    private let steps: [BackupRequest.Step] = [.begin, .captureMessages, .captureAccounts, .keep]
    /// The id of the backup's current attempt.
    private var number: UInt64 = 0

    init(_ script: Script) { self.script = script }

    var cluster: String { script.cluster.plans[0].cluster }
    var nodes: [NodeID] { script.cluster.members.map(NodeID.init(index:)) }

    var now: Moment {
        Moment(
            monotonic: Instant(nanoseconds: script.world.now.nanoseconds), wall: script.world.wall)
    }

    /// Does what `clusterctl backup` does with its target.
    func backUp(to target: any BackupTarget, acceptsLoss: Bool = false) throws -> BackupManifest {
        try BackupTransfer.announce(in: self)
        var transfer = BackupTransfer(from: self, to: target)
        transfer.acceptsLoss = acceptsLoss
        let manifest: BackupManifest = try transfer.run()
        script.cluster.recordLine("the backup is complete after \(transfer.capturesCount) captures")
        for line in transfer.differences.warnings + manifest.losses {
            script.cluster.recordLine(line)
        }
        script.cluster.tally.count("BackupsOpen")
        // Groups that are captured within the hold must agree on which cross-partition commands
        // have been sent and applied.
        if manifest.membershipGroups.count > 1 { script.cluster.tally.count("BackupsFitTogether") }
        guard transfer.misfitsInHoldCount == 0 else {
            throw Violation("BackupsFitTogether", "commands between groups have passed the hold")
        }
        if let warning = try transfer.recordCompletion().warning {
            script.cluster.recordLine(warning)
        }
        return manifest
    }

    func ask(_ nodes: [NodeID], _ request: AdminRequest, wait: AnswerWait) throws -> [BackupAnswer]
    {
        let step = steps.first {
            AdminRoutes.backup(BackupRequest($0, of: number)).request == request
        }
        let timeout: Duration =
            switch wait {
            case .group: .seconds(12)
            case .node(let limit): limit ?? .seconds(5)
            }
        let isCapture: Bool = step == .captureMessages || step == .captureAccounts
        let batches: [[NodeID]] = isCapture ? script.random.shuffled(nodes).map { [$0] } : [nodes]
        var answers = SortedMap<NodeID, BackupAnswer>()
        for batch in batches {
            let found = try send(batch.map { (request, $0) }, as: step, within: timeout)
            for (node, answer) in zip(batch, found) { answers[node] = answer }
        }
        return Array(answers.values)
    }

    func ask(_ node: NodeID, each requests: [AdminRequest]) throws -> [BackupAnswer] {
        try send(requests.map { ($0, node) }, as: nil, within: .seconds(12))
    }

    func pause(_ duration: Duration) throws {
        let end: WorldTime = script.world.now.advanced(by: duration.nanoseconds)
        script.pass(nanoseconds: duration.nanoseconds)
        guard script.world.now < end else { return }
        throw Violation("WorkCompletes", "the run ends in a backup:" + script.world.unfinished)
    }

    func randomNumber() -> UInt64 {
        number = script.random.next()
        return number
    }

    private func send(
        _ requests: [(request: AdminRequest, node: NodeID)], as step: BackupRequest.Step?,
        within timeout: Duration
    ) throws -> [BackupAnswer] {
        guard !hasEnded else { throw VirtualFolder.Interruption() }
        try meanwhile(&script, step)
        let calls = requests.map { (Request(AdminCall<Bytes>(request: $0.request)), $0.node.index) }
        let responses: [HTTPResponse?] = script.world.attempt(calls, within: timeout.nanoseconds)
        return zip(requests, responses).map { call, response in
            let outcome: BackupAnswer.Outcome =
                response.map { .success(($0.status, $0.body)) } ?? .failure(.noAnswer("no answer"))
            return BackupAnswer(of: call.node, outcome)
        }
    }
}

extension Caller where World == Simulation {
    /// Lets `body` use the operator's machine. Returns the command's failure, unless that is a
    /// violation.
    mutating func operate<Value>(
        _ body: (OperatorMachine<Self>) throws -> Value
    ) throws(Violation) -> Result<Value, any Error> {
        let machine = OperatorMachine(self)
        let result = Result { try body(machine) }
        self = machine.script
        guard case .failure(let failure) = result else { return result }
        if let violation = failure as? Violation { throw violation }
        cluster.recordLine("the command fails: \(failure)")
        return result
    }

    /// Repeats `clusterctl backup` until it succeeds.
    mutating func backUp(
        into folder: VirtualFolder = VirtualFolder("backup"), attempts: Int = 1,
        meanwhile: @escaping (inout Self, BackupRequest.Step?) throws -> Void = { _, _ in }
    ) throws(Violation) -> SavedBackup {
        let result = try operate { machine in
            machine.meanwhile = meanwhile
            return try machine.backUp(to: try FolderTarget(folder, cluster: machine.cluster))
        }
        guard case .failure(let failure) = result else { return try SavedBackup(in: folder.disk) }
        guard attempts > 1 else { throw Violation("BackupsOpen", "\(failure)") }
        return try backUp(into: folder, attempts: attempts - 1, meanwhile: meanwhile)
    }
}

/// Runs a part of a command that must not fail.
func expecting<Value>(_ checker: String, _ body: () throws -> Value) throws(Violation) -> Value {
    do {
        return try body()
    } catch {
        throw error as? Violation ?? Violation(checker, "\(error)")
    }
}
