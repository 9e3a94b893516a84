import SystemIO

/// Runs `chaos kills`, `ring` and `rolling`, which are fixed runs without a plan.
public enum ChaosSuite {
    private static let violationsShown = 20

    /// Runs `chaos kills` and prints the report.
    ///
    /// - Parameter chatnode: the path of the node's executable.
    /// - Returns: whether no violation was found.
    public static func kills(_ plan: KillPlan, _ draft: ClusterDraft, chatnode: String) -> Bool {
        run(draft, plan.keepsFiles, plan.reproduction) { files throws(ChaosFailure) in
            var run = try KillRun(plan, files, chatnode: chatnode)
            let report = try run.run()
            return (report.load, report.text())
        }
    }

    /// Runs `chaos ring` and prints the report.
    ///
    /// - Parameter chatnode: the path of the node's executable.
    /// - Returns: whether no violation was found.
    public static func ring(_ plan: ChurnPlan, _ draft: ClusterDraft, chatnode: String) -> Bool {
        run(draft, plan.keepsFiles, plan.reproduction) { files throws(ChaosFailure) in
            var run = try ChurnRun(plan, files, chatnode: chatnode)
            let report = try run.run()
            return (report.load, report.text())
        }
    }

    /// Runs `chaos rolling` and prints the report.
    ///
    /// - Parameter chatnode: the path of the node's executable.
    /// - Returns: whether no violation was found.
    public static func rolling(
        _ plan: RollingPlan, _ draft: ClusterDraft, chatnode: String
    ) -> Bool {
        run(draft, plan.keepsFiles, plan.reproduction) { files throws(ChaosFailure) in
            var run = try RollingRun(plan, files, chatnode: chatnode)
            return try run.run()
        }
    }

    /// - Parameter body: the run. Its nodes end when it is released.
    private static func run(
        _ draft: ClusterDraft, _ keepsFiles: Bool, _ reproduction: String,
        _ body: (ClusterFiles) throws(ChaosFailure) -> (LoadReport, String)
    ) -> Bool {
        var isSuccess = false
        do throws(ChaosFailure) {
            let files = try ClusterFiles(draft)
            do throws(ChaosFailure) {
                let (report, text) = try body(files)
                for violation in report.violations.prefix(violationsShown) {
                    StandardError.write("chaos: \(violation)\n")
                }
                print(text, terminator: "")
                isSuccess = report.isSuccess
            } catch {
                StandardError.write("chaos: \(error)\n")
            }
            if isSuccess, !keepsFiles {
                remove(files.folder)
            } else {
                print("the nodes' logs and data are in \(files.folder.path)")
            }
        } catch {
            StandardError.write("chaos: \(error)\n")
            return false
        }
        if !isSuccess { print(reproduction) }
        return isSuccess
    }

    private static func remove(_ folder: Folder) {
        do throws(SystemCallFailure) {
            try folder.removeTree()
        } catch {
            StandardError.write("chaos: cannot remove \(folder.path): \(error)\n")
        }
    }
}
