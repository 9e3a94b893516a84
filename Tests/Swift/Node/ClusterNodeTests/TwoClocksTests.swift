import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Monitoring
import Placement
import Raft
import Settings
import TestSupport
import Testing

/// Three nodes, and a chat of Anna's. The clock of n2 is wrong.
private struct WrongClockScene {
    static let day: Int64 = 86_400_000

    var cluster: Cluster
    let anna: Person
    let chat: ChatID
    private var sentCount: UInt64 = 0

    init(ahead milliseconds: Int64) throws {
        cluster = try Cluster(3, shards: 1) { $0.history.purgeDelay = .seconds(6) }
        anna = try cluster.register("anna")
        chat = try cluster.createGroup(anna, [], at: 0)
        cluster.nodes[1].wallOffset = milliseconds
        cluster.pass(.seconds(2))
    }

    var rightTime: WallTime { WallTime(milliseconds: Cluster.wallStart + cluster.now / 1_000_000) }

    /// Waits until the others have forgotten the clock of n3.
    mutating func loseThirdNode() {
        cluster.kill(2)
        cluster.pass(.seconds(12))
    }

    mutating func restart(_ nodes: [Int]) throws {
        for node in nodes { cluster.kill(node) }
        for node in nodes { try cluster.start(node) }
        cluster.pass(.seconds(8))
    }

    /// Sends through both nodes, with and without an id. Returns how wrong the messages' times are.
    mutating func largestErrorOfMessages() throws -> Int64 {
        var errors: [Int64] = []
        for node in 0...1 {
            sentCount += 1
            for body in [cluster.draft(sentCount, "with an id"), Bytes(#"{"text":"without"}"#)] {
                let receipt: SendReceipt = try cluster.get(
                    .postMessage(chat), body, by: anna, at: node)
                errors.append(abs(receipt.time.milliseconds - rightTime.milliseconds))
            }
        }
        return errors.max() ?? 0
    }

    mutating func problems(_ code: ProblemCode) throws -> [String] {
        for node in cluster.nodes.indices {
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        return Diagnosis.problems(in: overview.survey).filter { $0.code == code.rawValue }
            .map(\.what)
    }
}

@Suite("Two nodes whose clocks disagree")
struct TwoClocksTests {
    private static let day = WrongClockScene.day

    @Test(arguments: [-200 * day, -600_000, 200 * day], [[], [0], [1], [0, 1]])
    func `they serve with the right time, whichever leads`(ahead: Int64, restarts: [Int]) throws {
        var scene = try WrongClockScene(ahead: ahead)
        scene.loseThirdNode()
        try scene.restart(restarts)
        let group = scene.cluster.group(of: scene.chat)
        for leader in [1, 0] {
            _ = try scene.cluster.change(group, .transfer, UInt16(leader + 1))
            try #require(scene.cluster.leader(of: group) == leader)
            #expect(try scene.largestErrorOfMessages() <= 1_100)
            #expect(scene.cluster.leader(of: group) == leader)
        }
    }

    /// No log shows that the clock is behind, because the last entry is older than that.
    @Test func `they notice a clock that is set back in a quiet cluster`() throws {
        var scene = try WrongClockScene(ahead: 0)
        scene.loseThirdNode()
        scene.cluster.pass(.seconds(70))
        scene.cluster.nodes[1].wallOffset = -90_000
        scene.cluster.pass(.seconds(3))
        #expect(try scene.largestErrorOfMessages() <= 1_100)
    }

    /// The last entry is too old to show that the clock is behind.
    @Test(.needsOptimizer, arguments: [0, 1])
    func `they agree on a clock after one has forgotten which was right`(node: Int) throws {
        var scene = try WrongClockScene(ahead: -90_000)
        scene.loseThirdNode()
        scene.cluster.pass(.seconds(70))
        try scene.restart([node])
        let told = try (0...1).map { node in
            let moment = scene.cluster.moment(node)
            return try #require(scene.cluster.nodes[node].instance?.clientTime(at: moment))
        }
        #expect(abs(told[0].milliseconds - told[1].milliseconds) < 100)
        for node in 0...1 {
            try scene.cluster.perform(
                "POST /v1/chats/\(scene.chat.digits)/messages", #"{"text":"hi"}"#, by: scene.anna,
                at: node)
        }
    }

    @Test(arguments: [-200 * day, 200 * day])
    func `they hide and destroy no message before its time`(ahead: Int64) throws {
        var scene = try WrongClockScene(ahead: ahead)
        try scene.cluster.expire(scene.chat, afterSeconds: 600, by: scene.anna)
        _ = try scene.cluster.post(1, "before", to: scene.chat, by: scene.anna, at: 0)
        scene.loseThirdNode()
        try scene.restart([0, 1])
        _ = try scene.cluster.post(2, "meanwhile", to: scene.chat, by: scene.anna, at: 1)
        for returns in [false, true] {
            if returns { try scene.restart([2]) }
            #expect(try scene.cluster.ask(AdminRoutes.purge(), at: 1).status == 200)
            scene.cluster.runMaintenance(seconds: 3)
            let texts = try scene.cluster.texts(of: scene.chat, by: scene.anna, at: 1)
            #expect(texts == ["before", "meanwhile"])
        }
    }

    @Test func `the problem names both, and first the one that they do not follow`() throws {
        var scene = try WrongClockScene(ahead: -600_000)
        #expect(try scene.problems(.clockOff) == ["n2: the clock is 600000 ms behind"])
        scene.loseThirdNode()
        let expected =
            "n2: the clock is 600000 ms behind that of n1, and no third clock is known: check both"
        #expect(try scene.problems(.clockOff) == [expected])
    }
}

@Suite("An operator at a node whose clock is wrong")
struct WrongClockOperatorTests {
    private static let day = WrongClockScene.day

    @Test func `gets a token that is dated by the cluster's time`() throws {
        var scene = try WrongClockScene(ahead: -200 * Self.day)
        let request = AdminRoutes.issueToken(TokenRequest(name: "anna", device: "a test"))
        let token = try IssuedToken.decode(try scene.cluster.ask(request, at: 1).body)
        #expect(token.expires > scene.rightTime)
    }

    @Test func `can set the clock right without making tokens expire`() throws {
        var scene = try WrongClockScene(ahead: -200 * Self.day)
        scene.cluster.nodes[1].wallOffset = 0
        // The request arrives before any peer's next frame.
        let sent = try scene.cluster.post(1, "hello", to: scene.chat, by: scene.anna, at: 1)
        #expect(abs(sent.time.milliseconds - scene.rightTime.milliseconds) <= 1_100)
    }

    @Test func `can apply an erasure`() throws {
        var scene = try WrongClockScene(ahead: -200 * Self.day)
        let sent = try scene.cluster.post(1, "erased", to: scene.chat, by: scene.anna, at: 0)
        let message = Erasure.deletedMessage(scene.chat, sent.seq, notAfter: sent.time)
        let order = AdminRoutes.applyErasure(ErasureOrder(message, isDryRun: false))
        let result = try ErasureResult.decode(try scene.cluster.ask(order, at: 1).body)
        #expect(result.outcome == .applied)
    }

    @Test func `is not told that a valid certificate has ended`() throws {
        var scene = try WrongClockScene(ahead: 200 * Self.day)
        let now = scene.rightTime
        var vitals = NodeVitals()
        vitals.certificates = [
            CertificateInUse(
                role: .node, subject: "", begin: now,
                end: WallTime(milliseconds: now.milliseconds + 90 * Self.day))
        ]
        scene.cluster.tell(1, .vitalsMeasured(vitals))
        #expect(try scene.problems(.certificateEnds) == [])
    }
}
