import Glibc
import Testing

/// How much a test computes. `scripts/test --quick` runs the tests without the optimiser, where
/// some would take minutes, so it sets `ROOKERY_QUICK_TESTS`. All other runs do the full work.
public enum Workload {
    fileprivate static let isQuick = getenv("ROOKERY_QUICK_TESTS") != nil

    /// All of `seeds`, or only the first one in a quick run.
    public static func seeds<Seed>(_ seeds: some Sequence<Seed>) -> [Seed] {
        isQuick ? Array(seeds.prefix(1)) : Array(seeds)
    }
}

extension Trait where Self == ConditionTrait {
    /// A quick run skips the test. This is for tests that compute for more than about a second
    /// without the optimiser, and have no seeds to leave out.
    public static var needsOptimizer: Self {
        // `scripts/test` counts the skipped tests by this comment.
        .disabled(if: Workload.isQuick, "too slow without the optimizer")
    }
}
