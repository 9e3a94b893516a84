import Glibc
import SystemIO

/// Finds the sample configurations and the running sample clusters, if the working directory is a
/// checkout of the repository.
enum Checkout {
    private struct RunningNode {
        let program: String
        /// The real path of its configuration.
        let file: String
        /// Whether `scripts/cluster` started the node, with the cluster's configuration file. False
        /// for a node that the script has added later, which has a generated file of its own.
        let isFromScript: Bool
    }

    static let defaultSample = "cluster-configs/three-nodes.json5"

    /// The file that `name` stands for, in the same order of search as in `scripts/cluster`.
    static func file(named name: String) -> String {
        let sample = "cluster-configs/\(name)"
        return [name, "\(sample).json5", sample, "\(name).json5"]
            .first { exists($0) && !exists($0 + "/") } ?? name
    }

    /// The reverse of `file(named:)`; nil if the path is not that of a sample.
    static func sampleName(of path: String) -> String? {
        guard let file = realPath(path), let last = file.split(separator: "/").last else {
            return nil
        }
        let name = String(last.dropLast(".json5".count))
        return realPath("cluster-configs/\(name).json5") == file ? name : nil
    }

    /// The shortest way to name the file to `--config` or `scripts/cluster`; nil for the default.
    static func operand(for path: String) -> String? {
        guard let sample = sampleName(of: path) else { return path }
        return sample == sampleName(of: defaultSample) ? nil : sample
    }

    /// If the default cluster is not running but others are, returns a hint that names them;
    /// otherwise nil.
    static func hint(for command: String) -> String? {
        guard let usual = realPath(defaultSample), let root = realPath(".") else { return nil }
        let nodes = runningNodes()
        guard !nodes.contains(where: { $0.file == usual }) else { return nil }
        let names = nodes.compactMap { node in
            sampleName(of: node.file)
                ?? (node.isFromScript && node.program.hasPrefix(root + "/.build") ? node.file : nil)
        }
        guard !names.isEmpty else { return nil }
        return "the default cluster three-nodes is not running"
            + Set(names).sorted().map { "\n\($0) is running: clusterctl --config \($0) \(command)" }
            .joined()
    }

    private static func runningNodes() -> [RunningNode] {
        do throws(SystemCallFailure) {
            return try Folder("/proc").names().filter { Int($0) != nil }
                .compactMap { node(in: Folder("/proc/\($0)")) }
        } catch {
            // Without /proc there is no hint, and only the command's own error is shown.
            return []
        }
    }

    private static func node(in process: Folder) -> RunningNode? {
        let words: [String]
        do throws(SystemCallFailure) {
            words = try ProcessUsage.text(of: "cmdline", in: process).split(separator: "\0").map(
                String.init)
        } catch {
            // The process has ended since it was listed.
            return nil
        }
        guard let program = words.first, program.split(separator: "/").last == "chatnode",
            let path = words.drop(while: { $0 != "--config" }).dropFirst().first,
            let file = realPath(path.hasPrefix("/") ? path : process.path(of: "cwd/\(path)"))
        else { return nil }
        // The script sends n1's standard error to n1.log. Beside that file it keeps n1.pid, and
        // n1.added if it has added the node later.
        let stem = (realPath(process.path(of: "fd/2")) ?? "").dropLast(".log".count)
        return RunningNode(
            program: program, file: file,
            isFromScript: exists("\(stem).pid") && !exists("\(stem).added"))
    }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    private static func realPath(_ path: String) -> String? {
        guard let resolved = realpath(path, nil) else { return nil }
        defer { free(resolved) }
        return String(cString: resolved)
    }
}
