extension PlanLibrary {
    private static let firstPlans: [(name: String, summary: String)] = [
        ("leader_kills", "leaders are killed again and again"),
        ("power_cuts", "machines lose power, and with it the data that they have not synced"),
        ("paused_leader", "a leader freezes, and wakes up after others have replaced it"),
        ("torn_network", "random partitions, lost packets and broken connections"),
        ("partitions", "each shape of partition, one after the other"),
        ("full_disks", "disks fill up while nodes restart"),
        ("wrong_clocks", "clocks jump by an hour or by weeks"),
        ("zones", "six nodes lose whole hosts and zones"),
        ("overload", "users send far more than the cluster can take"),
        ("backups", "all disks are lost, and a backup is restored"),
        ("splits", "groups are split while nodes crash"),
        ("everything", "a random mix of faults"),
    ]

    /// What both suites print without arguments: plans to begin with, and which suite runs each.
    public func introduction() throws(PlanFailure) -> String {
        var rows: [ReportTable.Row] = []
        for (name, summary) in Self.firstPlans {
            let plan: FaultPlan = try plan(name)
            let suites: [FaultSuite] = FaultSuite.allCases.filter { $0.gaps(in: plan).isEmpty }
            rows.append(.init([name, suites.count == 1 ? suites[0].rawValue : "both", summary]))
        }
        let columns: [ReportTable.Column] = ["plan", "runs in", "what happens"].map {
            ReportTable.Column(name: $0)
        }
        let chaos: String = FaultSuite.chaos.command
        return """
            Two suites break a cluster on purpose while clients chat, and check its guarantees. Both
            take a plan: one of these names, or the path of a file of your own.

            \(ReportTable(columns: columns, rows: rows).text)
            Common faults for a plan of your own: killOne, killLeader, powerOffOne, pause, isolate,
            partition, slowLinks, diskStall, slowDisk, diskFull and wallJump (a wrong clock).

            On real processes, in about a minute:  \(chaos) power_cuts
            Simulated, and exactly repeatable:     \(FaultSuite.simulate.command) power_cuts
            On a copy of your own cluster:         \(chaos) --config FILE power_cuts
            All plans and faults:                  \(chaos) --list
            How to write a plan, and all options:  \(chaos) --help

            """
    }
}
