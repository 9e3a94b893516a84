import Placement
import AdminWire
import Base
import FaultTesting
import SystemIO

/// One run of a plan on real processes. It holds the state that all `RunPart`s share.
/// `PlanRun+Phases` has the course of a run.
///
/// A class, because all `RunPart`s refer to it. Its processes end when it is released.
final class PlanRun: TurnTaker {
    /// The plan, including the settings and steps that the run has drawn or derived from other
    /// keys.
    let plan: FaultPlan
    let options: RunOptions
    let chance: Chance
    let turns: Turns
    var files: ClusterFiles
    /// The nodes that configuration files name from now on.
    var members: [NodeID]
    /// The folder with the operator's `clusterctl`.
    var operatorsPrograms: Folder
    /// The fault log without its faults, which `record` adds from the schedule.
    var log = FaultLog()
    private(set) var machines: [Machine] = []
    private(set) var parts: [any RunPart] = []
    private(set) lazy var watch = ClusterWatch(self)
    private(set) lazy var schedule = FaultSchedule(self)
    private(set) lazy var clients = WorkloadClients(self, nemeses: schedule.kinds)
    /// True from the first operation of the workload until the cluster has healed. Other clients
    /// begin new operations only meanwhile.
    var hasLoad = false
    private let began = SystemClock.instant()
    private var nextSupervision = WorldTime.start
    private var commandsCount = 0

    init(_ plan: FaultPlan, _ options: RunOptions, in folder: Folder) throws(ChaosFailure) {
        self.plan = plan
        self.options = options
        chance = Chance(seed: options.seed)
        turns = try Turns()
        files = try ClusterFiles(plan.draft(options, chance), in: folder)
        members = files.nodes.dropLast(plan.lateNodes).map(\.id)
        operatorsPrograms =
            plan.has(.upgrade) ? options.earlierPrograms ?? options.programs : options.programs
        log.seed = options.seed
        machines = files.nodes.map { Machine($0, programs: operatorsPrograms, self) }
        for machine in machines { machine.isWanted = members.contains(machine.id) }
        for part in RunParts.all { parts.append(try part.init(self)) }
        turns.taker = self
    }

    /// The time since the run began. Histories and faults have this clock.
    var now: WorldTime { WorldTime(nanoseconds: (SystemClock.instant() - began).nanoseconds) }

    func instant(_ time: WorldTime) -> Instant { began + .nanoseconds(time.nanoseconds) }

    /// The groups that serve now.
    var groups: [ReplicaGroupID] { [GroupNumbers.coordination] + files.groups }

    subscript(node: NodeID) -> Machine { machines[files[node].index] }

    /// The run's `RunPart` of this type.
    func part<Part: RunPart>(_ type: Part.Type) -> Part {
        guard let part = parts.lazy.compactMap({ $0 as? Part }).first else {
            unreachable("\(type) is not among the parts")
        }
        return part
    }

    var history: History {
        get { clients.workload.history }
        _modify { yield &clients.workload.history }
    }

    /// What the run has seen so far.
    var record: RunRecord {
        var log = log
        log.faults = schedule.faults.map(\.record)
        return RunRecord(plan: plan, history: history, log: log)
    }

    /// Records a violation that only the running cluster shows, if there is one.
    func report(_ violation: Violation?) {
        if let violation { history.violations.append(violation) }
    }

    /// Tells the user what happens.
    func say(_ text: String) {
        let tenths = now.nanoseconds / (Nanoseconds.second / 10)
        let time = "\(tenths / 10).\(tenths % 10)"
        StandardError.write(
            String(repeating: " ", count: max(0, 6 - time.count)) + "\(time)  \(text)\n")
    }

    // MARK: The event loop

    var nextDeadline: Instant {
        let own = instant(min(nextSupervision, clients.nextWake ?? nextSupervision))
        return parts.reduce(own) { min($0, $1.nextDeadline ?? $0) }
    }

    func advance() throws(ChaosFailure) {
        clients.advance()
        for violation in clients.workload.violations { report(violation) }
        clients.workload.violations = []
        let isDue = now >= nextSupervision
        if isDue {
            nextSupervision = now.advanced(by: 20 * Nanoseconds.millisecond)
            try schedule.advance()
            for machine in machines { try machine.supervise() }
            watch.advance()
        }
        let instant = SystemClock.instant()
        for part in parts where isDue || part.nextDeadline.map({ $0 <= instant }) == true {
            try part.advance()
        }
    }

    // MARK: Files, requests and programs

    /// Writes the configuration of a node, or that of `clusterctl`, and returns its path.
    func writeConfiguration(for reader: NodeID?, otherState: String? = nil) throws(ChaosFailure)
        -> String
    {
        var configuration = ClusterFiles.Configuration(reader: reader, members: members)
        configuration.otherState = otherState
        for part in parts { part.configure(&configuration) }
        configuration.settings = FaultPlan.text(
            of: plan.settings + configuration.ownSettings, indent: "  ",
            accounts: ClusterDraft.accounts)
        return try files.write(configuration)
    }

    func request<Answer>(_ call: AdminCall<Answer>, to node: NodeID) -> NodeRequest {
        NodeRequest(call, to: files[node].admins, token: files.adminToken)
    }

    /// Starts a program and does not wait for it.
    func start(_ program: String, _ arguments: [String], variables: [String] = [])
        throws(ChaosFailure) -> Command
    {
        commandsCount += 1
        return try Command(
            program, arguments, variables: variables + options.variables,
            name: "command-\(commandsCount)", in: files.folder)
    }

    /// Starts the operator's `clusterctl` for this cluster and does not wait for it.
    func startClusterctl(_ arguments: [String]) throws(ChaosFailure) -> Command {
        try start(
            operatorsPrograms.path(of: "clusterctl"), arguments + ["--config", files.configuration])
    }

    /// Runs the event loop until `clusterctl` has ended.
    func clusterctl(_ arguments: [String], within timeout: Duration = .seconds(60))
        throws(ChaosFailure) -> Command.Result
    {
        try startClusterctl(arguments).wait(within: timeout, turns)
    }
}
