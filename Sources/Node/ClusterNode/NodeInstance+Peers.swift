import Base
import Controller
import CrossGroup
import EntryDelivery
import Gateway
import Hooks
import Monitoring
import NodeReplicas
internal import NodeRoster
import Peering
import Placement
import Raft
import Replication
import Settings

/// Handles what the connections to peers report, and the messages that peers send.
///
/// Two connections join each pair of nodes: `consensus` for Raft's messages, and `bulk` for
/// requests, deliveries and snapshots. A frame carries several messages, called *sections*.
///
/// `rollback` detects that a node's disk was replaced by an older copy. For that, the nodes
/// remember how far each other's logs have reached. `roster` keeps the node list. `reconciler`
/// brings each group's voters and leader in line with the tables, and `facts(of:)` is its view of a
/// group.
extension NodeInstance {
    mutating func carryOutPeers(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(peers.takeDirectives())
        while !taken.isEmpty { carryOut(taken.removeFirst(), at: moment, into: &directives) }
        peers.reuse(taken.finish())
    }

    private mutating func carryOut(
        _ directive: PeeringDirective, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        switch directive {
        case .dial(let connection, let node, let channel):
            directives.append(.dial(connection, node, channel))
        case .send(let connection, let frame):
            directives.append(.sendToPeer(connection, frame))
        case .close(let connection): directives.append(.closePeer(connection))
        case .opened(let node, .bulk):
            router.peerConnected(node)
            for group in ledGroups { announceLeadership(of: group, to: [node]) }
            gateway.call { $0.peerLinked(node, at: moment, into: &$1) }
            // A snapshot piece that was due while there was no connection is lost, so tell the
            // replicas.
            driveAll(.bulkLinkLost(node), at: moment)
        case .opened(let node, .consensus): peerConnected(node, at: moment)
        case .lost(let node, .bulk): bulkLost(to: node, at: moment)
        case .lost(let node, .consensus):
            followDelays(at: moment.monotonic, isCorrection: true)
            driveAll(.peerUnreachable(node), at: moment)
        // No process listens at the peer's address.
        case .refused(let node):
            rollback.peerIsSilent(node)
            driveAll(.peerRefused(node), at: moment)
        // The peer has restarted. As above, the process that this node knew is gone.
        case .replaced(let node):
            peers.peerRestarted()
            driveAll(.peerRefused(node), at: moment)
        case .received(let node, _, let sections, let progress):
            if peers.reported(progress.wall, by: node, at: moment) { followClocks(at: moment) }
            rollback.peerReached(
                progress.durableFrame, node, progress.incarnation, at: moment.monotonic)
            for section in sections { handle(section, from: node, at: moment) }
        case .greetingFailed(let node, let channel):
            directives.append(.tryNextAddress(node, channel))
        case .identified(let id): follow(id, at: moment)
        case .metOtherCluster(let node, let id):
            roster.call { $0.metOtherCluster(id, as: node, at: moment.monotonic) }
        case .call(let event):
            handle(event, at: moment)
            carryOutRoster(at: moment, into: &directives)
        case .observe(let observation): directives.append(.observe(.peering(observation)))
        }
    }

    private mutating func bulkLost(to node: NodeID, at moment: Moment) {
        peers.discardBulk(to: node)
        replicas.discardPieces(to: node)
        router.peerLost(node, at: moment.monotonic)
        gateway.call { $0.peerLost(node, at: moment, into: &$1) }
        coordinationPeerLost(node, at: moment)
        delivery.peerLost(node, at: moment.monotonic)
        driveAll(.bulkLinkLost(node), at: moment)
    }

    /// Gives the event to all replicas of this node.
    private mutating func driveAll(_ event: ReplicaEvent, at moment: Moment) {
        for group in replicas.groups { drive(group, event, at: moment) }
    }

    /// Passes the measured delays to the components whose time-outs must allow for them.
    ///
    /// - Parameter isCorrection: this is an extra update between the regular ones of each second.
    mutating func followDelays(at now: Instant, isCorrection: Bool = false) {
        // In a large cluster, only the delays of the voters of this node's groups matter.
        if peers.nodes.count > plan.settings.peering.smallClusterNodesMaximum {
            let groups = replicas.groups + [GroupNumbers.coordination]
            peers.setPartners(Set(groups.flatMap { router.voters(of: $0) }))
        }
        peers.updateDelays(sync: storage.syncs.value.read(at: now), isCorrection: isCorrection)
        let (table, settings) = (peers.delays.table, plan.settings.replica.raft)
        for group in replicas.groups {
            let delays = peers.delays.raftDelays(
                of: group, voters: router.voters(of: group), settings)
            replicas.setDelays(delays, in: group)
        }
        // A deferral is how long work that is not urgent may wait, to be sent with other work.
        let (deferral, queryDeferral) = (peers.deferral, peers.queryDeferral)
        (chatRequests.queryDeferral, hooks.queryDeferral) = (queryDeferral, queryDeferral)
        gateway.call { gateway, _ in gateway.setReceiptDeferral(deferral) }
        router.followDelays(table.quorumDelay)
        reconciler.call { $0.leaders.delays = table }
        // A read takes a round trip to the leader, and one from there to its quorum.
        let allowance = table.quorumDelay(of: peers.nodes).answerAllowance * 2
        chatRequests.linkAllowance = min(allowance, .seconds(4))
        if isPlanted(.listTimeoutFixed) { chatRequests.linkAllowance = .zero }
    }

    // MARK: Sections

    private mutating func handle(_ section: PeerSection, from node: NodeID, at moment: Moment) {
        do throws(DecodeFailure) {
            try handleChecked(section, from: node, at: moment)
        } catch {
            peers.drop(.malformed)
            observations.append(.nonsense(from: node, what: "\(section.kind): \(error)"))
        }
    }

    private static func request(in section: PeerSection) throws(DecodeFailure) -> RoutedRequest {
        let request = try RoutedRequest(group: section.group, decoding: section.body)
        // Only membership groups take decisions, which are commands that are answered once a
        // message group has applied their change. A request must not have the number of a
        // coordination proposal, or the result would go to `CoordinationServer` instead of the
        // sender.
        guard request.kind != .decision || GroupNumbers.storesAccounts(request.group),
            !CoordinationServer.isProposal(request.request)
        else {
            let what = "\(request.kind) \(request.request) for \(request.group)"
            throw .invalid(what: what, offset: 0)
        }
        return request
    }

    /// Passes a section to its component. Throws if the section does not decode.
    ///
    /// `Gathering.group` is no real group: it marks questions to a node itself. With `claim`, the
    /// node that should lead a group asks the leader to hand over. With `offer`, a leader that
    /// should not lead asks for such a claim.
    private mutating func handleChecked(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        let group = section.group
        switch section.kind {
        case .consensus:
            if isFenced, group == GroupNumbers.coordination {
                roster.call { $0.foundingBegan() }
            }
            try handleConsensus(section, from: node, at: moment)
        case .request where group == Gathering.group:
            let question = try RoutedRequest(group: group, decoding: section.body)
            sendPartialAnswer(for: question, to: node, at: moment)
        case .reply where group == Gathering.group:
            let (request, result) = try RequestResult.decode(section.body)
            gathered(result, for: request, from: node, at: moment)
        case .request: handleRequest(try Self.request(in: section), from: node, at: moment)
        case .reply:
            let (request, result) = try RequestResult.decode(section.body)
            router.received(result, for: request, to: group, from: node, at: moment.monotonic)
        case .subscribe, .delivery, .streamEnd:
            try delivery.receive(section, from: node, replicas: replicas, at: moment.monotonic)
        case .revocationsKnown:
            var reader = ByteReader(section.body)
            let index: LogIndex = try LogIndex(from: &reader)
            var epoch: TokenEpoch?
            if !reader.isAtEnd { epoch = try TokenEpoch(from: &reader) }
            try reader.expectEnd()
            countAcknowledgement(index, epoch, of: group, by: node)
        case .connectedUsers:
            let message = try ConnectedUsersMessage(decoding: section.body)
            gateway.call { $0.receive(message, from: node, at: moment, into: &$1) }
        case .snapshot: try handleSnapshotPiece(section, from: node, at: moment)
        case .snapshotResult: try handleSnapshotResult(section, from: node, at: moment)
        case .history: try handleHistory(section, from: node, at: moment)
        case .createReplica: createReplica(of: group, for: node, at: moment)
        case .replicaCreated:
            let member = RaftMember(node: node, replica: try section.number())
            let steps = reconciler.call { [facts = facts(of: group)] in
                $0.changes.replicaWasCreated(member, in: facts)
            }
            carryOutGroups(steps, at: moment)
        case .whoLeads:
            sendToPeers(LeaderSearch.answer(node, about: facts(of: group), peers: peers))
        case .leads:
            let leader: NodeID = try section.number()
            if leader == node {
                delivery.askAgain(leader, for: group, replicas: replicas, at: moment.monotonic)
            }
            let steps = LeaderSearch.follow(
                leader, namedBy: node, of: facts(of: group), peers: peers, delivery: delivery)
            carryOutGroups(steps, at: moment)
        case .claim:
            let isGranted = reconciler.read { [facts = facts(of: group)] in
                $0.leaders.grants(facts, to: node, at: moment.monotonic)
            }
            if isGranted { _ = transfer(group, to: node, at: moment) }
        case .noSpace: recordFullPeer(node, in: group, at: moment.monotonic)
        case .offer:
            let claims = reconciler.read { [facts = facts(of: group)] in
                $0.leaders.claim(facts, at: moment.monotonic)
            }
            sendToPeers(claims)
        case .proposal, .proposalInTerm, .proposalFailed, .proposalsEnded, .reconfiguration,
            .reconfigurationRefused, .silentSessions, .touches:
            try handleCoordination(section, from: node, at: moment)
        case .logReport:
            receive(try LogReport(decoding: section.body), from: node, at: moment)
        }
    }

    // MARK: The node list

    /// Whether this node's tables are known to be up to date.
    var isCurrent: Bool { isConfirmed && tables.areComplete }

    /// The node has learned a part of its cluster's id that it lacked.
    private mutating func follow(_ id: ClusterID, at moment: Moment) {
        storage.identify(as: id)
        roster.call { $0.clusterID = id }
        rollback.follow(id, at: moment.monotonic)
        guard id.nonce != nil else { return }
        observations.append(.identified(id))
        // The cluster exists, so an order to found one is void.
        replicas.handle(
            .bootstrapAllowed(by: []), in: GroupNumbers.coordination, at: moment.monotonic)
    }

    mutating func readRoster() {
        guard format.has(.roster) else { return }
        roster.call { [isCurrent] in $0.learn(tables.roster, isCurrent: isCurrent) }
    }

    /// Lets `RosterKeeper` begin a *call*, which is a short connection through which a node asks to
    /// join the cluster or looks for a peer.
    mutating func callIfNeeded(at now: Instant) {
        guard roster.read({ $0.isDue(at: now) }), stopping == nil else { return }
        roster.call {
            $0.callIfNeeded(.init(isRegistered: !isFenced, links: Set(peers.linkedNodes)), at: now)
        }
    }

    mutating func carryOutRoster(at moment: Moment, into directives: inout [NodeDirective]) {
        for directive in roster.call({ $0.takeDirectives() }) {
            switch directive {
            case .call(let target):
                let question = roster.read { $0.registration }.encoded()
                directives.append(peers.call(target, asking: question, at: moment.monotonic))
            // The node list has changed.
            case .follow:
                directives.append(.locatePeers(roster.read { $0.peerAddresses }))
                peers.setNodes(roster.read { $0.nodes }, at: moment.monotonic)
                rollback.follow(
                    Admission.encode(roster.read { $0.known }), peers: roster.read { $0.peers },
                    at: moment.monotonic)
                let urls = roster.read { $0.clientURLs }
                gateway.call { gateway, _ in gateway.urls = urls }
            case .adopt(let id): peers.adopt(id, at: moment)
            case .awaitRoster: rollback.awaitRoster()
            case .refuse(let refusal): directives.append(.refuse(refusal))
            case .observe(let observation): observations.append(.roster(observation))
            }
        }
    }

    mutating func handle(_ event: PeerCallEvent, at moment: Moment) {
        switch event {
        case .ended(let result): roster.call { $0.callEnded(result, at: moment.monotonic) }
        case .asked(let connection, let caller, let question):
            do throws(DecodeFailure) {
                let answer = admit(try NodeRegistration(decoding: question), of: caller, at: moment)
                peers.answer(connection, with: answer.encoded(), at: moment)
            } catch {
                observations.append(.roster(.undecodable(error)))
            }
        }
    }

    /// Answers a node that asks to join, and writes its record into the node list. The caller asks
    /// again until the tree has the record, so nobody waits for the write.
    private mutating func admit(
        _ registration: NodeRegistration, of caller: PeerCaller, at moment: Moment
    ) -> Admission {
        let node = caller.node
        let facts = AdmissionFacts(about: node, on: self, at: moment)
        let (answer, record) = roster.call {
            $0.decide(on: registration, of: caller, facts, at: moment.monotonic)
        }
        if let record {
            let write = tables.writing(record.encoded(), to: RookeryPaths.record(of: node))
            writeTables([write], for: .record, at: moment)
        }
        return answer
    }
}
