import AdminWire
import Base
import clusterctl
import SystemIO
import Testing

/// Runs the Python program from the page of `Placement` and compares its results with
/// `clusterctl ring owner`. This shows that the page alone suffices to find a user's home node.
@Suite("The program on Placement's page")
struct PageProgramTests {
    @Test(
        "names the same owners as clusterctl ring owner, by the same epoch",
        .enabled(
            if: PythonProgram.canRun && LiveCluster.program != nil,
            "needs chatnode beside the tests (scripts/test), and kazoo (scripts/test packages)"
        ))
    func agrees() throws {
        let cluster = try LiveCluster(nodes: 3)
        try cluster.waitUntilReady()
        // The ring is created a moment after the nodes are ready.
        try cluster.wait { cluster.run("znode", "get", "/rookery/ring", "--json").status == .good }
        let program = try PythonProgram(in: cluster.folder)
        var owners: Set<NodeID> = []
        for user in [0, 1, 2, 3, 17, 4_096, 1 << 32, (1 << 53) - 1, .max] as [UInt64] {
            let (status, output, _) = cluster.run("ring", "owner", "\(user)", "--json")
            #expect(status == .good)
            let owner = try RingOwnerStatus.decode(Bytes(output))
            let printed = try program.follow(cluster.coordinationAddress, user: user)
            let epoch = owner.epoch.rawValue
            #expect(printed == "epoch \(epoch) user \(user) node \(owner.owner.rawValue)\n")
            owners.insert(owner.owner)
        }
        #expect(owners.count == 3)
    }
}
