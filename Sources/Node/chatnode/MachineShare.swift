import Glibc
public import SystemIO

/// One node's share of a machine that runs several.
///
/// The whole machine is divided, and the limits of the process then apply to that share. Dividing
/// those limits would divide twice where each node has a control group or processors of its own.
public struct MachineShare: Sendable {
    /// Including this node.
    let nodesCount: Int

    public init(nodesCount: Int) { self.nodesCount = max(1, nodesCount) }

    /// The processors by which the node sizes its pools of threads.
    var processorsCount: Int {
        processorsCount(of: sysconf(Int32(_SC_NPROCESSORS_ONLN)), allowed: Processors.count)
    }

    public func processorsCount(of machine: Int, allowed: Int) -> Int {
        max(1, min(allowed, machine / nodesCount))
    }

    /// The memory that the node has, and its share of what the machine has left. An equal share of
    /// all memory would raise a false alarm for a node with larger groups than its neighbours.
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
