import Base
import FaultTesting
import Glibc
import SystemIO

/// One node of a plan's cluster. Like a service manager, it starts the node's process whenever
/// none runs, unless a fault holds it down.
///
/// A class, because it owns a process.
final class Machine {
    /// How the next process starts.
    struct Launch {
        let node: NodeID
        var standardError: String
        /// As `NAME=value`.
        var variables: [String] = []
        /// Further options of `chatnode`.
        var options: [String] = []
    }

    let files: ClusterFiles.Node
    /// The folder with the node's `chatnode`.
    var programs: Folder
    /// Whether the node should run at all. False before it joins, and after it has left.
    var isWanted = true
    private(set) var startedAt = WorldTime.start
    private unowned let run: PlanRun
    private var child: ChildProcess?
    private var request = FaultLog.ProcessEnd.Request.none
    private var holders: [Fault] = []
    private var pausers: [Fault] = []
    private var startsAfter = WorldTime.start

    init(_ files: ClusterFiles.Node, programs: Folder, _ run: PlanRun) {
        self.files = files
        self.programs = programs
        self.run = run
    }

    var id: NodeID { files.id }
    var processID: Int32? { child?.id }
    /// Whether the node has a process, which may be paused or stopping.
    var isUp: Bool { processID != nil }
    var isPaused: Bool { !pausers.isEmpty }
    var isStopping: Bool { request == .stop }

    // MARK: Faults

    /// No process starts until the fault ends, or until `release`.
    func hold(for fault: Fault) { holders.append(fault) }

    /// Sends SIGKILL, waits for the end of the process, and holds the node down.
    func kill(for fault: Fault) throws(ChaosFailure) {
        hold(for: fault)
        try reap()
        guard isUp else { return }
        try system { () throws(SystemCallFailure) in try child?.end() }
        // A process that was already exiting, as after SIGTERM, did not end because of this signal.
        let status = try system { () throws(SystemCallFailure) in try child?.exitStatus() }
        if status == .killed(signal: SIGKILL) { request = .kill }
        try reap()
    }

    /// Sends SIGTERM and holds the node down. `isUp` tells when the process has ended.
    func stop(for fault: Fault) throws(ChaosFailure) {
        hold(for: fault)
        guard isUp else { return }
        request = .stop
        try send(SIGTERM)
    }

    /// Sends SIGSTOP. The process goes on when the fault ends.
    func pause(for fault: Fault) throws(ChaosFailure) {
        pausers.append(fault)
        try send(SIGSTOP)
    }

    func send(_ signal: Int32) throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in try child?.send(signal) }
    }

    /// Undoes `hold` and `pause`.
    func release(from fault: Fault) throws(ChaosFailure) {
        let wasPaused = isPaused
        holders.removeAll { $0 === fault }
        pausers.removeAll { $0 === fault }
        if wasPaused, !isPaused { try send(SIGCONT) }
    }

    // MARK: The process

    /// Notices the end of the process, and starts the next one.
    func supervise() throws(ChaosFailure) {
        try reap()
        guard !isUp, isWanted, holders.isEmpty, run.now >= startsAfter else { return }
        var launch = Launch(node: id, standardError: files.observations)
        for part in run.parts { try part.prepare(&launch) }
        let arguments = ["--config", try run.writeConfiguration(for: id), "--node", id.digits]
        do throws(SystemCallFailure) {
            child = try ChildProcess.start(
                programs.path(of: "chatnode"), arguments + launch.options,
                standardError: launch.standardError,
                variables: launch.variables + run.options.variables, leadsGroup: true)
        } catch {
            throw ChaosFailure(error)
        }
        startedAt = run.now
    }

    private func reap() throws(ChaosFailure) {
        let status = try system { () throws(SystemCallFailure) in try child?.exitStatus() }
        guard let status else { return }
        let end =
            switch status {
            case .exited(let code):
                FaultLog.ProcessEnd(id, at: run.now, request, exitCode: code, signal: nil)
            case .killed(let signal):
                FaultLog.ProcessEnd(id, at: run.now, request, exitCode: nil, signal: signal)
            }
        if request == .none {
            run.say("\(id) ended by itself: \(status)")
            startsAfter = run.now.advanced(by: Nanoseconds.second)
        }
        (request, pausers) = (.none, [])
        child = nil
        run.log.ends.append(end)
        for part in run.parts { try part.processEnded(end) }
    }
}
