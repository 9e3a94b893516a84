import CoordinationService
import HistoryStorage
import LogStorage
import Monitoring
import NodeReplicas
import Peering
import Raft
import Replication
import Settings

extension CoordinationVitals {
    /// The facts about the node that the answers to ZooKeeper's four-letter words, such as `mntr`,
    /// need.
    init(plan: NodePlan, replicas: ReplicaSet, peers: PeerLinks, uptime: Duration) {
        self.init()
        guard let raft = replicas.readCoordination({ $0.raft }) else { return }
        let configuration = raft.configuration
        if raft.isLeader {
            mode = configuration.voters.count == 1 ? .standalone : .leader
            let others = raft.followers.filter { peers.isOpen($0.node, .consensus) }
            // In ZooKeeper's terms, both followers and observers are learners.
            learnersCount = others.count
            syncedFollowersCount = others.count { $0.isVoter && $0.mode == .replicate }
            syncedObserversCount = others.count { !$0.isVoter && $0.mode == .replicate }
        } else {
            mode = configuration.isVoter(raft.identity.member) ? .follower : .observer
        }
        quorumSize = configuration.voters.count
        self.uptime = uptime
        if let list = replicas.tree?.listedServers {
            membership = list.servers.map(\.line)
            membershipVersion = String(list.version, radix: 16)
        }
        if let own = plan.nodes.first(where: { $0.id == plan.node }) {
            clientPort = own.coordinationAddress.flatMap(ServerList.port)
            quorumPort = ServerList.port(of: own.peerAddress)
            if !own.host.isEmpty { environment = [("host.name", own.host)] }
        }
    }

    /// Adds the facts about files. The sizes come from the node's bookkeeping, since anyone may
    /// ask, and a walk through the directory would take long.
    mutating func addFiles(
        _ process: NodeVitals, log: WriteAheadLog, history: HistoryStore, replicas: ReplicaSet
    ) {
        openDescriptorsCount = process.openDescriptorsCount
        descriptorsMaximum = process.descriptorsMaximum
        dataDirectory = process.dataDirectory
        logBytes = log.fileBytes
        dataBytes = replicas.storedBytes(with: history)
    }
}
