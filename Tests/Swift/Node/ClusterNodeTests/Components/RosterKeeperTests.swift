import Base
import ClusterNode
import NodeRoster
import Peering
import Placement
import Settings
import Testing

private let oneID = ClusterID(origin: 0, nonce: 7)
private let otherID = ClusterID(origin: 0, nonce: 8)

/// Node 1, whose file names only itself, and its calls.
private struct Caller {
    var keeper: RosterKeeper
    var now = Instant(nanoseconds: 0)
    var standing = RosterKeeper.Standing(isRegistered: false)
    /// All but the calls and the observations.
    var directives: [RosterKeeper.Directive] = []

    /// - Parameter isMember: whether it has saved a list of three nodes.
    init(seeds: [String] = [], id: ClusterID = .unknown, isMember: Bool = false) {
        var plan = Cluster.plans(1, shards: 1)[0]
        plan.seeds = seeds
        keeper = RosterKeeper(
            plan, incarnation: Incarnation(1), saved: Roster(), clusterID: id, at: now)
        guard isMember else { return }
        keeper = RosterKeeper(
            plan, incarnation: Incarnation(1), saved: roster([1, 2, 3]), clusterID: id, at: now)
        _ = keeper.takeDirectives()
    }

    func roster(_ nodes: [UInt16]) -> Roster {
        var roster = Roster()
        for node in nodes { roster[NodeID(node)] = NodeRecord(keeper.registration) }
        return roster
    }

    /// Lets a second pass for each call. Returns whom the node has called.
    @discardableResult mutating func call(
        times: Int = 1, _ result: (RosterKeeper.Target) -> PeerCallResult = { _ in .failed }
    ) -> [RosterKeeper.Target] {
        var targets: [RosterKeeper.Target] = []
        for _ in 0..<times {
            now = now + .seconds(1)
            keeper.callIfNeeded(standing, at: now)
            for case .call(let target) in keeper.takeDirectives() {
                targets.append(target)
                keeper.callEnded(result(target), at: now)
            }
            takeDirectives()
        }
        return targets
    }

    mutating func takeDirectives() {
        directives += keeper.takeDirectives().filter {
            if case .observe = $0 { false } else { true }
        }
    }

    /// Node 2 calls from its address `b:1`.
    mutating func isCalled(as addressee: UInt16?, by id: ClusterID, hasTree: Bool = false) {
        var registration = keeper.registration
        registration.peerAddress = "b:1"
        var facts = AdmissionFacts(
            known: Roster(), format: .first, files: FileHashes(hooks: 1, appKeys: 2, tokens: 3))
        facts.hasTree = hasTree
        let caller = PeerCaller(NodeID(2), of: id, calling: addressee.map { NodeID($0) })
        _ = keeper.decide(on: registration, of: caller, facts, at: now)
        takeDirectives()
    }
}

@Suite("Whom a node calls, and what it believes")
struct RosterKeeperTests {
    private static let misfit = PeerCallResult.answered(
        Admission.otherClusterID.encoded(), by: otherID)
    private static let welcome = PeerCallResult.answered(
        Admission.later(Roster()).encoded(), by: oneID)
    private let second = RosterKeeper.Target.node(NodeID(2))
    private let third = RosterKeeper.Target.node(NodeID(3))

    @Test("a joining node calls each address of each seed, and skips its own")
    func addresses() {
        var node = Caller(seeds: ["a:1", "b:1"])
        node.keeper.resolved(seed: "a:1", addressesCount: 3)
        node.call(times: 4) { $0 == .seed("a:1", 0) ? .reachedItself : .failed }
        let called = node.call(times: 6)
        #expect(Set(called) == [.seed("a:1", 1), .seed("a:1", 2), .seed("b:1", 0)])
    }

    @Test("a name that has only the node's own address is still dialled, and so looked up again")
    func onlyItself() {
        var node = Caller(seeds: ["a:1"])
        let called = node.call(times: 3) { _ in .reachedItself }
        #expect(called.count == 3 && node.directives == [])
    }

    @Test(
        "a joining node ends only if all addresses of a name refuse it",
        arguments: [
            ([.otherSecret, .otherSecret], .otherSecret(seed: "a:1")),
            ([.reachedItself, .otherCluster], .otherCluster(seed: "a:1")),
            ([.hungUp, .reachedItself], .seedsHangUp), ([.otherSecret, .failed], nil),
            ([.otherCluster, welcome], nil), ([.hungUp, .failed], nil),
        ] as [([PeerCallResult], NodeRefusal?)])
    func refusals(results: [PeerCallResult], refusal: NodeRefusal?) {
        var node = Caller(seeds: ["a:1"])
        node.keeper.resolved(seed: "a:1", addressesCount: 2)
        node.call(times: 30) { results[$0 == .seed("a:1", 0) ? 0 : 1] }
        #expect(node.directives == (refusal.map { [.refuse($0)] } ?? []))
    }

    @Test("one refusal of the secret does not end a joining node")
    func damagedHandshake() {
        var node = Caller(seeds: ["a:1"])
        var results: [PeerCallResult] = [.otherSecret]
        node.call(times: 5) { _ in results.popLast() ?? .failed }
        #expect(results.isEmpty && node.directives == [])
    }

    @Test(
        "a member ends only if all seeds but itself prove another id",
        arguments: [
            (misfit, true), (.reachedItself, true), (.failed, false), (.otherSecret, false),
            (welcome, false),
        ]
            as [(PeerCallResult, Bool)])
    func otherCluster(secondSeed: PeerCallResult, ends: Bool) {
        var node = Caller(seeds: ["a:1", "b:1"], id: oneID, isMember: true)
        node.call(times: 8) {
            $0 == .seed("b:1", 0) ? secondSeed : $0 == .seed("a:1", 0) ? Self.misfit : .failed
        }
        let refusal = NodeRefusal.otherClusterID(seed: "a:1", otherID, own: oneID)
        #expect(node.directives == (ends ? [.refuse(refusal)] : []))
    }

    @Test(
        "a member runs on if a peer has the id of its seeds, unless they are restored",
        arguments: [0, 5] as [UInt64], [false, true])
    func emptiedSeeds(origin: UInt64, isRegistered: Bool) {
        var node = Caller(seeds: ["a:1"], id: oneID, isMember: true)
        node.standing.isRegistered = isRegistered
        let id = ClusterID(origin: origin, nonce: 8)
        node.call(times: 12) {
            $0 == second ? .failed : .answered(Admission.otherClusterID.encoded(), by: id)
        }
        let refusal = NodeRefusal.otherClusterID(seed: "a:1", id, own: oneID)
        #expect(node.directives == (origin == 0 ? [] : [.refuse(refusal)]))
    }

    @Test("a member runs on if its calls restart such peers before they answer")
    func restartingSeeds() {
        var node = Caller(seeds: ["a:1"], id: oneID, isMember: true)
        var restarting: Set<RosterKeeper.Target> = [second, third]
        node.call(times: 12) { restarting.remove($0) == nil ? Self.misfit : .failed }
        #expect(restarting.isEmpty && node.directives == [])
    }

    @Test("a member asks its seeds at its start, and all nodes while it is not registered")
    func member() {
        var node = Caller(seeds: ["a:1"], id: oneID, isMember: true)
        node.standing.isRegistered = true
        node.standing.links.insert(NodeID(2))
        let whileRegistered = node.call(times: 5)
        // Every 3 s it also looks for the silent peer among its seeds.
        #expect(whileRegistered == [.seed("a:1", 0), third, .seed("a:1", 0), third, third])
        node.standing.links.insert(NodeID(3))
        let whileLinked = node.call(times: 3)
        #expect(whileLinked == [])
        node.standing.isRegistered = false
        let whileFenced = node.call(times: 3) { _ in Self.misfit }
        #expect(Set(whileFenced) == [.seed("a:1", 0), second, third])
        #expect(node.directives == [], "only a start ends it")
    }

    @Test("a member of a cluster without an id calls its peers only while it is not registered")
    func earlierFormat() {
        var node = Caller(id: .legacy, isMember: true)
        let whileFenced = node.call(times: 2)
        node.standing.isRegistered = true
        let whileRegistered = node.call(times: 2)
        #expect(whileFenced == [second, third] && whileRegistered == [])
    }

    @Test(
        "a node that joins learns whether the cluster's format is too old or too new",
        arguments: [
            (.fifth, .oldFormat(.fifth)), (ClusterFormat(9), .otherFormat(ClusterFormat(9))),
        ] as [(ClusterFormat, NodeRefusal)])
    func otherFormat(format: ClusterFormat, refusal: NodeRefusal) {
        var node = Caller(seeds: ["a:1"])
        node.call { _ in .answered(Admission.format(format).encoded(), by: oneID) }
        #expect(node.directives == [.refuse(refusal)])
    }

    @Test(
        "a node with data takes a nonce and a roster only from a cluster that names it",
        arguments: [
            (.unknown, oneID, [2], [.adopt(oneID), .follow]),
            (.legacy, oneID, [1, 2], [.adopt(oneID), .follow]),
            (.legacy, oneID, [2], []), (oneID, otherID, [1, 2], []),
            (oneID, .legacy, [1, 2], []), (oneID, oneID, [1, 2], [.follow]),
        ] as [(ClusterID, ClusterID, [UInt16], [RosterKeeper.Directive])])
    func adoption(
        own: ClusterID, answerer: ClusterID, named: [UInt16], expected: [RosterKeeper.Directive]
    ) {
        var node = Caller(seeds: ["a:1", "b:1"], id: own)
        let answer = Admission.admitted(node.roster(named)).encoded()
        node.call { _ in .answered(answer, by: answerer) }
        #expect(node.directives == expected)
    }

    @Test(
        "an empty node joins through a member that calls it by its number",
        arguments: [
            (1, oneID, true), (3, oneID, false), (nil, oneID, false), (1, .legacy, false),
        ]
            as [(UInt16?, ClusterID, Bool)])
    func claimed(addressee: UInt16?, id: ClusterID, joins: Bool) {
        var node = Caller()
        node.isCalled(as: addressee, by: id)
        #expect(node.directives == (joins ? [.awaitRoster, .adopt(oneID)] : []))
        let called = node.call()
        #expect(called == (joins ? [.seed("b:1", 0)] : []))
    }

    @Test("an empty node that may be an initial voter of a new cluster takes no caller's id")
    func claimedDuringBootstrap() {
        var node = Caller()
        node.keeper.foundingBegan()
        node.isCalled(as: 1, by: oneID)
        #expect(node.directives == [])
    }

    @Test("a node of another cluster only reports the call")
    func claimedInVain() {
        var node = Caller(id: otherID)
        node.isCalled(as: 1, by: oneID, hasTree: true)
        #expect(node.directives == [])
        #expect(node.keeper.otherClusters.recent(at: node.now).count == 1)
    }
}
