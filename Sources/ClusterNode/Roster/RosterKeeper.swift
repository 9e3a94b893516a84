package import Base
package import Peering
package import Placement
import Settings

/// Knows the nodes of the cluster, also before this node can read the tree, and finds out whether
/// this node is one of them.
///
/// A node calls others with its registration while it is new, while its record is not right, and
/// while it is cut off. The answer has the roster, or says why the cluster does not take it.
///
/// A replica of the tree may be old, so no record is ever forgotten, `gone` is final, and only a
/// current roster changes a record in other ways.
package struct RosterKeeper: Sendable {
    package enum Target: Hashable, Sendable {
        case seed(String)
        case node(NodeID)
    }

    package enum Directive: Equatable, Sendable {
        case call(Target)
        /// `known` has changed.
        case follow
        case refuse(NodeRefusal)
        case observe(RosterObservation)
    }

    /// How this node stands in the cluster.
    package enum Standing: Sendable {
        case registered
        /// It has links, but no registration.
        case fenced
        /// It is fenced, and has a link to a program that knows no roster and takes no calls.
        case fencedBesideOldProgram
        /// It has no link to any peer.
        case alone
    }

    private static let joinInterval: Duration = .milliseconds(200)
    private static let callInterval: Duration = .seconds(1)
    /// A process that has just died counts as alive for 1.5 s.
    private static let aliveDelay: Duration = .seconds(2)
    /// Of each seed, in a row.
    private static let hangUpsMaximum = 10

    private let own: NodeID
    /// One element. An array keeps it on the heap, so the node stays small.
    private let registrations: [NodeRegistration]
    private let seeds: [String]
    private let fileNodes: [NodeDescription]
    /// A node with an empty disk does not know whether its cluster has a roster.
    private let isNew: Bool
    /// Empty before format 3, and until a new node is admitted.
    package private(set) var known: Roster
    private var nextCall: Instant
    private var wasCutOff = false
    private var called: Target?
    private var callsCount = 0
    private var hangUpsCount = 0
    /// Another process of this node, and when a peer named it first.
    private var rival: (process: Incarnation, since: Instant)?
    private var isRefused = false
    private var directives = DirectiveQueue<Directive>()

    /// - Parameter saved: the copy in the data directory.
    package init(
        _ plan: NodePlan, incarnation: Incarnation, saved: Roster, isNew: Bool, at now: Instant
    ) {
        (own, seeds, fileNodes) = (plan.node, plan.seeds, plan.nodes)
        registrations = [NodeRegistration(of: plan, incarnation: incarnation)]
        self.isNew = isNew
        known = saved
        nextCall = now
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

    // MARK: Being called

    /// The answer to a call, and a record that the tree needs first.
    package mutating func decide(
        on caller: NodeRegistration, of node: NodeID, _ facts: AdmissionFacts
    ) -> (answer: Admission, write: NodeRecord?) {
        var facts = facts
        if node == own { facts.running = registration.incarnation }
        let decision = facts.decide(on: caller, of: node)
        // If a majority has moved, nobody can write records before the nodes have found each other.
        if facts.current == nil, case .later = decision.answer, let record = known[node],
            node != own, !record.describes(caller)
        {
            var moved = Roster()
            moved[node] = NodeRecord(caller, state: record.state)
            learn(moved, isCurrent: true)
        }
        return decision
    }

    // MARK: Calling

    /// Only a new node is in a hurry. Others call when the node wakes anyway, each second.
    package var nextDeadline: Instant? {
        if hasDirectives { return Instant(nanoseconds: 0) }
        return isJoining && called == nil && !isRefused ? nextCall : nil
    }

    package func isDue(at now: Instant) -> Bool { nextCall <= now && called == nil && !isRefused }

    package mutating func callIfNeeded(_ standing: Standing, at now: Instant) {
        guard isDue(at: now) else { return }
        nextCall = now + (isJoining ? Self.joinInterval : Self.callInterval)
        // Without a roster, links to the file's nodes do not help if a node that joined leads.
        let isCutOff: Bool =
            known.isEmpty
            ? standing == .fenced || isNew && standing == .alone : standing != .registered
        let isMoved = known[own].map { !$0.describes(registration) } ?? false
        defer { wasCutOff = isCutOff }
        guard isJoining || isMoved || isCutOff && wasCutOff,
            registration.formats.upperBound >= .third
        else { return rival = nil }
        let targets =
            isJoining ? seeds.map(Target.seed) : peers.map(Target.node)
        guard !targets.isEmpty else { return }
        let target = targets[callsCount % targets.count]
        (called, callsCount) = (target, callsCount + 1)
        directives.append(.call(target))
    }

    package mutating func callEnded(_ result: PeerCallResult, at now: Instant) {
        var seed: String?
        if case .seed(let address) = called { seed = address }
        called = nil
        hangUpsCount = result == .hungUp ? hangUpsCount + 1 : 0
        if case .answered(let bytes) = result {
            do throws(DecodeFailure) {
                take(try Admission(decoding: bytes), at: now)
            } catch {
                return directives.append(.observe(.undecodable(error)))
            }
        }
        // Anybody can cause the other results, so they never end a node of the cluster.
        guard let seed, isJoining, !isRefused else { return }
        switch result {
        case .answered: directives.append(.observe(.waiting(seed: seed)))
        case .otherCluster: refuse(.otherCluster(seed: seed))
        case .otherSecret: refuse(.otherSecret(seed: seed))
        case .hungUp where hangUpsCount >= Self.hangUpsMaximum * seeds.count: refuse(.seedsHangUp)
        case .hungUp, .failed: directives.append(.observe(.seedSilent(seed)))
        }
    }

    private mutating func take(_ answer: Admission, at now: Instant) {
        switch answer {
        case .admitted(let roster):
            rival = nil
            learn(roster, isCurrent: true)
        case .later(let roster):
            // A node that has only lost its disk may be needed for the majority that admits it.
            if !isJoining || roster[own]?.describes(registration) == true {
                learn(roster, isCurrent: false)
            }
        case .removed: refuse(.removed(own))
        case .alive(let process, let address):
            guard let rival, rival.process == process else { return rival = (process, now) }
            if now - rival.since >= Self.aliveDelay { refuse(.alive(own, at: address)) }
        case .format(let format):
            if isJoining { refuse(format < .third ? .oldFormat(format) : .otherFormat(format)) }
        case .otherFiles(let files):
            refuse(.otherFiles(registration.files?.differences(from: files) ?? []))
        case .full: refuse(.full(nodesCount: AdmissionFacts.nodesMaximum))
        }
    }
}
