import Base
import Configuration
import Foundation
import SystemIO
import Testing
import chatnode

@Suite("Several nodes on one machine")
final class MachineShareTests {
    private let folder = Folder(NSTemporaryDirectory() + "share-\(SystemRandom.seed())")
    private var common: String { folder.path(of: "cluster.json5") }

    init() throws { try folder.create() }

    deinit {
        #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder.path) }
    }

    private func write(_ name: String, _ hosts: [Int: String], cluster: String = "tea") throws {
        let nodes = hosts.map { id, host in
            "{ id: \(id), host: '\(host)', peerPort: 1\(id), clientPort: 2\(id), adminPort: 3\(id) },"
        }
        let text = "{ cluster: '\(cluster)', stateDirectory: '.', nodes: [\(nodes.joined())] }"
        try folder.replace(name + ".json5", by: Bytes(text))
    }

    private func file(of node: UInt16) throws -> NodeFile {
        try NodeFile(of: NodeID(node), startingAt: common)
    }

    @Test("a node uses its own file only if the common one does not name it")
    func files() throws {
        try write("cluster", [1: "a"])
        for id in [1, 2] { try write("n\(id)", [id: "a"]) }
        try write("n3", [3: "a"], cluster: "coffee")
        #expect(try file(of: 1).path == common)
        #expect(try file(of: 2).path.hasSuffix("/n2.json5"))
        #expect(throws: ConfigurationFailure.self) { try self.file(of: 3) }
        #expect(try file(of: 4).path == common)
    }

    @Test("each node of the host counts once, whichever file names it", arguments: [1, 4])
    func neighbours(node: UInt16) throws {
        try write("cluster", [1: "a", 2: "b", 3: "a"])
        for (id, host) in [3: "a", 4: "a", 5: "b"] { try write("n\(id)", [id: host]) }
        try write("n6", [6: "a"], cluster: "coffee")
        try folder.replace("n7.json5", by: Bytes("{"))
        #expect(try file(of: node).nodesCount(on: "a", startingAt: common) == 3)
    }

    @Test(
        "the nodes divide the machine's processors, but not the limit of each",
        arguments: [(1, 16, 16), (4, 16, 4), (4, 4, 4), (4, 2, 2), (3, 16, 5), (20, 16, 1)])
    func processors(nodes: Int, allowed: Int, share: Int) {
        #expect(MachineShare(nodesCount: nodes).processorsCount(of: 16, allowed: allowed) == share)
    }

    @Test("the nodes divide the memory that is left")
    func memory() throws {
        let system = Folder(folder.path(of: "proc"))
        try system.create()
        try system.replace("meminfo", by: Bytes("MemFree: 1 kB\nMemAvailable:    4096 kB\n"))
        func limit(nodes: Int) throws -> Int {
            try MachineShare(nodesCount: nodes).memoryBytesMaximum(
                residentBytes: 8 << 20, below: folder)
        }
        #expect(try limit(nodes: 4) == 9 << 20)
        #expect(try limit(nodes: 1) == ProcessUsage.memoryBytesMaximum(below: folder))
    }
}
