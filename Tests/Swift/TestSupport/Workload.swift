import Glibc
import Testing

/// How much a test computes. Without the optimiser some tests take minutes, so they do their full
/// work only with `ROOKERY_TESTS=full`, as in `scripts/test`. `scripts/test --quick` sets the
/// variable to `quick`, and a plain `swift test` does not set it.
public enum Workload {
    fileprivate static let requested: String? = getenv("ROOKERY_TESTS").map { String(cString: $0) }
    fileprivate static let isFull = requested == "full"

    /// All of `seeds` in a full run, and otherwise only the first one.
    public static func seeds<Seed>(_ seeds: some Sequence<Seed>) -> [Seed] {
        isFull ? Array(seeds) : Array(seeds.prefix(1))
    }
}

extension Trait where Self == ConditionTrait {
    /// Only a full run has the test. This is for tests that compute for more than about a second
    /// without the optimiser, and have no seeds to leave out.
    public static var needsOptimizer: Self {
        .enabled(if: Workload.isFull, "too slow without the optimizer; scripts/test runs it")
    }

    /// A plain `swift test` skips the test, because it runs all modules' tests in one process. This
    /// is for tests that have timeouts, or depend on the process's ports, threads or signals.
    public static var needsOwnProcess: Self {
        .enabled(
            if: Workload.requested != nil,
            "cannot share a process with other modules' tests; scripts/test runs it")
    }
}
