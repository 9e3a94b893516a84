import Base
import Configuration
import FaultTesting
import Glibc
import Settings

/// Reads plans and regressions from the source tree.
enum PlanFiles {
    /// Loads a plan by its name or by the path of its file.
    static func plan(_ name: String) throws(OptionsFailure) -> FaultPlan {
        try withLibrary { library throws(PlanFailure) in
            let plan: FaultPlan = try library.plan(name)
            let problems: [PlanFailure.Problem] = plan.problemsInSimulator
            guard problems.isEmpty else {
                throw FaultSuite.simulate.refusal(of: plan, file: name, problems)
            }
            return plan
        }
    }

    /// The plans that come with Rookery and that the simulator can run.
    static func names() throws(OptionsFailure) -> [String] {
        try withLibrary { library throws(PlanFailure) in
            var names: [String] = []
            for name in try library.names() where try library.plan(name).problemsInSimulator.isEmpty
            {
                names.append(name)
            }
            return names
        }
    }

    static func withLibrary<Value>(_ body: (PlanLibrary) throws(PlanFailure) -> Value)
        throws(OptionsFailure) -> Value
    {
        do throws(PlanFailure) {
            return try body(try PlanLibrary(for: .simulate))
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
        /// The fault that brings the bug back, if there is one.
        let planted: PlantedFault?

        /// The options for one run of this seed.
        func run(with options: Options) throws(OptionsFailure) -> Options {
            var own = options
            own.subject = plan == nil ? .raft : .cluster
            if let plan { own.plan = plan }
            own.seeds = seed...seed
            // The first seed of each plan already checks that two runs are equal.
            own.isOnce = true
            // A worker that cannot read its plan reports no seed, which would count as a pass.
            _ = try PlanFiles.plan(own.plan)
            return own
        }
    }

    /// All regressions, sorted by file name.
    static func regressions() throws(OptionsFailure) -> [Regression] {
        let found: String? = try withLibrary { $0.pathInCheckout("ChaosTests/Regressions") }
        guard let folder = found else {
            throw OptionsFailure(message: "--regressions needs a checkout with ChaosTests")
        }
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
            let planted = object?["planted"]?.string.flatMap(PlantedFault.init(rawValue:))
            guard planted != nil || object?["planted"] == nil else {
                throw OptionsFailure(message: "\(path): \"planted\" names no fault; see --list")
            }
            let number = try Options.number(seed, path)
            regressions.append(Regression(file: file, plan: plan, seed: number, planted: planted))
        }
        return regressions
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
