import Base
import Coordination
import CoordinationService
import Peering
import Raft
import Replication
import Settings

/// The answers to ZooKeeper's four-letter words, as far as they concern the node.
extension NodeInstance {
    func coordinationVitals(at moment: Moment) -> CoordinationVitals {
        var vitals = CoordinationVitals()
        guard let raft = replicas.coordination?.raft else { return vitals }
        let configuration = raft.configuration
        let isVoter = configuration.isVoter(raft.identity.member)
        if raft.isLeader {
            vitals.mode = configuration.voters.count == 1 ? .standalone : .leader
            let others = raft.followers.filter { peers.isOpen($0.node, .consensus) }
            vitals.learnersCount = others.count
            vitals.syncedFollowersCount = others.count { $0.isVoter && $0.mode == .replicate }
            vitals.syncedObserversCount = others.count { !$0.isVoter && $0.mode == .replicate }
        } else {
            vitals.mode = isVoter ? .follower : .observer
        }
        vitals.quorumSize = configuration.voters.count
        vitals.uptime = moment.monotonic - self.vitals.startedAt
        if let list = listedServers {
            vitals.membership = list.servers.map(\.line)
            vitals.membershipVersion = String(list.version, radix: 16)
        }
        if let own = plan.nodes.first(where: { $0.id == plan.node }) {
            vitals.clientPort = own.coordinationAddress.flatMap(ServerList.port)
            vitals.quorumPort = ServerList.port(of: own.peerAddress)
            if !own.host.isEmpty { vitals.environment = [("host.name", own.host)] }
        }
        return vitals
    }
}
