import Base
import Configuration
import FaultTesting
import Settings
import SystemIO

/// Supports `--plant NAME`, which breaks a rule on purpose to test the checkers. It refuses a fault
/// that the programs would ignore, and records the name in the run's log.
final class PlantedFaults: RunPart {
    /// The preloaded library has this fault, so it works with any build.
    private static let ofLibrary = "syncsDoNothing"

    private unowned let run: PlanRun

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        guard let name = options.planted, name != ofLibrary else { return [] }
        var text = "--plant: there is no fault \"\(name)\"; simulate --list names them"
        if PlantedFault(rawValue: name) != nil {
            do throws(ChaosFailure) {
                guard let program = try unable(in: options.programs) else { return [] }
                text =
                    "--plant: \(program) cannot plant faults; make programs that can with"
                    + " scripts/build --planted-faults, and name their folder with --programs"
            } catch {
                text = "--plant: \(error)"
            }
        }
        return [PlanFailure.Problem(line: nil, text)]
    }

    /// The first program whose version does not say that it can plant faults.
    private static func unable(in programs: Folder) throws(ChaosFailure) -> String? {
        let paths = ["chatnode", "clusterctl"].map(programs.path(of:))
        for path in paths {
            let line = try Command.output(of: path, ["--version"]).output.text ?? ""
            if !line.hasSuffix(PlantedFault.versionMark + "\n") { return path }
        }
        return nil
    }

    init(_ run: PlanRun) { self.run = run }

    func start() {
        guard let name = run.options.planted else { return }
        let text = "the fault \(name) was planted on purpose"
        run.log.versions.append(text)
        run.say(text)
    }
}
