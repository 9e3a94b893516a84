import Base
import FaultTesting
import Glibc
import Settings

/// Writes the history of one seed, as `chaos` writes that of a run.
struct HistoryFolder {
    let path: String

    func write(_ plan: FaultPlan, _ options: Options) throws(OptionsFailure) {
        guard mkdir(path, 0o777) == 0 || errno == EEXIST else { throw Self.failure(at: path) }
        try create("plan.json5", Bytes(plan.text))
        let file = PlantedFault.plant(options.planted) {
            var simulation = Simulation(plan: plan, seed: options.seeds.lowerBound)
            let violations = simulation.run().violations
            var history = simulation.checkedHistory ?? simulation.workload.history
            history.isReadToEnd = simulation.checkedHistory != nil
            // Stores only the violations that the checkers could not find in the file again.
            var repeatable: [Violation] = []
            HistoryChecker.check(history, into: &repeatable)
            history.violations += violations.filter { !repeatable.contains($0) }
            return HistoryWriter.file(of: history, endedAt: simulation.cluster.now)
        }
        try create(History.fileName, file)
    }

    /// Refuses to replace a file, which may be the only record of another run.
    private func create(_ name: String, _ bytes: Bytes) throws(OptionsFailure) {
        let path = "\(path)/\(name)"
        guard let file = fopen(path, "wx") else { throw Self.failure(at: path) }
        let count = bytes.withUnsafeBytes { fwrite($0.baseAddress, 1, $0.count, file) }
        guard fclose(file) == 0, count == bytes.count else { throw Self.failure(at: path) }
    }

    private static func failure(at path: String) -> OptionsFailure {
        OptionsFailure(
            message: "--into: cannot create \(path): \(String(cString: strerror(errno)))")
    }
}
