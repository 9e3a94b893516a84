import Glibc
public import SystemIO

/// One node's share of a machine that runs several.
///
/// The whole machine's processors and memory are divided among its nodes, and the share is then
/// capped by the limits of this process. Dividing the limits of the process would give too little
/// if each node already has its own cgroup or its own processors.
///
/// The node counts its host's other nodes in the configuration files, and not in the node list,
/// because it sizes its pools before it has read its data or reached a seed. `restoring` uses all
/// processors, since one node often starts alone.
public struct MachineShare: Sendable {
    /// The number of nodes on the machine, including this one.
    let nodesCount: Int

    public init(nodesCount: Int) { self.nodesCount = max(1, nodesCount) }

    /// The processors by which the node sizes its pools of threads.
    var processorsCount: Int {
        processorsCount(of: sysconf(Int32(_SC_NPROCESSORS_ONLN)), allowed: Processors.count)
    }

    public func processorsCount(of machine: Int, allowed: Int) -> Int {
        max(1, min(allowed, machine / nodesCount))
    }

    /// The memory that the node may use: what it has now, plus its share of what the machine has
    /// left. A node reports a symptom when it nears this limit. With an equal share of all memory,
    /// that would be a false alarm for a node with larger groups than its neighbours.
    ///
    /// - Parameter root: the folder that has `proc` and `sys`.
    public func memoryBytesMaximum(
        residentBytes: Int, below root: Folder = Folder("/")
    ) throws(SystemCallFailure) -> Int {
        let limit = try ProcessUsage.memoryBytesMaximum(below: root)
        guard nodesCount > 1 else { return limit }
        let words = try ProcessUsage.text(of: "proc/meminfo", in: root)
            .split(whereSeparator: \.isWhitespace).drop { $0 != "MemAvailable:" }
        guard let kibibytes = words.dropFirst().first.flatMap({ Int($0) }) else { return limit }
        return min(limit, residentBytes + (kibibytes << 10) / nodesCount)
    }
}
