import Base
import ClientOperations
import Controller
import CoordinationService
import Credentials
import EntryDelivery
import Gateway
import LogStorage
import Peering
import Placement
import Replication
import Settings

/// Makes a node's components from its configuration.
extension NodePlan {
    func gateway(
        ring: Ring, urls: SortedMap<NodeID, String>, random: SeededRandom
    ) -> GatewayInstance {
        let push = PushOffer(settings.push, webPushKey: secrets.webPushPublicKey)
        var gateway = GatewayInstance(
            node: node,
            groups: StreamingGroups(
                messageGroupsCount: messageGroups.count, accounts: membershipGroup?.id),
            ring: ring, urls: urls, tokens: secrets.signer, settings: settings.gateway,
            random: random, push: push)
        gateway.assertions = AssertionVerifier(keys: secrets.appKeys)
        gateway.issuers = settings.issuers.map { $0.completed(by: secrets) }
        gateway.sendNotices(to: settings.hooks, mail: settings.mail)
        gateway.checkMessages(by: settings.hooks)
        gateway.nameService(at: nodes.first { $0.id == node }?.clientURL ?? "", cluster: cluster)
        return gateway
    }

    func coordinationServer(
        incarnation: Incarnation, at moment: Moment
    ) -> CoordinationServer {
        var settings = self.settings.coordination
        settings.superDigest = secrets.coordinationSuper
        settings.users = secrets.coordinationUsers
        return CoordinationServer(
            service: CoordinationServiceInstance(
                node: node, incarnation: incarnation, secret: secrets.cluster,
                settings: settings, at: moment),
            session: ClusterSession(
                node: node, registration: NodeRegistration(of: self, incarnation: incarnation),
                at: moment.monotonic))
    }

    var controller: ControllerInstance {
        ControllerInstance(foundation: foundation, settings: settings.controller)
    }

    func deliveryStreams(at now: Instant) -> DeliveryStreams {
        DeliveryStreams(
            own: node, groups: messageGroups.map(\.id), accountsGroup: membershipGroup?.id,
            settings: settings.delivery, at: now)
    }

    func peerLinks(
        to nodes: [NodeID], log: WriteAheadLog, of id: ClusterID, random: SeededRandom,
        at now: Instant
    ) -> PeerLinks {
        var identity = PeeringIdentity(
            cluster: LogIdentity.hash(ofClusterName: cluster), node: node,
            incarnation: log.incarnation, secret: secrets.cluster,
            // The cluster has already reached the format of this node's log, so a peer that reads
            // only older formats gets no link.
            formats: max(.oldestServed, log.format)...formats.upperBound)
        identity.clusterID = id
        var peering = PeeringInstance(
            identity: identity, peers: nodes, settings: settings.peering, random: random, at: now)
        // A node that joins through seeds knows no peers until it has got the node list.
        peering.awaitsPeers = !seeds.isEmpty && nodes == [node]
        return PeerLinks(
            peering, own: node, nodes: nodes, frameBytesMaximum: settings.frameBytesMaximum)
    }

    func router(among nodes: [NodeID], random: inout SeededRandom) -> RequestRouter<RequestPurpose>
    {
        var voters: SortedMap<ReplicaGroupID, [NodeID]> = SortedMap()
        for group in groups { voters[group.id] = group.voters }
        // Begin the request numbers at a random value, because peers may still answer requests from
        // before this node restarted. The shift keeps them clear of the top bit, which marks the
        // commands for the coordination tree.
        var number = random.next() >> 2
        if isPlanted(.requestNumbersStartOver) { number = 0 }
        return RequestRouter(
            own: node, nodes: nodes, groups: voters, numberedFrom: number,
            settings: settings.router)
    }
}
