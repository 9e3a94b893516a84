import Base
import SystemIO

/// A node's process in `chaos kills`, `ring` or `rolling`, which start and end it by explicit
/// calls. Runs of plans use `Machine` instead.
///
/// A class, because it owns a process.
///
/// A suite fails at once if a process ends unasked. A plan's `Machine` restarts its node, asks the
/// run's parts how to launch it, and leaves the verdict to a checker. The two share only
/// `ChildProcess`, so one class would need two modes.
final class NodeProcess {
    let files: ClusterFiles.Node
    private let program: String
    private let configuration: String
    private var child: ChildProcess?
    private var isStopping = false

    init(_ files: ClusterFiles.Node, program: String, configuration: String) {
        self.files = files
        self.program = program
        self.configuration = configuration
    }

    var id: NodeID { files.id }

    func start() throws(ChaosFailure) {
        do throws(SystemCallFailure) {
            child = try ChildProcess.start(
                program, ["--config", configuration, "--node", id.digits],
                standardError: files.observations)
        } catch {
            throw ChaosFailure(error)
        }
        isStopping = false
    }

    /// Sends SIGKILL and waits for the end of the process.
    func kill() throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in try child?.end() }
        child = nil
    }

    /// Sends SIGTERM. `hasStopped` tells when the process has ended.
    func stop() throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in try child?.terminate() }
        isStopping = true
    }

    /// Whether the process has ended after `stop()`.
    ///
    /// - Throws: if its exit status is not 0.
    func hasStopped() throws(ChaosFailure) -> Bool {
        let status = try system { () throws(SystemCallFailure) in try child?.exitStatus() }
        guard let status else { return child == nil }
        guard status == .exited(code: 0) else {
            throw .nodeEnded(id, how: "\(status) after SIGTERM")
        }
        child = nil
        return true
    }

    /// - Throws: if the process has ended without `kill()` or `stop()`.
    func expectAlive() throws(ChaosFailure) {
        guard !isStopping else { return }
        do throws(SystemCallFailure) {
            guard let status = try child?.exitStatus() else { return }
            throw SystemCallFailure("\(status)", code: 0)
        } catch {
            throw ChaosFailure.nodeEnded(id, how: error.call)
        }
    }
}
