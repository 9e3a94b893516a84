import Foundation
import SystemIO
import Testing

@Suite("The limits of control groups")
struct MemoryLimitTests {
    struct Layout: CustomTestStringConvertible {
        let testDescription: String
        let groups: String
        /// Below `/sys/fs/cgroup`.
        let files: [String: String]
        /// Nil for the machine's memory or processors.
        let limit: Int?

        init(_ name: String, _ groups: String, _ files: [String: String], limit: Int?) {
            (testDescription, self.groups, self.files, self.limit) = (name, groups, files, limit)
        }
    }

    private static let unlimited = "9223372036854771712"

    private static let layouts = [
        Layout(
            "version 2 takes the lowest of nested limits", "0::/a/b/c",
            ["a/memory.max": "4096", "a/b/memory.max": "8192", "a/b/c/memory.max": "max"],
            limit: 4096),
        Layout(
            "version 2 throttles below its limit", "0::/",
            ["memory.max": "8192", "memory.high": "4096"], limit: 4096),
        Layout("version 2 in a container", "0::/", ["memory.max": "4096"], limit: 4096),
        Layout("version 2 without a limit", "0::/a", ["a/memory.max": "max"], limit: nil),
        Layout(
            "version 1 beside version 2", "5:cpu:/b\n4:memory:/a:1\n0::/b",
            ["memory/a:1/memory.limit_in_bytes": "8192", "memory/b/memory.limit_in_bytes": "4096"],
            limit: 8192),
        Layout(
            "version 2 beside version 1", "5:cpu:/\n0::/a", ["unified/a/memory.max": "4096"],
            limit: 4096),
        Layout(
            "version 1 in a container whose pod has the limit", "4:blkio,memory:/pod/container",
            [
                "memory/memory.limit_in_bytes": unlimited,
                "memory/memory.stat": "rss 1\nhierarchical_memory_limit 4096\ntotal_rss 1",
            ], limit: 4096),
        Layout(
            "version 1 in a service inside a container", "4:memory:/docker/1f/chat.service",
            [
                "memory/memory.limit_in_bytes": "8192",
                "memory/chat.service/memory.limit_in_bytes": "4096",
            ], limit: 4096),
        Layout(
            "version 1 without a limit", "4:memory:/",
            [
                "memory/memory.limit_in_bytes": unlimited,
                "memory/memory.stat": "hierarchical_memory_limit 18446744073709551615",
            ], limit: nil),
        Layout("groups that are not mounted", "4:memory:/a\n0::/a", [:], limit: nil),
    ]

    @Test(arguments: layouts) func `the lowest limit counts`(layout: Layout) throws {
        let root = try Folder.temporary(prefix: "rookery-test")
        defer { #expect(throws: Never.self) { try root.removeTree() } }
        let machine = try ProcessUsage.memoryBytesMaximum(below: root)
        try write(layout, below: root)
        #expect(try ProcessUsage.memoryBytesMaximum(below: root) == layout.limit ?? machine)
    }

    @Test(arguments: [
        Layout("no quota", "0::/", ["cpu.max": "max 100000"], limit: nil),
        Layout("half a processor", "0::/", ["cpu.max": "50000 100000"], limit: 1),
        Layout(
            "a lower quota above", "0::/a/b",
            ["a/cpu.max": "250000 100000", "a/b/cpu.max": "800000 100000"], limit: 3),
        Layout("a quota above the affinity", "0::/", ["cpu.max": "2000 100"], limit: nil),
        Layout("no period", "0::/", ["cpu.max": "100 0"], limit: nil),
        Layout(
            "version 1", "3:cpu,cpuacct:/a",
            [
                "cpu/a/cpu.cfs_quota_us": "200000", "cpu/a/cpu.cfs_period_us": "100000",
                "cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000",
            ], limit: 2),
    ])
    func `affinity and quotas limit the processors`(layout: Layout) throws {
        let root = try Folder.temporary(prefix: "rookery-test")
        defer { #expect(throws: Never.self) { try root.removeTree() } }
        try write(layout, below: root)
        let status = "Cpus_allowed:\t00000003,000000ff\nCpus_allowed_list:\t0-7,32-33\n"
        try Data(status.utf8).write(to: URL(filePath: root.path(of: "proc/self/status")))
        #expect(try ProcessUsage.processorsMaximum(of: 64, below: root) == layout.limit ?? 10)
        #expect(try ProcessUsage.processorsMaximum(of: 1, below: root) == 1)
    }

    private func write(_ layout: Layout, below root: Folder) throws {
        let files = layout.files.map { ("sys/fs/cgroup/" + $0.key, $0.value) }
        for (path, text) in files + [("proc/self/cgroup", layout.groups)] {
            let file = URL(filePath: root.path(of: path))
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data((text + "\n").utf8).write(to: file)
        }
    }
}
