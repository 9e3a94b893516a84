import AdminWire
import Base
import ClusterNode
import Controller
import HTTPWire
import LogStorage
import Placement
import Testing

/// Begins with the data directory of a killed node of a release. Ben has archived a chat. After the
/// last snapshot, Anna has mentioned him in a message and replied to it, so the node must apply
/// these two commands by the rules of that release.
@Suite("The upgrade from formats 4 to 7")
struct ReleasedDirectoryTests {
    /// The answers that the release gave.
    struct Directory: CustomTestStringConvertible {
        let format: ClusterFormat
        let id: String
        let chat: Int
        let head: Int64
        let isArchived: Bool
        let threadsCount: Int

        var testDescription: String { "format \(format.digits)" }
    }

    static let directories = [
        Directory(
            format: .fourth, id: "0000000000000000-300c2a18b7d6169f", chat: 3, head: 12,
            isArchived: true, threadsCount: 0),
        // The chat was archived until a message, and the mention makes Ben follow the thread.
        Directory(
            format: .fifth, id: "0000000000000000-465a6a830b20a15f", chat: 1, head: 10,
            isArchived: false, threadsCount: 1),
        Directory(
            format: .sixth, id: "0000000000000000-35dfd14853883ce3", chat: 1, head: 10,
            isArchived: false, threadsCount: 1),
        Directory(
            format: .seventh, id: "0000000000000000-ebfac60381fc566f", chat: 1, head: 10,
            isArchived: false, threadsCount: 1),
    ]

    @Test(
        "the previous release opens the files until the upgrade is finished, and then refuses them",
        arguments: directories)
    func wayBack(directory: Directory) throws {
        let old = ClusterFormat.first...ClusterFormat.oldestServed
        var cluster = try open(directory)
        for formats in [old, ClusterFormat.supported] {
            try expectStoredChat(of: directory, in: &cluster)
            try cluster.install(formats, at: 0)
            cluster.waitForFormat(.oldestServed)
        }
        try finish(&cluster)
        try cluster.install(ClusterFormat.supported, at: 0)
        cluster.waitForFormat(.newest)
        try expectStoredChat(of: directory, in: &cluster)
        do throws(NodeStartFailure) {
            try cluster.install(old, at: 0)
            Issue.record("started")
        } catch {
            #expect("\(error)".contains(", this program reads \(old.text): a newer program"))
        }
    }

    @Test("the cluster's id never leaves the tree", arguments: directories)
    func keepsID(directory: Directory) throws {
        var cluster = try open(directory)
        try finish(&cluster)
        let id = try cluster.clusterID(at: 0)
        #expect(id == ClusterID(directory.id))
        #expect(!cluster.nodes[0].observations.contains(.controllerChanges(.clusterID(id))))
    }

    /// Data of an older format first upgrades by itself.
    private func open(_ directory: Directory) throws -> Cluster {
        var plans = Cluster.plans(1, shards: 1)
        plans[0].cluster = "formats"
        let files = try FormatCorpus.files(in: "node", of: directory.format)
        var cluster = try Cluster(plans: plans, files: files)
        cluster.waitForFormat(.oldestServed)
        return cluster
    }

    private func finish(_ cluster: inout Cluster) throws {
        cluster.pass(.seconds(1))
        let response = try cluster.ask(AdminRoutes.finishUpgrade(UpgradeOrder()), at: 0)
        #expect(try UpgradeStatus.decode(response.body).nodes.map(\.version) == [Release.version])
        cluster.pass(.seconds(2))
        let node = try #require(cluster.nodes[0].instance)
        let newest = MachineRules.newestVersion(in: .newest)
        #expect(node.groups.map { node.rules(of: $0)?.version } == [newest, newest, newest])
    }

    private func expectStoredChat(of directory: Directory, in cluster: inout Cluster) throws {
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let request = AdminRoutes.issueToken(TokenRequest(name: "ben", device: "a test"))
        let issued = try IssuedToken.decode(try cluster.ask(request, at: 0).body)
        let ben = Person(user: issued.user, token: Bytes(issued.token), home: 0)
        let row = try cluster.perform("GET /v1/chats/\(directory.chat)", by: ben)
        let counts = [row["head"], row["read"], row["unread"], row["mentions"]]
        #expect(counts.map { $0?.integer } == [directory.head, 1, 9, 1])
        #expect((row["archived"] == true) == directory.isArchived)
        #expect(row["last"]?["text"]?.string == "a reply")
        let threads = try cluster.perform("GET /v1/threads", by: ben)["threads"]
        #expect(threads?.array?.count == directory.threadsCount)
    }
}
