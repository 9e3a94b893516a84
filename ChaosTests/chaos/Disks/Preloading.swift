import Base
import FaultTesting
import Glibc
import SystemIO

/// Loads the library `ChaosPreload` into each node with `LD_PRELOAD`, and gives it the rules that
/// hold for a whole run. The library intercepts the node's calls for disks and clocks.
final class Preloading: RunPart {
    private static let fileName = "libChaosPreload.so"

    private unowned let run: PlanRun
    private let library: String
    private var disks: [NodeDisk] = []
    /// For each node, the rule that counts the processes that have loaded the library.
    private var starts: [NodeDisk.Slot] = []

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        do throws(ChaosFailure) {
            _ = try findLibrary()
            return []
        } catch {
            return [PlanFailure.Problem(line: nil, "\(error)")]
        }
    }

    /// Beside `chaos` in a build, or where a package has installed it.
    private static func findLibrary() throws(ChaosFailure) -> String {
        let own = try system { () throws(SystemCallFailure) in try Folder.ofThisProgram() }
        let paths = [own.path(of: fileName), own.parent.path(of: "lib/rookery/" + fileName)]
        guard let path = paths.first(where: { access($0, R_OK) == 0 }) else {
            throw .system("chaos needs its library at \(paths.joined(separator: " or "))")
        }
        guard !path.contains(" "), !path.contains(":") else {
            throw .system("LD_PRELOAD takes no path with a space or a colon: move \(path)")
        }
        return path
    }

    init(_ run: PlanRun) throws(ChaosFailure) {
        self.run = run
        library = try Self.findLibrary()
        let kinds = run.plan.randomKinds + run.plan.steps.map(\.kind)
        let losesPower = kinds.contains { [.powerOffOne, .powerOffAll, .lyingSync].contains($0) }
        try system { () throws(SystemCallFailure) in
            for node in run.files.nodes {
                let disk = try NodeDisk("\(node.id)", in: run.files.folder)
                disks.append(disk)
                starts.append(try disk.place(DiskRule(.count, .start)))
                if losesPower { _ = try disk.place(DiskRule(.journal)) }
            }
            guard run.plan.wrongClockMinutes != 0 else { return }
            _ = try disks[0].place(DiskRule(.shift, value: run.plan.wrongClockMinutes * 60))
        }
    }

    subscript(node: NodeID) -> NodeDisk { disks[run.files[node].index] }

    func prepare(_ launch: inout Machine.Launch) throws(ChaosFailure) {
        let disk = self[launch.node]
        // An operator's step may have removed the data, which a power cut must not bring back.
        try system { () throws(SystemCallFailure) in
            if try disk.names().isEmpty { try disk.forgetJournals() }
        }
        launch.variables += variables(for: disk)
    }

    /// The environment variables that make a process obey the rules of `disk`, and end when `chaos`
    /// dies.
    func variables(for disk: NodeDisk) -> [String] {
        [
            "LD_PRELOAD=\(library)", "ROOKERY_CHAOS_DATA=\(disk.data.path)",
            "ROOKERY_CHAOS_STORE=\(disk.store.path)",
        ]
    }

    func start() throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in
            for machine in run.machines where machine.isUp {
                let index = machine.files.index
                if try disks[index].count(of: starts[index]) == 0 {
                    run.log.doubts.append("\(machine.id) has not loaded \(library)")
                }
            }
            guard run.options.planted == "syncsDoNothing" else { return }
            for disk in disks { _ = try disk.place(DiskRule(.lie, .sync)) }
        }
    }
}

extension PlanRun {
    func disk(of node: NodeID) -> NodeDisk { part(Preloading.self)[node] }
}
