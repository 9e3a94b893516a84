import FaultTesting

extension Simulation {
    /// All that the run has counted. Checkers that compare at each event keep their own counters,
    /// because a lookup by name would slow the run down.
    var tally: Tally {
        var tally: Tally = cluster.tally
        return tally
    }
}
