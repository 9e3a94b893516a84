/// Counters for the checks that run at each turn, frame or disk operation, where a lookup by name
/// would slow the run down. `Simulation.tally` adds them under the names of their checkers.
struct FrequentComparisons: Sendable {
    var frames: Int = 0
    var idleTurns: Int = 0
    var diskOperations: Int = 0
    /// Writes to the log on a disk whose bytes or files are limited.
    var logWritesToSmallDisks: Int = 0
    /// Answers to ZooKeeper clients that have set a watch.
    var answersToWatchers: Int = 0
    /// How often the node list and the assignments of groups were decoded.
    var tables: Int = 0
    /// Turns of nodes that have started after their removal.
    var turnsOfGoneNodes: Int = 0
    /// How often a replica of a group that came from a split was seen with entries.
    var successors: Int = 0
    var postsToSuccessors: Int = 0
}
