package import Base
package import Peering
package import Placement
package import Settings

/// Keeps the node list (the roster), also before this node can read the tree, and finds out whether
/// this node belongs to the cluster.
///
/// A node's *record* is its entry in the node list, and stays while the node is down. A node is
/// *registered* while its process has an ephemeral znode in the tree. A *call* is one request to
/// another node and its answer, and needs no *link*, the lasting connection between two peers.
///
/// The node list is in the tree, but a node needs its peers' addresses to get the tree. So while a
/// node is not registered or its record is wrong, it calls other nodes with its registration, which
/// has its addresses and roles. The answer has the node list, or says why the cluster refuses the
/// node. For example, a new n4 calls its seed n1, whose address is in n4's configuration file. n1
/// writes n4's record and answers `later`. When the record is in the tree, n4's next call is
/// answered with `admitted` and the node list. A node also asks its seeds once at each start, to
/// notice if they belong to another cluster by now.
///
/// A registered node calls its *silent* peers, to which it has no link. Such a peer may have lost
/// its disk, and with a configuration file that names only itself it would otherwise never find
/// its cluster. Between these calls the node tries its seeds, because the peer may have a new
/// address and no seeds of its own.
///
/// A replica of the tree may be outdated. So no record is ever forgotten, a removed node stays
/// `gone`, and only an up-to-date node list changes a record in other ways.
///
/// An empty node that is called by its own number joins through the caller as through a seed. That
/// reuses the code for joining, so the call need not carry a node list.
package struct RosterKeeper: Sendable {
    package enum Target: Hashable, Sendable {
        /// A seed's name, and the index of one of the addresses to which that name resolves.
        case seed(String, Int)
        case node(NodeID)
    }

    package enum Directive: Equatable, Sendable {
        case call(Target)
        /// `known` has changed, so the node must bring its links and its saved copy up to date.
        case follow
        /// Take over this cluster id.
        case adopt(ClusterID)
        /// This empty node must join an existing cluster and wait for its node list.
        case awaitRoster
        case refuse(NodeRefusal)
        case observe(RosterObservation)
    }

    /// Whether this node is registered, and with which peers it is connected.
    package struct Standing: Sendable {
        package var isRegistered: Bool
        /// The peers to which a link is open.
        package var links: Set<NodeID>

        package init(isRegistered: Bool, links: Set<NodeID> = []) {
            (self.isRegistered, self.links) = (isRegistered, links)
        }
    }

    private static let joinInterval: Duration = .milliseconds(200)
    private static let callInterval: Duration = .milliseconds(500)
    /// A seed that hangs delays the calls to silent peers, so the search among seeds is slower.
    private static let searchInterval: Duration = .seconds(3)
    /// A node that starts gets this time to register before it calls its peers.
    private static let firstCallDelay: Duration = .seconds(1)
    /// How long another process with this node's id must be reported before this node gives up. A
    /// process that has just died still counts as alive for 1.5 s.
    private static let aliveDelay: Duration = .seconds(2)

    /// Whether a peer has the same cluster id as the seeds.
    private enum PeerFinding: Sendable { case hasIDOfSeeds, unrelated, unanswered }

    private let own: NodeID
    /// This node's registration. The array of one element keeps it on the heap, so that the struct
    /// of the whole node stays small.
    private let registrations: [NodeRegistration]
    private var seeds: SeedList
    private let fileNodes: [NodeDescription]
    /// The node list as this node knows it. Empty while the cluster's tables have no node list, and
    /// until a new node is admitted.
    package private(set) var known: Roster
    /// The cluster id, as far as this node knows it. Either half may be missing: the random nonce,
    /// or the origin, which names the backup of a restored cluster.
    package var clusterID: ClusterID
    package private(set) var otherClusters = OtherClusters()
    /// Whether this node has the order to found a cluster, or another node may have counted it
    /// among the initial voters of a new cluster.
    private var isFounding = false
    /// If all seeds have shown another cluster id, this node calls its peers to find out whether
    /// they have that id too. These are the results so far.
    private var peersOfSeeds = SortedMap<NodeID, PeerFinding>()
    /// True until the node is registered and has asked all its seeds.
    private var isStarting = true
    private var nextCall: Instant
    /// Whether the last `callIfNeeded` found a seed or peer to call.
    private var isCalling: Bool
    /// The target of the call that is under way.
    private var called: Target?
    private var callsCount = 0
    /// When a registered node next calls a seed to find a silent peer, and the number of such calls
    /// so far.
    private var search: (next: Instant, count: Int)
    /// Another process with this node's id, and when a peer first reported it.
    private var rival: (process: Incarnation, since: Instant)?
    private var isRefused = false
    private var directives = DirectiveQueue<Directive>()

    /// - Parameters:
    ///   - fileNodes: the nodes that the configuration file names, including this one.
    ///   - saved: the copy of the node list in the data directory.
    package init(
        of own: NodeID, _ registration: NodeRegistration, fileNodes: [NodeDescription],
        seeds: [String], saved: Roster, clusterID: ClusterID, at now: Instant
    ) {
        (self.own, self.seeds, self.fileNodes) = (own, SeedList(seeds), fileNodes)
        registrations = [registration]
        (known, self.clusterID, isCalling) = (saved, clusterID, !seeds.isEmpty)
        nextCall = isCalling ? now : now + Self.firstCallDelay
        search = (now + Self.searchInterval, 0)
        if !saved.isEmpty { announceChange() }
    }

    package var registration: NodeRegistration { registrations[0] }
    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }

    // MARK: The nodes

    /// Whether the node has seeds, but no node list yet.
    package var isJoining: Bool { !seeds.isEmpty && known.isEmpty }

    /// The nodes of the configuration file and of the node list that were not removed, ascending.
    package var nodes: [NodeID] {
        Set(fileNodes.map(\.id) + known.keys).filter { known[$0]?.isGone != true }.sorted()
    }

    package var peers: [NodeID] { nodes.filter { $0 != own } }

    /// The addresses of the other nodes, according to the node list.
    package var peerAddresses: SortedMap<NodeID, String> {
        var addresses = SortedMap<NodeID, String>()
        for (node, record) in known where node != own && !record.isGone {
            addresses[node] = record.peerAddress
        }
        return addresses
    }

    /// The URL of each node for clients. This node's own URL is from its configuration file, which
    /// may be newer than its record.
    package var clientURLs: SortedMap<NodeID, String> {
        var urls = SortedMap<NodeID, String>()
        for node in fileNodes { urls[node.id] = node.clientURL }
        for (node, record) in known where node != own {
            urls[node] = record.isGone ? nil : record.clientURL
        }
        return urls
    }

    /// Merges `roster` into the known node list.
    ///
    /// - Parameter isCurrent: whether a registered node has read it from the tree, so that it is up
    ///   to date and may replace known records.
    package mutating func learn(_ roster: Roster, isCurrent: Bool) {
        // The assignment of an equal value makes both share their storage, so that the next
        // comparison reads no record.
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

    /// Records that `peer` has another cluster id than this node.
    package mutating func metOtherCluster(_ id: ClusterID, as peer: NodeID, at now: Instant) {
        let address = known[peer]?.peerAddress ?? fileNodes.first { $0.id == peer }?.peerAddress
        metOtherCluster(id, at: address ?? "\(peer)", at: now)
    }

    private mutating func metOtherCluster(_ id: ClusterID, at address: String, at now: Instant) {
        let sighting = OtherClusters.Sighting(address: address, id: id, ownID: clusterID)
        otherClusters.record(sighting, at: now)
        directives.append(.observe(.otherCluster(sighting)))
    }

    // MARK: Being called

    /// Call this when the order to found a cluster has come, or a peer's replica of `g0` has sent a
    /// message. If this node has no cluster id yet, that message is part of a founding.
    package mutating func foundingBegan() {
        isFounding = true
        if isPlanted(.claimDuringBootstrap) { isFounding = false }
    }

    /// Returns the answer to a call, and the record to write to the tree if the caller's record is
    /// missing or outdated.
    package mutating func decide(
        on registration: NodeRegistration, of caller: PeerCaller, _ facts: AdmissionFacts,
        at now: Instant
    ) -> (answer: Admission, write: NodeRecord?) {
        let node = caller.node
        var facts = facts
        facts.ids = (clusterID, caller.clusterID)
        if node == own { facts.running = self.registration.incarnation }
        if caller.addressee == own, caller.clusterID.nonce != nil, !peers.contains(node) {
            joinIfEmpty(caller, at: registration.peerAddress, facts, at: now)
        }
        let decision = facts.decide(on: registration, of: node)
        if decision.answer == .otherClusterID {
            metOtherCluster(caller.clusterID, at: registration.peerAddress, at: now)
        }
        // If a majority of the nodes has new addresses, no record can be written until they have
        // found each other. So a node without an up-to-date node list takes the caller's new
        // address from the call. A reserved record is that of a node which has never joined.
        if facts.current == nil, case .later = decision.answer, let record = known[node],
            node != own, !record.isReserved, !record.describes(registration)
        {
            var moved = Roster()
            moved[node] = NodeRecord(registration, state: record.state)
            learn(moved, isCurrent: true)
        }
        return decision
    }

    /// Handles a claim: an unknown caller says that this node belongs to the caller's cluster. If
    /// this node has lost its disk, it joins that cluster with the caller as its seed.
    private mutating func joinIfEmpty(
        _ caller: PeerCaller, at address: String, _ facts: AdmissionFacts, at now: Instant
    ) {
        // Links spread a cluster id from node to node. If this node adopted the caller's id during
        // a founding, the new cluster would get the id of the older cluster.
        let isEmpty = clusterID == .unknown && !facts.hasTree && !isFounding
        guard isEmpty || clusterID == caller.clusterID, known.isEmpty, seeds.isEmpty else { return }
        seeds = SeedList([address])
        (isCalling, nextCall) = (true, now)
        directives.append(.observe(.called(by: caller.node)))
        directives.append(.awaitRoster)
        directives.append(.adopt(caller.clusterID))
    }

    // MARK: Calling

    /// The shell has looked up the name of a seed.
    package mutating func resolved(seed: String, addressesCount: Int) {
        seeds.resolved(seed, addressesCount: addressesCount)
    }

    /// There is no deadline while there is nobody to call, because the node wakes each second
    /// anyway.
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
            // `nextCall` stays due, so that the call to the seed does not postpone the next peer's.
            (called, nextCall, search) = (seed, now, (now + Self.searchInterval, search.count + 1))
            return directives.append(.call(seed))
        }
        let target = targets[callsCount % targets.count]
        (called, callsCount) = (target, callsCount + 1)
        directives.append(.call(target))
    }

    /// The next seed to call, if `targets` has only silent peers and `searchInterval` has passed.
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
        // Refusals for another cluster name or secret are not authenticated, so anybody could cause
        // them. They stop only a node that has not joined yet.
        guard isJoining, !isRefused else { return }
        if let refusal = seeds.refusalOfJoin { return refuse(refusal) }
        switch result {
        case .answered: directives.append(.observe(.waiting(seed: seed)))
        case .hungUp, .failed, .otherCluster, .otherSecret:
            directives.append(.observe(.seedSilent(seed)))
        case .reachedItself: break
        }
    }

    /// The other cluster id that all seeds have shown during this node's start, if there is one.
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

    /// Records whether the peer has the cluster id of the seeds. A peer that gives no answer may be
    /// restarting, so it is called a second time, after all others.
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

    /// Stops this node if all seeds have another cluster id, and either no peer has that id or the
    /// seeds' cluster was restored from a backup. Otherwise the seeds may be peers that have lost
    /// their disks, and this node may have the last replicas. It then keeps running, so that it
    /// can call them again when they are empty.
    private mutating func endIfSeedsAreStrangers() {
        guard idOfSeeds != nil, let refusal = seeds.otherClusterID else { return }
        if peersOfSeeds.values.contains(.hasIDOfSeeds) {
            isStarting = false
        } else if peersToCompare.isEmpty {
            refuse(refusal)
        }
    }

    /// - Parameter id: the cluster id of the answering node. It does not contradict this node's id.
    private mutating func take(_ answer: Admission, of id: ClusterID, at now: Instant) {
        // If this node's cluster id has a nonce and the answering node's has none, that node is
        // empty or from before cluster ids, and knows nothing about this cluster.
        guard id.nonce != nil || clusterID.nonce == nil else { return }
        switch answer {
        case .admitted(let roster):
            rival = nil
            learn(roster, of: id, isCurrent: true)
        case .later(let roster):
            // A node that has only lost its disk uses the node list before it is admitted, because
            // the majority that admits it may need this very node.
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

    /// Adopts the answering node's cluster id if this node's id has no nonce yet. A node with data
    /// does so only if `roster` names it, and otherwise ignores `roster` too.
    private mutating func learn(_ roster: Roster, of id: ClusterID, isCurrent: Bool) {
        if id.nonce != nil, clusterID.nonce == nil {
            guard clusterID == .unknown || roster[own] != nil else { return }
            directives.append(.adopt(id))
        }
        learn(roster, isCurrent: isCurrent)
    }
}

extension ClusterID {
    /// The origin is a hash of the backup after a restore, and otherwise 0.
    fileprivate var isRestored: Bool { origin ?? 0 != 0 }
}
