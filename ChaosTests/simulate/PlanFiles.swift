import Base
import Configuration
import FaultTesting
import Glibc

/// Reads plans and regressions from the source tree.
enum PlanFiles {
    /// Loads a plan by its name or by the path of its file.
    static func plan(_ name: String) throws(OptionsFailure) -> FaultPlan {
        let isPath = name.contains("/") || name.hasSuffix(".json") || name.hasSuffix(".json5")
        var path = isPath ? name : "\(root())ChaosTests/Plans/\(name).json"
        if !isPath, access(path + "5", R_OK) == 0 { path += "5" }
        guard access(path, F_OK) == 0 else {
            throw OptionsFailure(message: "no plan at \(path)")
        }
        do throws(PlanFailure) {
            let plan = try FaultPlan(name: name, at: path, file: path)
            let problems = Nemesis.problems(of: plan)
            guard problems.isEmpty else { throw PlanFailure(file: path, problems) }
            return plan
        } catch {
            throw OptionsFailure(message: "\(error)")
        }
    }

    /// A seed that has failed before.
    struct Regression {
        let file: String
        /// Nil for a replicated log.
        let plan: String?
        let seed: UInt64
    }

    /// All regressions, sorted by file name.
    static func regressions() throws(OptionsFailure) -> [Regression] {
        let folder = "\(root())ChaosTests/Regressions"
        var regressions: [Regression] = []
        for file in names(in: folder) where file.hasSuffix(".json") {
            let path = "\(folder)/\(file)"
            let bytes = try contents(of: path)
            let object: JSONObject?
            do throws(JSONFailure) {
                object = try JSONValue.parse(bytes).object
            } catch {
                throw OptionsFailure(message: "\(path): \(error)")
            }
            let plan = object?["plan"]?.string
            let isRaft = object?["raft"]?.bool == true
            guard let seed = object?["seed"]?.string, (plan == nil) == isRaft else {
                throw OptionsFailure(message: "\(path) needs a seed, and a plan or raft")
            }
            regressions.append(
                Regression(file: file, plan: plan, seed: try Options.number(seed, path)))
        }
        return regressions
    }

    /// Relative path from the working directory to the source tree; empty if both are the same.
    private static func root() -> String {
        var prefix = ""
        for _ in 0..<8 {
            if access("\(prefix)ChaosTests/Plans", R_OK) == 0 { return prefix }
            prefix += "../"
        }
        return ""
    }

    private static func contents(of path: String) throws(OptionsFailure) -> Bytes {
        do throws(FileAccess.Failure) {
            return Bytes(try FileAccess.read(path, bytesMaximum: FaultPlan.fileBytesMaximum))
        } catch {
            throw OptionsFailure(message: "\(path): \(error.message)")
        }
    }

    private static func names(in folder: String) -> [String] {
        guard let directory = opendir(folder) else { return [] }
        defer { closedir(directory) }
        var names: [String] = []
        while let entry = readdir(directory) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) { pointer in
                pointer.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            names.append(name)
        }
        return names.sorted()
    }
}
