import SystemIO

/// What the command line says about a run of a plan.
struct RunOptions {
    var seed: UInt64
    /// The folder with the `chatnode` and `clusterctl` under test.
    var programs: Folder
    /// The folder with the programs with which the nodes begin, in a plan with `upgrade`.
    var earlierPrograms: Folder?
    var ports = FreePorts.usual
    /// The user's own cluster, on a copy of which the plans run.
    var clusterCopy: ClusterCopy?
    /// The name of a fault to plant, which the run must find.
    var planted: String?

    /// Environment variables for all programs of the run, as `NAME=value`.
    var variables: [String] { planted.map { ["ROOKERY_PLANT=\($0)"] } ?? [] }
}
