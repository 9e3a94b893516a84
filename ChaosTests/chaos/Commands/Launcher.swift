import FaultTesting

/// How `chaos` was started, for the commands that repeat a run.
enum Launcher {
    static func reproduction(of suite: String) -> String {
        "REPRODUCE  \(FaultSuite.chaos.command) \(suite)"
    }
}
