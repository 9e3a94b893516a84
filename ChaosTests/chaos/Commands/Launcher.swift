import Glibc

/// How `chaos` was started, for the commands that repeat a run.
enum Launcher {
    /// `scripts/chaos` with the flags that chose this build; nil if the script was not used.
    static var command: String? { getenv("ROOKERY_LAUNCHER").map { String(cString: $0) } }

    static func reproduction(of suite: String) -> String {
        "REPRODUCE  \(command ?? "scripts/chaos") \(suite)"
    }
}
