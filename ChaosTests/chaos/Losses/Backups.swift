import Base
import FaultTesting
import SystemIO

/// The operator's backups. All go into one folder, so each continues the one before.
final class Backups: RunPart {
    static let nemeses = [
        Nemesis(
            .backup, .operators, on: .nobody, keys: [],
            "`clusterctl backup` into the run's folder `backup`, then `restore --check`")
    ]

    /// The time limit of `clusterctl backup`. It is long, because the command waits for a minute
    /// each time that a leader or a node is missing.
    private static let timeout = Duration.seconds(300)

    let folder: Folder
    /// When the last complete backup began; nil before the first.
    private(set) var lastBegan: WorldTime?
    private unowned let run: PlanRun
    /// The voters as each group's last leader reported them. They are kept here because a backup
    /// may begin during an election.
    private var voters: [ReplicaGroupID: [NodeID]] = [:]

    init(_ run: PlanRun) {
        self.run = run
        folder = Folder(run.files.folder.path(of: "backup"))
    }

    func advance() {
        guard run.plan.has(.backup) || run.plan.goesBack else { return }
        for group in run.groups {
            voters[group] = run.watch.voters(of: group) ?? voters[group]
        }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        // The command gives up at once if no node answers. Without a leader it would wait.
        guard !run.watch.reports.isEmpty else { return fault.refuse("no node answers") }
        let voters = run.groups.map { self.voters[$0] ?? [] }
        let numbers = voters.map { JSONValue.array($0.map { .integer(Int64($0.rawValue)) }) }
        let call = run.begin(.backup, key: "backup", .array(numbers))
        let result = try run.clusterctl(["backup", folder.path], within: Self.timeout)
        run.complete(call, with: result)
        if result.isSuccess { lastBegan = run.history.calls[call].invoked }
        fault.tookEffect = result.isSuccess
        fault.detail = result.isSuccess ? "complete" : result.summary
        guard lastBegan != nil else { return true }
        let check = run.begin(.command, key: LossCall.backupCheck)
        run.complete(
            check,
            with: try run.clusterctl(["restore", folder.path, "--check"], within: Self.timeout))
        return true
    }
}
