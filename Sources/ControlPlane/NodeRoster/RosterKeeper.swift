package import Base
package import Peering
package import Placement
package import Settings

/// Knows the nodes of the cluster, also before this node can read the tree, and finds out whether
/// this node is one of them.
///
/// A node calls others with its registration while it is not registered or its record is wrong. The
/// answer has the roster, or says why the cluster does not take it. It also asks its seeds once at
/// each start, to notice that they belong to another cluster by now.
///
/// A registered node calls the peers to which it has no link. One of them may have lost its disk,
/// and with a file that names only itself it would otherwise found a second cluster. Between
/// these calls it tries its seeds: the peer may have a new address, and no seeds of its own.
///
/// A replica of the tree may be old, so no record is ever forgotten, `gone` is final, and only a
/// current roster changes a record in other ways.
package struct RosterKeeper: Sendable {
    package enum Target: Hashable, Sendable {
        /// A seed, and the place of an address among those of its name.
        case seed(String, Int)
        case node(NodeID)
    }

    package enum Directive: Equatable, Sendable {
        case call(Target)
        /// `known` has changed.
        case follow
        case adopt(ClusterID)
        /// The node has become one that joins.
        case awaitRoster
        /// The node's cluster, which has this life, is new and gives way to that of the caller.
        case standAside(nonce: UInt64, caller: NodeID)
        case refuse(NodeRefusal)
        case observe(RosterObservation)
    }

    /// How this node stands in the cluster.
    package struct Standing: Sendable {
        package var isRegistered: Bool
        /// The peers to which a link is open.
        package var links: Set<NodeID>

        package init(isRegistered: Bool, links: Set<NodeID> = []) {
            (self.isRegistered, self.links) = (isRegistered, links)
        }
    }

    /// How long an empty node waits for a call before it founds a cluster.
    package static let foundingDelay: Duration = .seconds(1)
    private static let joinInterval: Duration = .milliseconds(200)
    /// Short enough that an empty peer is called before it founds a cluster.
    private static let callInterval: Duration = foundingDelay / 2
    /// A seed that hangs delays the calls to silent peers, so the search among seeds is slower.
    private static let searchInterval: Duration = .seconds(3)
    /// A node that starts gets this time to register before it calls its peers.
    private static let firstCallDelay: Duration = .seconds(1)
    /// A process that has just died counts as alive for 1.5 s.
    private static let aliveDelay: Duration = .seconds(2)
    /// An empty node takes the initial voters for absent after this time without a link to any.
    private static let initialVotersTimeout: Duration = .seconds(5)
    /// For this long after its founding, a cluster gives way to an older one that had its nodes.
    private static let foundingGraceMilliseconds: Int64 = 10 * 60 * 1_000

    private enum Comparison: Sendable { case hasIDOfSeeds, unrelated, unanswered }

    private let own: NodeID
    /// One element. An array keeps it on the heap, so the node stays small.
    private let registrations: [NodeRegistration]
    private var seeds: SeedList
    private let fileNodes: [NodeDescription]
    /// Empty while the cluster's tables have no roster, and until a new node is admitted.
    package private(set) var known: Roster
    /// As far as this node knows it.
    package var clusterID: ClusterID
    package private(set) var otherClusters = OtherClusters()
    /// The life of a new cluster that the operator keeps, although an older one had its nodes.
    package var keptNonce: UInt64?
    /// Whether another node may have counted this one among the initial voters of a new cluster.
    private var mayBeInitialVoter = false
    /// When this node started, or last had a link to an initial voter while it was claimed.
    private var initialVoterSeenAt: Instant
    /// The peers that were called since all seeds have proved another cluster id, and what each
    /// call has shown.
    private var peersOfSeeds = SortedMap<NodeID, Comparison>()
    /// Until the node is registered and has asked all its seeds.
    private var isStarting = true
    private var nextCall: Instant
    /// Whether the last look found somebody to call.
    private var isCalling: Bool
    private var called: Target?
    private var callsCount = 0
    /// When a registered node next looks for silent peers among its seeds, and how often it has.
    private var search: (next: Instant, count: Int)
    /// Another process of this node, and when a peer named it first.
    private var rival: (process: Incarnation, since: Instant)?
    private var isRefused = false
    private var directives = DirectiveQueue<Directive>()

    /// - Parameters:
    ///   - fileNodes: the nodes that the configuration file names, including this one.
    ///   - saved: the copy in the data directory.
    package init(
        of own: NodeID, _ registration: NodeRegistration, fileNodes: [NodeDescription],
        seeds: [String], saved: Roster, clusterID: ClusterID, at now: Instant
    ) {
        (self.own, self.seeds, self.fileNodes) = (own, SeedList(seeds), fileNodes)
        registrations = [registration]
        (known, self.clusterID, isCalling) = (saved, clusterID, !seeds.isEmpty)
        nextCall = isCalling ? now : now + Self.firstCallDelay
        search = (now + Self.searchInterval, 0)
        initialVoterSeenAt = now
        if !saved.isEmpty { announceChange() }
    }

    package var registration: NodeRegistration { registrations[0] }
    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }

    // MARK: The nodes

    /// The node has seeds, and no roster yet.
    package var isJoining: Bool { !seeds.isEmpty && known.isEmpty }

    /// Those of the file and of the roster that were not removed, ascending.
    package var nodes: [NodeID] {
        Set(fileNodes.map(\.id) + known.keys).filter { known[$0]?.isGone != true }.sorted()
    }

    package var peers: [NodeID] { nodes.filter { $0 != own } }

    /// Where the roster says that the other nodes are.
    package var peerAddresses: SortedMap<NodeID, String> {
        var addresses = SortedMap<NodeID, String>()
        for (node, record) in known where node != own && !record.isGone {
            addresses[node] = record.peerAddress
        }
        return addresses
    }

    /// Where clients are sent. Each node knows its own URL best.
    package var clientURLs: SortedMap<NodeID, String> {
        var urls = SortedMap<NodeID, String>()
        for node in fileNodes { urls[node.id] = node.clientURL }
        for (node, record) in known where node != own {
            urls[node] = record.isGone ? nil : record.clientURL
        }
        return urls
    }

    /// - Parameter isCurrent: whether a registered node has read it.
    package mutating func learn(_ roster: Roster, isCurrent: Bool) {
        // Once both share their storage, the next comparison reads no record.
        guard roster != known else { return known = roster }
        var next = known
        for (node, record) in roster where next[node]?.isGone != true {
            if isCurrent || record.isGone || next[node] == nil { next[node] = record }
        }
        guard next != known else { return }
        if isJoining { directives.append(.observe(.joined)) }
        known = next
        announceChange()
    }

    private mutating func announceChange() {
        if known[own]?.isGone == true { return refuse(.removed(own)) }
        directives.append(.follow)
    }

    private mutating func refuse(_ refusal: NodeRefusal) {
        if !isRefused { directives.append(.refuse(refusal)) }
        isRefused = true
    }

    // MARK: Other clusters

    /// The peer has another cluster id than this node.
    package mutating func metOtherCluster(_ id: ClusterID, as peer: NodeID, at now: Instant) {
        let address = known[peer]?.peerAddress ?? fileNodes.first { $0.id == peer }?.peerAddress
        metOtherCluster(id, at: address ?? "\(peer)", at: now)
    }

    private mutating func metOtherCluster(
        _ id: ClusterID, at address: String, claim: OtherClusters.Claim? = nil, at now: Instant
    ) {
        let sighting = OtherClusters.Sighting(
            address: address, id: id, ownID: clusterID, claim: claim)
        otherClusters.record(sighting, at: now)
        directives.append(.observe(.otherCluster(sighting)))
    }

    // MARK: Being called

    /// A peer's replica of g0 has sent a message. To a node without an id, that is a bootstrap.
    package mutating func heardCoordinationGroup() {
        mayBeInitialVoter = true
        if isPlanted(.claimDuringBootstrap) { mayBeInitialVoter = false }
    }

    /// The answer to a call, and a record that the tree needs first.
    package mutating func decide(
        on registration: NodeRegistration, of caller: PeerCaller, _ facts: AdmissionFacts,
        at now: Instant
    ) -> (answer: Admission, write: NodeRecord?) {
        let node = caller.node
        var facts = facts
        facts.ids = (clusterID, caller.clusterID)
        if node == own { facts.running = self.registration.incarnation }
        var claim: OtherClusters.Claim?
        if caller.addressee == own, caller.clusterID.nonce != nil, !peers.contains(node) {
            joinIfEmpty(caller, at: registration.peerAddress, facts, at: now)
            claim = giveWayIfNew(to: caller, founded: registration.clusterFounded, facts)
        }
        let decision = facts.decide(on: registration, of: node)
        if decision.answer == .otherClusterID {
            metOtherCluster(caller.clusterID, at: registration.peerAddress, claim: claim, at: now)
        }
        // If a majority has moved, nobody can write records before the nodes have found each other.
        if facts.current == nil, case .later = decision.answer, let record = known[node],
            node != own, !record.isReserved, !record.describes(registration)
        {
            var moved = Roster()
            moved[node] = NodeRecord(registration, state: record.state)
            learn(moved, isCurrent: true)
        }
        return decision
    }

    /// A node that this one does not know says that both are members of its cluster. If this node
    /// has lost its disk, it joins through the caller as through a seed.
    private mutating func joinIfEmpty(
        _ caller: PeerCaller, at address: String, _ facts: AdmissionFacts, at now: Instant
    ) {
        // Links spread an id. During a bootstrap, the new cluster would get that of the older one.
        // Only the initial voters know of a bootstrap, so other nodes leave the claim to them.
        if facts.initialVoters == .linked { initialVoterSeenAt = now }
        let mayDecide: Bool =
            facts.initialVoters == .includeThisNode
            || now - initialVoterSeenAt >= Self.initialVotersTimeout
        let isEmpty = clusterID == .unknown && !facts.hasTree && !mayBeInitialVoter && mayDecide
        guard isEmpty || clusterID == caller.clusterID, known.isEmpty, seeds.isEmpty else { return }
        seeds = SeedList([address])
        (isCalling, nextCall) = (true, now)
        directives.append(.observe(.called(by: caller.node)))
        directives.append(.awaitRoster)
        directives.append(.adopt(caller.clusterID))
    }

    /// The caller counts this node as a member, but this node already belongs to another cluster.
    /// Returns nil if this node's cluster is restored, or is the older one.
    private mutating func giveWayIfNew(
        to caller: PeerCaller, founded callerFounded: WallTime?, _ facts: AdmissionFacts
    ) -> OtherClusters.Claim? {
        guard !clusterID.fits(caller.clusterID), !clusterID.isRestored, let nonce = clusterID.nonce,
            let founded = facts.founded, callerFounded ?? founded <= founded
        else { return nil }
        // A founding time far in the future is from a wrong clock, and must not extend the grace.
        let age = (facts.time.milliseconds &- founded.milliseconds).magnitude
        if age < Self.foundingGraceMilliseconds, keptNonce != nonce {
            directives.append(.observe(.calledTooLate(by: caller.node, nonce: nonce)))
            directives.append(.standAside(nonce: nonce, caller: caller.node))
        }
        return callerFounded == nil ? .ofUnknownAge : .ofOlderCluster
    }

    // MARK: Calling

    /// The shell has looked up the name of a seed.
    package mutating func resolved(seed: String, addressesCount: Int) {
        seeds.resolved(seed, addressesCount: addressesCount)
    }

    /// A node with nobody to call looks again when it wakes anyway, each second.
    package var nextDeadline: Instant? {
        if hasDirectives { return Instant(nanoseconds: 0) }
        return isCalling && called == nil && !isRefused ? nextCall : nil
    }

    package func isDue(at now: Instant) -> Bool { nextCall <= now && called == nil && !isRefused }

    package mutating func callIfNeeded(_ standing: Standing, at now: Instant) {
        guard isDue(at: now) else { return }
        nextCall = now + (isJoining ? Self.joinInterval : Self.callInterval)
        if standing.isRegistered, seeds.unasked.isEmpty, peersToCompare.isEmpty {
            isStarting = false
        }
        let targets = targets(standing)
        isCalling = !targets.isEmpty
        guard isCalling else {
            (rival, search.next) = (nil, now + Self.searchInterval)
            return
        }
        if let seed = seedToSearch(beside: targets, at: now) {
            // The peers lose no turn.
            (called, nextCall, search) = (seed, now, (now + Self.searchInterval, search.count + 1))
            return directives.append(.call(seed))
        }
        let target = targets[callsCount % targets.count]
        (called, callsCount) = (target, callsCount + 1)
        directives.append(.call(target))
    }

    /// The next seed, if only silent peers are called and the time for one has come.
    private func seedToSearch(beside targets: [Target], at now: Instant) -> Target? {
        if isPlanted(.seedsCountOnce) { return nil }
        guard search.next <= now else { return nil }
        let seeds = seeds.targets
        guard !seeds.isEmpty, !targets.contains(where: seeds.contains) else { return nil }
        return seeds[search.count % seeds.count]
    }

    private func targets(_ standing: Standing) -> [Target] {
        if isJoining { return seeds.targets }
        var seeds = seeds
        if isPlanted(.seedsCountOnce) { seeds = SeedList([]) }
        if isStarting, let first = seeds.unasked.first { return [first] }
        if let peer = peersToCompare.first { return [.node(peer)] }
        guard standing.isRegistered, known[own]?.describes(registration) != false else {
            return seeds.targets + peers.map(Target.node)
        }
        return clusterID.nonce == nil
            ? [] : peers.filter { !standing.links.contains($0) }.map(Target.node)
    }

    package mutating func callEnded(_ result: PeerCallResult, at now: Instant) {
        guard let target = called.take() else { return }
        var otherID: ClusterID?
        if case .answered(let bytes, let id) = result {
            do throws(DecodeFailure) {
                let answer = try Admission(decoding: bytes)
                var fits = id.fits(clusterID)
                if isPlanted(.callSkipsClusterID) { fits = true }
                if !fits || answer == .otherClusterID {
                    otherID = id
                } else {
                    take(answer, of: id, at: now)
                }
            } catch {
                return directives.append(.observe(.undecodable(error)))
            }
        }
        switch target {
        case .node(let peer):
            if let otherID { metOtherCluster(otherID, as: peer, at: now) }
            compareWithSeeds(peer, result, otherID: otherID)
            endIfSeedsAreStrangers()
        case .seed(let seed, let index):
            if let otherID { metOtherCluster(otherID, at: seed, at: now) }
            seedReplied(result, otherID: otherID, seed, index)
        }
    }

    private mutating func seedReplied(
        _ result: PeerCallResult, otherID: ClusterID?, _ seed: String, _ index: Int
    ) {
        let refusal: NodeRefusal? =
            switch result {
            case .answered: otherID.map { .otherClusterID(seed: seed, $0, own: clusterID) }
            case .otherCluster: .otherCluster(seed: seed)
            case .otherSecret: .otherSecret(seed: seed)
            case .reachedItself, .hungUp, .failed: nil
            }
        seeds.record(result, refusal, from: seed, index)
        endIfSeedsAreStrangers()
        // Anybody can cause the other refusals, so they never end a node of the cluster.
        guard isJoining, !isRefused else { return }
        if let refusal = seeds.refusalOfJoin { return refuse(refusal) }
        switch result {
        case .answered: directives.append(.observe(.waiting(seed: seed)))
        case .hungUp, .failed, .otherCluster, .otherSecret:
            directives.append(.observe(.seedSilent(seed)))
        case .reachedItself: break
        }
    }

    /// The other cluster id that all seeds have proved during the start.
    private var idOfSeeds: ClusterID? {
        guard isStarting, case .otherClusterID(_, let id, _) = seeds.otherClusterID else {
            return nil
        }
        return id
    }

    /// The peers that must be called to learn whether the seeds are among them. A seed may be
    /// another name for a peer's address, so the texts of the addresses do not tell.
    private var peersToCompare: [NodeID] {
        guard idOfSeeds?.isRestored == false else { return [] }
        let peers = peerAddresses.keys
        return peers.filter { peersOfSeeds[$0] == nil }
            + peers.filter { peersOfSeeds[$0] == .unanswered }
    }

    /// A call that makes a peer stand aside also restarts it, often before its answer has left. So
    /// a peer that gives no answer is called a second time, after all others.
    private mutating func compareWithSeeds(
        _ peer: NodeID, _ result: PeerCallResult, otherID: ClusterID?
    ) {
        guard let id = idOfSeeds else { return }
        let isFirstCall = peersOfSeeds[peer] == nil
        peersOfSeeds[peer] =
            switch result {
            case .answered: otherID?.fits(id) == true ? .hasIDOfSeeds : .unrelated
            case .hungUp, .failed: isFirstCall ? .unanswered : .unrelated
            case .otherCluster, .otherSecret, .reachedItself: .unrelated
            }
    }

    /// If the seeds are peers that have lost their disks, this node may have the last replicas. It
    /// then keeps running, so that its calls make them stand aside.
    private mutating func endIfSeedsAreStrangers() {
        guard idOfSeeds != nil, let refusal = seeds.otherClusterID else { return }
        if peersOfSeeds.values.contains(.hasIDOfSeeds) {
            isStarting = false
        } else if peersToCompare.isEmpty {
            refuse(refusal)
        }
    }

    /// - Parameter id: of the node that answers. It fits this node's.
    private mutating func take(_ answer: Admission, of id: ClusterID, at now: Instant) {
        // An empty node or a cluster without an id knows nothing about this cluster.
        guard id.nonce != nil || clusterID.nonce == nil else { return }
        switch answer {
        case .admitted(let roster):
            rival = nil
            learn(roster, of: id, isCurrent: true)
        case .later(let roster):
            // A node that has only lost its disk may be needed for the majority that admits it.
            if !isJoining || roster[own]?.describes(registration) == true {
                learn(roster, of: id, isCurrent: false)
            }
        case .removed: refuse(.removed(own))
        case .alive(let process, let address):
            guard let rival, rival.process == process else { return rival = (process, now) }
            if now - rival.since >= Self.aliveDelay { refuse(.alive(own, at: address)) }
        case .format(let format):
            if isJoining {
                refuse(format < .oldestServed ? .oldFormat(format) : .otherFormat(format))
            }
        case .otherFiles(let files):
            refuse(.otherFiles(registration.files?.differences(from: files) ?? []))
        case .full: refuse(.full)
        case .otherClusterID: break
        }
    }

    /// A node with data takes a life, and the roster with it, only from a cluster that names it.
    private mutating func learn(_ roster: Roster, of id: ClusterID, isCurrent: Bool) {
        if id.nonce != nil, clusterID.nonce == nil {
            guard clusterID == .unknown || roster[own] != nil else { return }
            directives.append(.adopt(id))
        }
        learn(roster, isCurrent: isCurrent)
    }
}

extension ClusterID {
    fileprivate var isRestored: Bool { origin ?? 0 != 0 }
}
