import Base
import SystemIO

/// A program that a run has started, with its output in files. It runs in the background, and is
/// killed with its children when this object is released.
final class Command {
    struct Result {
        let status: ChildProcess.ExitStatus
        let output: Bytes
        let errors: String

        var isSuccess: Bool { status == .exited(code: 0) }

        /// The status and the end of all output, for a report.
        var summary: String {
            let lines = ((output.text ?? "") + errors).split(separator: "\n").suffix(4)
            return "\(status): \(lines.joined(separator: " ").suffix(600))"
        }
    }

    private var child: ChildProcess
    private let folder: Folder
    private let name: String
    private var finished: Result?

    /// - Parameter name: the base name of the two output files in `folder`. They are removed when
    ///   the program has ended.
    init(
        _ program: String, _ arguments: [String], variables: [String], name: String,
        in folder: Folder
    ) throws(ChaosFailure) {
        self.folder = folder
        self.name = name
        do throws(SystemCallFailure) {
            child = try ChildProcess.start(
                program, arguments, standardOutput: folder.path(of: name + ".out"),
                standardError: folder.path(of: name + ".err"), variables: variables,
                leadsGroup: true)
        } catch {
            throw ChaosFailure(error)
        }
    }

    /// Nil while the program runs.
    func result() throws(ChaosFailure) -> Result? {
        try system { () throws(SystemCallFailure) in
            guard finished == nil, let status = try child.exitStatus() else { return }
            finished = Result(
                status: status, output: try folder.read(name + ".out"),
                errors: try folder.read(name + ".err").text ?? "")
            for ending in [".out", ".err"] { _ = try folder.remove(name + ending) }
        }
        return finished
    }

    /// Runs the event loop until the program has ended. Kills it after `timeout`.
    func wait(within timeout: Duration, _ turns: Turns) throws(ChaosFailure) -> Result {
        while true {
            if let result = try result() { return result }
            let hasEnded = try turns.holds(within: timeout) { () throws(ChaosFailure) in
                try result() != nil
            }
            if !hasEnded { try system { () throws(SystemCallFailure) in try child.end() } }
        }
    }
}
