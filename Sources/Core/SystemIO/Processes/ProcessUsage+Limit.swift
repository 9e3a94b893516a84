import Glibc

/// Reads how much memory and how many processors this process may use. In a container, Linux's
/// control groups (cgroups), of version 1 or 2, set these limits.
extension ProcessUsage {
    /// The machine's memory, or the lowest limit of this process's control groups.
    ///
    /// - Parameter root: the folder that has `proc` and `sys`.
    public static func memoryBytesMaximum(
        below root: Folder = Folder("/")
    ) throws(SystemCallFailure) -> Int {
        let groups = try controlGroups(of: "memory", below: root)
        var limits = try limitsOfVersion2(groups.version2)
        if let own = groups.version1.first { limits += try limitsOfVersion1(own) }
        // No limit is written as "max", or as a number that is larger than any machine's memory.
        let machine = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
        return limits.compactMap { Int($0) }.reduce(machine, min)
    }

    /// The lowest of the machine's processors, those that this process may run on, and the CPU
    /// quotas of its control groups, rounded up.
    ///
    /// - Parameter root: the folder that has `proc` and `sys`.
    public static func processorsMaximum(
        of machine: Int, below root: Folder = Folder("/")
    ) throws(SystemCallFailure) -> Int {
        let label = "Cpus_allowed:"
        let masks = try lines(of: "proc/self/status", in: root).filter { $0.hasPrefix(label) }
        var limits: [Int] = masks.map { mask in
            mask.dropFirst(label.count).compactMap(\.hexDigitValue).map(\.nonzeroBitCount).reduce(
                0, +)
        }
        let groups = try controlGroups(of: "cpu", below: root)
        var quotas: [[Substring]] = []
        for group in groups.version2 {
            quotas += try lines(of: "cpu.max", in: group).map { $0.split(separator: " ") }
        }
        for group in groups.version1 {
            quotas.append(
                try lines(of: "cpu.cfs_quota_us", in: group)
                    + lines(of: "cpu.cfs_period_us", in: group))
        }
        for quota in quotas {
            // The time that the group may use, and in which period. No limit is "max" or -1.
            let times = quota.compactMap { Int($0) }.filter { $0 > 0 }
            if times.count == 2 { limits.append((times[0] - 1) / times[1] + 1) }
        }
        return limits.filter { $0 > 0 }.reduce(machine, min)
    }

    /// Source: cgroups(7). A machine may use both versions, each for some controllers.
    private static func controlGroups(
        of controller: Substring, below root: Folder
    ) throws(SystemCallFailure) -> (version1: [Folder], version2: [Folder]) {
        let mounts = root.path(of: "sys/fs/cgroup")
        var groups: (version1: [Folder], version2: [Folder]) = ([], [])
        for line in try lines(of: "proc/self/cgroup", in: root) {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { continue }
            let path = fields[2].split(separator: "/")
            if fields[0] == "0" {
                for mount in [mounts, mounts + "/unified"] {
                    groups.version2 += visibleGroups(of: path, in: mount)
                }
            } else if fields[1].split(separator: ",").contains(controller) {
                groups.version1 += visibleGroups(of: path, in: "\(mounts)/\(controller)")
            }
        }
        return groups
    }

    private static func limitsOfVersion2(_ groups: [Folder]) throws(SystemCallFailure)
        -> [Substring]
    {
        var limits: [Substring] = []
        // Above `memory.high` the kernel throttles a process until it almost stands still.
        for file in ["memory.max", "memory.high"] {
            for group in groups { limits += try lines(of: file, in: group) }
        }
        return limits
    }

    /// `memory.stat` has the lowest limit of the parent groups, even if those are not mounted.
    private static func limitsOfVersion1(_ group: Folder) throws(SystemCallFailure) -> [Substring] {
        let label = "hierarchical_memory_limit "
        let inherited = try lines(of: "memory.stat", in: group).filter { $0.hasPrefix(label) }
        return try lines(of: "memory.limit_in_bytes", in: group)
            + inherited.map { $0.dropFirst(label.count) }
    }

    /// The process's group, then those above it up to `mount`. A container may have its own group
    /// mounted there while `path` still starts at the machine's root, so only the end of `path`
    /// exists as a directory.
    private static func visibleGroups(of path: [Substring], in mount: String) -> [Folder] {
        func folder(_ names: ArraySlice<Substring>) -> String {
            mount + "/" + names.joined(separator: "/")
        }
        let visible = path.indices.lazy.map { path[$0...] }.first { access(folder($0), F_OK) == 0 }
        let names = visible ?? []
        return (0...names.count).map { Folder(folder(names.dropLast($0))) }
    }

    /// The lines of a file, or none if this system does not have it.
    private static func lines(
        of name: String, in folder: Folder
    ) throws(SystemCallFailure) -> [Substring] {
        guard access(folder.path(of: name), R_OK) == 0 else { return [] }
        return try text(of: name, in: folder).split(separator: "\n")
    }
}
